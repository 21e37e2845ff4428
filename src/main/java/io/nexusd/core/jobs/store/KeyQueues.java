package io.nexusd.core.jobs.store;

import io.nexusd.core.jobs.context.OrderKey;
import io.nexusd.core.jobs.groups.GroupTable;
import io.nexusd.core.jobs.groups.GroupTable.Group;
import io.nexusd.core.jobs.replication.IdStore;
import io.nexusd.core.jobs.segment.SegmentIndex;
import io.nexusd.core.jobs.store.Job.State;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobId;
import io.nexusd.model.NodeId;
import io.nexusd.model.SharedFilter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The ordered jobs of this node by key. Only the first job of a key is waiting or delayed, and only on the holder of its group; the others
 * are blocked. A job is unblocked when replica and disk know that the one before has ended, so that no failover runs that one after it,
 * and when no earlier job of its key is on the disk alone.
 * Does no I/O. Not thread-safe.
 */
public final class KeyQueues {
    private static final int QUEUE_BYTES = 176;
    private static final int JOB_BYTES = 112;
    /** A key whose first job takes longer has its further jobs refused, instead of slowing their publisher. */
    private static final long STALLED_NS = 5_000_000_000L;

    private static final Comparator<Job> IN_ORDER = Comparator.<Job>comparingLong(job -> job.order.number())
            .thenComparing(Job.OLDEST_FIRST)
            .thenComparing(job -> job.id.group());

    /** See {@link KeyScopes}. */
    private record Key(int scope, String key) {}

    /** The jobs of one key that have not failed. */
    static final class KeyQueue {
        private final OfGroup group;
        private final Key key;
        private final NavigableSet<Job> jobs = new TreeSet<>(IN_ORDER);

        /** The job that was unblocked last; null for none. */
        private Job unblocked;

        /** The jobs that workers have or may have. */
        private int running;

        /** The ends that replica and disk have yet to confirm. */
        private int unconfirmedEnds;

        private long bytes;
        /** No job of the key that is only on the disk has an order number up to this one. */
        private long horizon;

        /** When it began, or its first job last ended. */
        private long progressNs;

        private KeyQueue(OfGroup group, Key key) {
            this.group = group;
            this.key = key;
        }
    }

    /** The keys under one name. */
    private static final class OfGroup {
        private final String name;
        private final Map<Key, KeyQueue> queues = new LinkedHashMap<>();
        private final KeyScopes scopes;

        /** The number of filters when the scopes were last revised. */
        private int revisedFilters;

        OfGroup(String name, KeyScopes scopes) {
            this.scopes = scopes;
            this.name = name;
        }
    }

    private final GroupTable groups;
    private final JobTable table;
    private final Map<String, OfGroup> byName = new LinkedHashMap<>();

    /** The names whose filters or workers have changed since their scopes were last revised. */
    private final Set<String> unrevised = new LinkedHashSet<>();

    /** The names of the groups whose jobs may run from here. */
    private final Set<String> held = new HashSet<>();

    private final Deque<KeyQueue> changed = new ArrayDeque<>();
    private final List<KeyQueue> unconfirmed = new ArrayList<>();

    /** The queues whose next job can neither start nor move at present. */
    private final Set<KeyQueue> postponed = new LinkedHashSet<>();

    private final Set<KeyQueue> onHold = new LinkedHashSet<>();
    private KeyHolds holds;
    /** The keys whose first job waits for a job on the disk, or for the end of a move. */
    private final Set<KeyQueue> hidden = new LinkedHashSet<>();

    /** The keys whose first job is beyond their horizon. */
    private final Set<KeyQueue> unsearched = new LinkedHashSet<>();

    /** The names under which earlier jobs may yet turn up, as far as keys wait for that. */
    private final Set<String> incomplete = new HashSet<>();

    /** The names for which the present pass over the changed keys has found the opposite. */
    private final Set<String> complete = new HashSet<>();

