package io.nexusd.core.jobs.replication;

import io.nexusd.core.jobs.segment.OpenId;
import io.nexusd.core.jobs.segment.OpenIds;
import io.nexusd.core.jobs.segment.Place;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

/**
 * Copies the ids and marks of this node to its partner. A node that has an id or a mark confirms a repeated job without admitting it. So each
 * travels in one merge with the bodies of its jobs, or after a replica has acknowledged those bodies. Does no I/O. Not thread-safe.
 */
final class IdSender {
    private static final int DEFERRED_BYTES = 160;

    private record Key(String group, UUID digest) {}

    /** An id or a mark that the partner has yet to acknowledge. */
    private static final class Pending {
        private final Key key;
        private IdTable.Entry entry;

        /** Its first change in the {@link #progress}. */
        private long change;

        /** The jobs that a mark covers; null for an id, whose job is looked up. */
        private List<Place> jobs;

        Pending(Key key) {
            this.key = key;
        }
    }

    /** Where the bodies behind an entry are, the worst last. */
    private enum Bodies {
        COPIED,
        /** A publish waits for their replica. */
        ON_THEIR_WAY,
        /** Only a repair will copy them. */
        ONLY_HERE
    }

    final Progress progress = new Progress();

    private final Syncs syncs;
    private final OpenIds openIds;

    /** The held ids that are not among the {@link #unsent} yet. Nothing counts as acknowledged until it is empty. */
    private final IdBacklog backlog;

    private final Map<Key, Pending> unsent = new LinkedHashMap<>();
    private final Deque<List<Pending>> unanswered = new ArrayDeque<>();

    /** The entries of jobs without a replica. Nobody waits for them, and they end with their window. */
    private final Map<Key, Pending> deferred = new LinkedHashMap<>();

    /** Null while there is no partner. */
    private PeerLink target;

    private int generation;
    private boolean isExposed;

    IdSender(Syncs syncs, OpenIds openIds, IdBacklog backlog) {
        this.backlog = backlog;
        this.syncs = syncs;
        this.openIds = openIds;
    }

    void add(IdTable.Entry entry) {
        Key key = new Key(entry.group(), entry.digest());
        Pending pending = unsent.get(key);
        if (pending != null) {
            pending.entry = entry;
            progress.onAdded();
            return;
        }
        pending = Objects.requireNonNullElseGet(deferred.remove(key), () -> new Pending(key));
        pending.entry = entry;
        if (pending.jobs == null && bodiesOf(pending, null) == Bodies.ONLY_HERE) {
            deferred.put(key, pending);
        } else {
            queue(pending);
        }
    }

    /** Adds all ids under a name. */
    void addAll(String name) {
        backlog.add(name);
        refill();
    }

    /** Keeps more than a page ready, so that the last page of a backlog is not empty. */
    private void refill() {
        while (unsent.size() <= IdStore.PAGE && !backlog.isEmpty()) {
            backlog.take(IdStore.PAGE + 1 - unsent.size()).forEach(this::add);
        }
    }

    private boolean awaitsAnswers() {
        return !backlog.isEmpty() && unanswered.size() >= IdBacklog.WINDOW;
    }

    private void queue(Pending pending) {
        progress.onAdded();
        pending.change = progress.changed;
        unsent.put(pending.key, pending);
    }

    /** Names the jobs of a mark that was just added. If their submission {@code continues} an earlier one, the jobs of that one still count. */
    void cover(IdTable.Entry mark, List<Place> jobs, boolean continues) {
        Key key = new Key(mark.group(), mark.digest());
        Pending pending = unsent.getOrDefault(key, deferred.get(key));
        if (pending != null) {
            pending.jobs = continues && pending.jobs != null ? pending.jobs : new ArrayList<>();
            pending.jobs.addAll(jobs);
        }
    }

    /** The draft may be null. */
    private Bodies bodiesOf(Pending pending, MergeDraft draft) {
        if (pending.jobs == null) {
            UUID messageId = new UUID(pending.entry.high(), pending.entry.low());
            OpenId job = openIds.find(pending.key.digest(), id -> id.messageId().equals(messageId));
            return job == null ? Bodies.COPIED : bodyOf(new Place(job.segment, job.slot), draft);
        }
        Bodies worst = Bodies.COPIED;
        for (Place job : pending.jobs) {
            Bodies body = bodyOf(job, draft);
            worst = body.compareTo(worst) > 0 ? body : worst;
        }
        return worst;
    }

