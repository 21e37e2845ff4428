package io.nexusd.core.jobs.context;

import io.nexusd.codec.JobCodec;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.model.JobCopy;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.LeaseNote;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Note;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Sends notes to members and to this node itself. Jobs for this node are not encoded. Does no I/O. Not thread-safe. */
public final class JobPost {
    /** A note, and the jobs that another node would get in it. */
    public record Local(Note note, List<JobCopy> jobs) {}

    private final Deque<Local> toSelf = new ArrayDeque<>();

    private final NotePeers peers;

    public JobPost(NotePeers peers) {
        this.peers = peers;
    }

    public void send(NodeId to, Note note) {
        if (to.equals(peers.self())) {
            toSelf.add(new Local(note, List.of()));
        } else {
            peers.send(to, note);
        }
    }

    public void send(NodeId to, LeaseNote.Builder note, List<JobCopy> jobs) {
        send(to, Note.newBuilder().setLeases(Wire.LeaseExchange.newBuilder().setNote(note)), jobs);
    }

    /** Sends a grant, or a note about keys or leases, with its jobs. */
    public void send(NodeId to, Note.Builder note, List<JobCopy> jobs) {
        if (to.equals(peers.self())) {
            toSelf.add(new Local(note.build(), jobs));
            return;
        }
        long nowNs = peers.clock().nowNs();
        if (note.hasGrant()) {
            note.getGrantBuilder().setJobs(JobCodec.encodeForWorkers(jobs, nowNs));
        } else if (note.hasLeases()) {
            note.getLeasesBuilder().setJobs(JobCodec.encodeForWorkers(jobs, nowNs));
        } else {
            note.getKeysBuilder().setJobs(JobCodec.encode(jobs, nowNs));
        }
        peers.send(to, note);
    }

    /** Decodes the jobs in a note of another node. */
    public List<JobCopy> jobsIn(Note note) {
        long nowNs = peers.clock().nowNs();
        return switch (note.getKindCase()) {
            case GRANT -> JobCodec.decode(note.getGrant().getJobs(), nowNs);
            case SEGMENTS -> JobCodec.decode(note.getSegments().getJobs(), nowNs);
            case KEYS -> JobCodec.decode(note.getKeys().getJobs(), nowNs);
            case LEASES -> JobCodec.decode(note.getLeases().getJobs(), nowNs);
            default -> List.of();
        };
    }

    public boolean hasLocal() {
        return !toSelf.isEmpty();
    }

    /** Removes the oldest note that this node has sent to itself. */
    public Local nextLocal() {
        return toSelf.remove();
    }
}
