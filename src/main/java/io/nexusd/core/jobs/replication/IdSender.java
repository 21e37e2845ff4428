package io.nexusd.core.jobs.replication;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

/** Copies the ids of this node to its partner, behind the jobs that they belong to. Does no I/O. Not thread-safe. */
final class IdSender {
    private record Key(String group, UUID digest) {}

    final Progress progress = new Progress();

    private final Map<Key, IdTable.Entry> unsent = new LinkedHashMap<>();
    private final Deque<List<IdTable.Entry>> unanswered = new ArrayDeque<>();

    /** Null while there is no partner. */
    private PeerLink target;

    private int generation;
    private boolean isExposed;

    void add(IdTable.Entry entry) {
        unsent.put(new Key(entry.group(), entry.digest()), entry);
        progress.onAdded();
    }

    /**
     * Begins anew if the partner has changed. It gets the ids of the held names and the marks that publishers wait for. An older mark would make it
     * confirm a job that it may not have.
     */
    void follow(PeerLink partner, IdStore ids) {
        if (!Objects.equals(partner, target)) {
            restart();
            target = partner;
            if (partner != null) {
                ids.held().forEach(this::add);
            }
        }
    }

    /** Notes to or from a node may have been lost. */
    void onReset(PeerLink link) {
        if (link.equals(target)) {
            restart();
        }
    }

    private void restart() {
        target = null;
        generation++;
        while (!unanswered.isEmpty()) {
            unanswered.removeLast().forEach(entry -> unsent.putIfAbsent(new Key(entry.group(), entry.digest()), entry));
        }
    }

    boolean hasTarget() {
        return target != null;
    }

    boolean hasUnsent(PeerLink link) {
        return link.equals(target) && !unsent.isEmpty();
    }

    /** Nobody is to wait for the ids so far. */
    void giveUp() {
        unsent.clear();
        progress.giveUp(isExposed);
        isExposed = false;
    }

    /** Adds the next page to a merge for the partner. */
    void addTo(MergeDraft draft, long nowNs) {
        List<IdTable.Entry> page = new ArrayList<>();
        for (Iterator<IdTable.Entry> all = unsent.values().iterator();
                all.hasNext() && page.size() < IdStore.PAGE;
                all.remove()) {
            page.add(all.next());
        }
        long through = unsent.isEmpty() ? progress.changed : 0;
        int sent = generation;
        boolean wasExposed = isExposed;
        isExposed = true;
        unanswered.add(page);
        draft.addIds(page, nowNs);
        draft.onReceived(() ->
                progress.received = sent == generation ? Math.max(progress.received, through) : progress.received);
        draft.onAnswer(answer -> {
            if (sent == generation && MergeDraft.isTaken(answer)) {
                unanswered.remove();
                progress.onAnswered(through, MergeDraft.keptBy(answer));
                isExposed = progress.isOpen();
            } else if (sent == generation) {
                isExposed = wasExposed || unanswered.size() > 1 || answer == null || answer.getFailed();
                restart();
            }
        });
    }
}
