package io.nexusd.core.jobs.tracking;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.model.JobId;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.JobAnswer;
import io.nexusd.proto.jobs.JobQuestion;
import io.nexusd.proto.jobs.TrackingNote;
import io.nexusd.proto.notes.Wire.Note;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Collects what one turn has for each node into few notes. Does no I/O. Not thread-safe. */
final class Outbox {
    private static final int NOTE_BYTES = 256 * 1024;

    /** More than a question or a stop has. */
    private static final int ENTRY_BYTES = 1024;

    private static final class Draft {
        private final NodeId to;
        private final TrackingNote.Builder note = TrackingNote.newBuilder();
        private int bytes;

        Draft(NodeId to) {
            this.to = to;
        }
    }

    private final NotePeers peers;
    private final Map<NodeId, Draft> last = new HashMap<>();
    private final List<Draft> drafts = new ArrayList<>();

    Outbox(NotePeers peers) {
        this.peers = peers;
    }

    void ask(NodeId to, JobQuestion question) {
        noteFor(to, ENTRY_BYTES).addQuestions(question);
    }

    void answer(NodeId to, JobAnswer answer) {
        noteFor(to, answer.getSerializedSize()).addAnswers(answer);
    }

    void stop(NodeId to, JobId job) {
        noteFor(to, ENTRY_BYTES)
                .addStopsBuilder()
                .setGroup(job.group())
                .setSource(job.source())
                .setNumber(job.number());
    }

    private TrackingNote.Builder noteFor(NodeId to, int bytes) {
        Draft draft = last.get(to);
        if (draft == null || draft.bytes >= NOTE_BYTES) {
            draft = new Draft(to);
            last.put(to, draft);
            drafts.add(draft);
        }
        draft.bytes += bytes;
        return draft.note;
    }

    boolean isEmpty() {
        return drafts.isEmpty();
    }

    /** Sends the notes for members, and passes on those for this node. */
    void flush(Consumer<TrackingNote> toSelf) {
        if (isEmpty()) {
            return;
        }
        List<Draft> due = List.copyOf(drafts);
        drafts.clear();
        last.clear();
        for (Draft draft : due) {
            if (draft.to.equals(peers.self())) {
                toSelf.accept(draft.note.build());
            } else {
                peers.send(draft.to, Note.newBuilder().setTracking(draft.note));
            }
        }
    }
}