    /** The groups whose jobs an operator is moving, or that get those jobs, once for each command. */
    private final List<String> moving = new ArrayList<>();

    private final DiskBacklog backlog;
    private Predicate<String> isIncomplete = name -> false;
    private long backlogRevision;
    private Predicate<Job> divert = job -> false;
    private long lastNumber;
    private long jobBytes;
    private long sizeChanges;
    private long indexBytes;

    KeyQueues(GroupTable groups, JobTable table, DiskBacklog backlog) {
        this.backlog = backlog;
        this.groups = groups;
        this.table = table;
        groups.onNameChanged(name -> {
            if (byName.containsKey(name)) {
                unrevised.add(name);
            }
        });
    }

    /** Sets the test for the names under which this node may yet get jobs that precede those that it has. */
    public void setIncomplete(Predicate<String> test) {
        isIncomplete = test;
    }

    /** Keeps the ordered jobs of a group from starting, and from leaving this node. */
    public void beginMove(String group) {
        moving.add(group);
        onJobsFound(SharedFilter.nameOf(group));
    }

    public void endMove(String group) {
        moving.remove(group);
        wakeHidden();
    }

    boolean isInMove(String name) {
        return moving.stream().map(SharedFilter::nameOf).anyMatch(name::equals);
    }

    private void wakeHidden() {
        changed.addAll(hidden);
        hidden.clear();
    }

    /** Jobs under a name have turned up on the disk that may have any order number. */
    void onJobsFound(String name) {
        if (byName.containsKey(name)) {
            byName.get(name).queues.values().forEach(queue -> queue.horizon = 0);
            changed.addAll(byName.get(name).queues.values());
        }
    }

    /** An ordered job is about to leave the memory, and stays on the disk. */
    void onUnloading(Job job) {
        job.keyQueue.horizon = Math.min(job.keyQueue.horizon, job.order.number() - 1);
        changed.add(job.keyQueue);
    }

    /** The blocked jobs at the ends of the keys, as far as each key keeps this size without them. */
    List<Job> beyond(long keyBytes) {
        List<Job> last = new ArrayList<>();
        for (OfGroup group : byName.values()) {
            for (KeyQueue queue : group.queues.values()) {
                long bytes = queue.bytes;
                for (Iterator<Job> each = queue.jobs.descendingIterator(); bytes > keyBytes; ) {
                    Job job = each.next();
                    bytes -= Job.bytes(job.message);
                    if (job.state == State.BLOCKED && bytes >= keyBytes) {
                        last.add(job);
                    }
                }
            }
        }
        return last;
    }

    /** Makes new order numbers greater than one of a job on the disk. */
    public void onNumber(long number) {
        lastNumber = Math.max(lastNumber, number);
    }

    /** By the hashes of their keys, the size of the jobs in memory that share their keys with a group. */
    Map<Integer, Long> bytesByKey(String name, String group) {
        Map<Integer, Long> bytes = new HashMap<>();
        Stream.ofNullable(byName.get(name))
                .flatMap(of -> of.queues.values().stream())
                .filter(queue -> sharesScope(queue, group))
                .forEach(queue -> bytes.merge(SegmentIndex.hash(queue.key.key()), queue.bytes, Long::sum));
        return bytes;
    }

    /** Whether a worker has a job of a key, or may have one. */
    public boolean isBusy(Group group, String key) {
        KeyQueue queue = find(group, key);
        return queue != null && queue.running > 0;
    }

    /** Whether no job of the key of an ordered job in memory precedes it on the disk. */
    public boolean isBeforeDisk(Job job) {
        return job.order.number() <= job.keyQueue.horizon
                || backlog.withOrderedJobs(job.keyQueue.group.name).isEmpty();
    }

    /** Sets what gets each job whose turn has come, and returns whether the job is not to start. If it leaves the job, it gets it again a second later. */
    public void beforeUnblocking(Predicate<Job> action) {
        divert = action;
    }