    private Bodies bodyOf(Place job, MergeDraft draft) {
        if (!job.segment().has(job.slot()) || (draft != null && draft.hasBody(job))) {
            return Bodies.COPIED;
        }
        SegmentSync sync = syncs.of(job.segment());
        if (sync.unconfirmed.get(job.slot())) {
            return Bodies.ON_THEIR_WAY;
        }
        return syncs.isOwner(sync) && (sync.target == null || sync.lacks(job.slot()))
                ? Bodies.ONLY_HERE
                : Bodies.COPIED;
    }

    /**
     * Begins anew if the partner has changed. It gets the ids of the held names and the marks that publishers wait for. An older mark would make it
     * confirm a job that it may not have.
     */
    void follow(PeerLink partner, IdStore ids) {
        if (!Objects.equals(partner, target)) {
            restart();
            target = partner;
            backlog.clear();
            if (partner != null) {
                ids.table().held().forEach(this::addAll);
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
            for (Pending earlier : unanswered.removeLast()) {
                Pending later = deferred.containsKey(earlier.key) ? null : unsent.putIfAbsent(earlier.key, earlier);
                if (later != null) {
                    later.change = earlier.change;
                    if (later.jobs != null && earlier.jobs != null) {
                        later.jobs.addAll(earlier.jobs);
                    }
                }
            }
        }
    }

    boolean hasTarget() {
        return target != null;
    }

    /** Whether a node may be due ids, or an answer of it has left changes open for which nothing is to be sent. */
    boolean hasUnsent(PeerLink link) {
        return link.equals(target)
                && !awaitsAnswers()
                && (!unsent.isEmpty() || (unanswered.isEmpty() && progress.isOpen()));
    }

    /** Nobody is to wait for the ids so far. */
    void giveUp() {
        // The next partner gets all marks of the held names, and must not get these before their jobs.
        unsent.values().stream()
                .filter(pending -> pending.jobs != null)
                .forEach(pending -> deferred.put(pending.key, pending));
        unsent.clear();
        backlog.clear();
        progress.giveUp(isExposed);
        isExposed = false;
    }

    /** A repair has brought a replica some jobs. Many deferred entries are left to the next tick. */
    void onRepaired(long nowNs) {
        if (deferred.size() <= IdStore.PAGE) {
            tick(nowNs);
        }
    }

    /** Queues the deferred entries whose jobs have been copied or have ended. To be called about once a second. */
    void tick(long nowNs) {
        deferred.values().removeIf(pending -> {
            if (pending.entry.untilNs() - nowNs <= 0 || (target == null && pending.jobs == null)) {
                return true;
            }
            boolean isDue = target != null && bodiesOf(pending, null) != Bodies.ONLY_HERE;
            if (isDue) {
                queue(pending);
            }
            return isDue;
        });
    }

    boolean hasDeferred() {
        return !deferred.isEmpty();
    }

    /** Adds the next entries that may go with a merge for the partner, and returns whether a page has not sufficed for them. */
    boolean addTo(MergeDraft draft, long nowNs) {
        List<Pending> page = new ArrayList<>();
        long covered = backlog.isEmpty() ? progress.changed : 0;
        Iterator<Pending> all = unsent.values().iterator();
        while (all.hasNext() && page.size() < IdStore.PAGE) {
            Pending pending = all.next();
            Bodies bodies = bodiesOf(pending, draft);
            if (bodies == Bodies.ON_THEIR_WAY) {
                covered = Math.min(covered, pending.change - 1);
                continue;
            }
            all.remove();
            if (bodies == Bodies.COPIED) {
                page.add(pending);
            } else {
                deferred.put(pending.key, pending);
            }
        }
        boolean hasMore = all.hasNext();
        if (!page.isEmpty()) {
            send(draft, page, hasMore ? 0 : covered, nowNs);
        } else if (unanswered.isEmpty()) {
            progress.giveUp(covered, isExposed);
            isExposed &= progress.isOpen();
        }
        refill();
        return hasMore;
    }

    private void send(MergeDraft draft, List<Pending> page, long through, long nowNs) {
        int sent = generation;
        boolean wasExposed = isExposed;
        isExposed = true;
        unanswered.add(page);
        List<IdTable.Entry> entries = new ArrayList<>(page.size());
        page.forEach(pending -> entries.add(pending.entry));
        draft.addIds(entries, nowNs);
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

    long bytes() {
        return (long) DEFERRED_BYTES * deferred.size() + backlog.bytes();
    }
}