    /** Keeps the key of a running job blocked after its removal, until its handler reports or a time has come. */
    void hold(JobCopy job, NodeId node, long untilNs) {
        holds.add(job, node, untilNs);
    }

    boolean isOnHold(JobCopy job) {
        return holds.blocks(
                SharedFilter.nameOf(job.group()), OrderKey.of(job.message()).key());
    }

    /** An attempt at a job that this node does not have has ended. The reporter is the node of a streaming worker, or null for a poll. */
    public void endHold(JobId job, NodeId reporter, int attempt) {
        if (holds.end(job, reporter, attempt)) {
            reviewHolds();
        }
    }

    void endHolds(long nowNs) {
        changed.addAll(postponed);
        postponed.clear();
        if (holds.expire(nowNs)) {
            reviewHolds();
        }
    }

    /** To be called before the first job. */
    void keepHoldsIn(IdStore ids) {
        holds = new KeyHolds(ids);
    }

    private boolean isOnHold(KeyQueue queue) {
        boolean isBlocked = holds.blocks(queue.group.name, queue.key.key());
        if (isBlocked) {
            onHold.add(queue);
        }
        return isBlocked;
    }

    private void reviewHolds() {
        changed.addAll(onHold);
        onHold.clear();
    }

    /** The jobs with the key of an ordered one, in order. */
    public List<Job> sameKey(Job job) {
        return List.copyOf(job.keyQueue.jobs);
    }

    /** The job that runs before a blocked one; empty if there is none. */
    public Optional<Job> blocker(Job job) {
        return job.state == State.BLOCKED
                ? Optional.of(head(job.keyQueue)).filter(head -> !head.equals(job))
                : Optional.empty();
    }

    /** A failed job that is retried precedes the one that is running. */
    private static Job head(KeyQueue queue) {
        return queue.unblocked != null && mayRun(queue.unblocked.state) > 0 ? queue.unblocked : queue.jobs.first();
    }

    /** A number above those of all jobs that this node has had. */
    public long nextNumber(long clock) {
        lastNumber = Math.max(lastNumber + 1, clock);
        return lastNumber;
    }

    /** Notes that an ordered job is about to change its state, and returns the state that it may have. */
    State admit(Job job, State wanted) {
        if (wanted == State.CLOSED || job.status.isFailed()) {
            leave(job);
            return wanted;
        }
        KeyQueue queue = job.keyQueue == null ? join(job) : job.keyQueue;
        queue.running += mayRun(wanted) - mayRun(job.state);
        changed.add(queue);
        if (wanted != State.WAITING && wanted != State.DELAYED) {
            return wanted;
        }
        return job.equals(queue.unblocked) && job.equals(next(queue)) ? wanted : State.BLOCKED;
    }

    private static int mayRun(State state) {
        return state == State.LEASED || state == State.DETACHED || state == State.UNCERTAIN ? 1 : 0;
    }

    private static boolean isOffered(Job job) {
        return job.state == State.WAITING || job.state == State.DELAYED || job.state == State.AVOIDING;
    }

    /** Null while no job of the key may start. */
    private Job next(KeyQueue queue) {
        return queue.running + queue.unconfirmedEnds == 0
                        && !queue.jobs.isEmpty()
                        && held.contains(queue.group.name)
                        && !isOnHold(queue)
                ? queue.jobs.first()
                : null;
    }

    private KeyQueue join(Job job) {
        OfGroup group =
                byName.computeIfAbsent(table.queueOf(job).name, name -> new OfGroup(name, new KeyScopes(groups)));

        Key key = new Key(group.scopes.of(job.id.group()), job.order.key());
        if (group.scopes.size() > Math.max(1, group.revisedFilters)) {
            unrevised.add(group.name);
        }
        KeyQueue queue = group.queues.computeIfAbsent(key, same -> new KeyQueue(group, key));
        queue.progressNs = queue.jobs.isEmpty() ? table.nowNs() : queue.progressNs;
        count(queue, job, 1);
        queue.jobs.add(job);
        job.keyQueue = queue;
        lastNumber = Math.max(lastNumber, job.order.number());

        return queue;
    }

    private void leave(Job job) {
        KeyQueue queue = job.keyQueue;
        if (queue == null) {
            return;
        }
        job.keyQueue = null;
        boolean wasAhead = job.equals(queue.jobs.first()) || mayRun(job.state) > 0;
        queue.jobs.remove(job);
        count(queue, job, -1);
        queue.unblocked = job.equals(queue.unblocked) ? null : queue.unblocked;
        // The confirmation of the next publish follows that of this end, but a job from the disk may start at once.
        if (wasAhead
                && (!queue.jobs.isEmpty()
                        || !backlog.withOrderedJobs(queue.group.name).isEmpty())) {
            queue.unconfirmedEnds++;
            queue.progressNs = table.nowNs();
            unconfirmed.add(queue);
        }
        // An empty queue may get the jobs of other groups when the scopes are revised.
        queue.horizon = queue.jobs.isEmpty() ? 0 : queue.horizon;
        removeIfUnused(queue);
    }

    private void removeIfUnused(KeyQueue queue) {
        if (queue.jobs.isEmpty() && queue.unconfirmedEnds == 0) {
            queue.group.queues.remove(queue.key, queue);
            hidden.remove(queue);
            if (queue.group.queues.isEmpty()) {
                byName.remove(queue.group.name, queue.group);
            }
        }
    }

    /** To be called while the job is not in the queue. */
    private void count(KeyQueue queue, Job job, int sign) {
        long size = (long) sign * Job.bytes(job.message);
        queue.running += sign * mayRun(job.state);
        queue.bytes += size;
        jobBytes += size;
        sizeChanges++;
        indexBytes += (long) sign * (JOB_BYTES + job.order.key().length() + (queue.jobs.isEmpty() ? QUEUE_BYTES : 0));
    }

    /** Sets whether this node is the holder of a group, and has all its jobs. */
    public void setHeld(String name, boolean isHeld) {
        if ((isHeld ? held.add(name) : held.remove(name)) && byName.containsKey(name)) {
            changed.addAll(byName.get(name).queues.values());
        }
    }

    public boolean isHeld(String name) {
        return held.contains(name);
    }

    /** Blocks and unblocks jobs after the last changes. To be called before any job is granted. */
    void advance(Consumer<Runnable> awaitEnds) {
        if (!unrevised.isEmpty()) {
            List<OfGroup> due =
                    unrevised.stream().map(byName::get).filter(Objects::nonNull).toList();
            unrevised.clear();
            due.forEach(this::rescope);
        }
        if (backlogRevision != backlog.revision()
                || (!incomplete.isEmpty() && incomplete.removeIf(name -> !mayGetEarlierJobs(name)))) {
            backlogRevision = backlog.revision();
            wakeHidden();
        }
        while (!changed.isEmpty()) {
            complete.clear();
            while (!changed.isEmpty()) {
                advance(changed.remove());
            }
            searchDisk();
        }
        if (!unconfirmed.isEmpty()) {
            List<KeyQueue> queues = List.copyOf(unconfirmed);
            unconfirmed.clear();
            awaitEnds.accept(() -> {
                queues.forEach(queue -> queue.unconfirmedEnds--);
                queues.forEach(this::removeIfUnused);
                changed.addAll(queues);
            });
        }
    }

    private void advance(KeyQueue queue) {
        Job next = next(queue);
        if (next != null && (next.state == State.BLOCKED || isOffered(next))) {
            if (!complete.contains(queue.group.name) && mayGetEarlierJobs(queue.group.name)) {
                incomplete.add(queue.group.name);
                hide(queue);
                return;
            }
            complete.add(queue.group.name);
            if (!isBeforeDisk(next)) {
                unsearched.add(queue);
                return;
            }
            if (moving.contains(next.id.group())) {
                hide(queue);
                return;
            }
        }
        if (queue.unblocked != null && !queue.unblocked.equals(next) && isOffered(queue.unblocked)) {
            block(queue.unblocked);
        }
        if (next != null && next.state == State.BLOCKED && !divert.test(next)) {
            queue.unblocked = next;
            table.rest(next, Transition.UNBLOCK);
        } else if (next != null && next.state == State.BLOCKED) {
            postponed.add(queue);
        }
    }

    /** A job that a worker may have counts, whatever its number. */
    private boolean mayGetEarlierJobs(String name) {
        return isIncomplete.test(name)
                || backlog.withOrderedJobs(name).stream().anyMatch(group -> group.doubtful() > 0);
    }

    private void hide(KeyQueue queue) {
        if (queue.unblocked != null && isOffered(queue.unblocked)) {
            block(queue.unblocked);
        }
        hidden.add(queue);
    }

    /** Finds the horizons of all keys in question with one pass over the indexes. */
    private void searchDisk() {
        if (unsearched.isEmpty()) {
            return;
        }
        Map<String, List<KeyHorizons.Search>> searches = new LinkedHashMap<>();
        for (KeyQueue queue : unsearched) {
            if (!queue.jobs.isEmpty()) {
                searches.computeIfAbsent(queue.group.name, first -> new ArrayList<>())
                        .add(new KeyHorizons.Search(
                                queue,
                                queue.key.key(),
                                queue.jobs.first().order.number(),
                                queue.jobs.last().order.number()));
            }
        }
        unsearched.clear();
        searches.forEach((name, ofName) -> {
            KeyHorizons.search(backlog, name, ofName, KeyQueues::sharesScope);
            for (KeyHorizons.Search search : ofName) {
                KeyQueue queue = search.queue();
                queue.horizon = search.horizon;
                if (queue.jobs.first().order.number() <= queue.horizon) {
                    changed.add(queue);
                } else {
                    hide(queue);
                }
            }
        });
    }

    private static boolean sharesScope(KeyQueue queue, String group) {
        return queue.group.scopes.of(group) == queue.key.scope();
    }

    private void block(Job job) {
        table.move(job, Transition.BLOCK, State.BLOCKED, null, job.status.atNs());
    }

    private void rescope(OfGroup group) {
        group.revisedFilters = group.scopes.size();
        if (group.scopes.revise()) {
            List<Job> jobs = jobs(group.name);
            jobs.forEach(this::leave);
            byName.put(group.name, group);
            jobs.forEach(job -> changed.add(join(job)));
            jobs.stream().filter(KeyQueues::isOffered).forEach(this::block);
        }
    }

    public boolean hasChanged() {
        return !changed.isEmpty() || !unconfirmed.isEmpty();
    }

    /** The jobs under a name, those of each key in order. */
    private List<Job> jobs(String name) {
        return byName.get(name).queues.values().stream()
                .flatMap(queue -> queue.jobs.stream())
                .toList();
    }

    /** The size of the jobs of one key. */
    long jobBytes(Group group, String key) {

        KeyQueue queue = find(group, key);
        return queue == null ? 0 : queue.bytes;
    }

    /** Whether workers are making room for further jobs of a key. */
    public boolean isMoving(Group group, String key, long nowNs) {
        KeyQueue queue = find(group, key);
        return queue != null && group.workers() > 0 && nowNs - queue.progressNs < STALLED_NS;
    }

    private KeyQueue find(Group group, String key) {
        OfGroup of = byName.get(group.shared.group());
        return of == null ? null : of.queues.get(new Key(of.scopes.of(group.key), key));
    }

    public long jobBytes() {
        return jobBytes;
    }

    /** How often an ordered job has entered or left the memory. */
    long sizeChanges() {
        return sizeChanges;
    }

    /** The memory that the keys take besides their jobs. */
    long indexBytes() {
        return indexBytes;
    }
}
