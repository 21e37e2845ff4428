package io.nexusd.core.jobs.store;

import io.nexusd.core.jobs.groups.GroupTable;
import io.nexusd.core.jobs.groups.GroupTable.Group;
import io.nexusd.core.jobs.store.Job.State;
import io.nexusd.model.JobCopy;
import io.nexusd.model.JobId;
import io.nexusd.model.NodeId;
import io.nexusd.model.SharedFilter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The ordered jobs of this node by key. Only the first job of a key is waiting or delayed, and only on the holder of its group; the others
 * are blocked. A job is unblocked when standby and disk know that the one before has ended, so that no failover runs that one after it.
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

        /** The jobs that workers have or may have, and the ends that standby and disk have yet to confirm. */
        private int obstacles;

        private long bytes;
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

    /** The names of the groups whose jobs may run from here. */
    private final Set<String> held = new HashSet<>();

    private final Deque<KeyQueue> changed = new ArrayDeque<>();
    private final List<KeyQueue> unconfirmed = new ArrayList<>();
    private final Set<KeyQueue> onHold = new LinkedHashSet<>();
    private KeyHolds holds;
    /** The keys whose first job waits for a horizon or a move. */
    private final Set<KeyQueue> hidden = new LinkedHashSet<>();

    private final Horizons horizons = new Horizons(() -> {
        changed.addAll(hidden);
        hidden.clear();
    });
    private Consumer<Job> onJoined = job -> {};
    private Predicate<Job> divert = job -> false;
    private Consumer<String> onFirstJob = name -> {};
    private long revision;
    private long lastNumber;
    private long jobBytes;
    private long indexBytes;

    KeyQueues(GroupTable groups, JobTable table) {
        this.groups = groups;
        this.table = table;
    }

    /** Sets what gets the name of a group that has had no ordered job here. */
    public void onFirstJob(Consumer<String> action) {
        onFirstJob = action;
    }

    void onJoined(Consumer<Job> action) {
        onJoined = action;
    }

    Horizons horizons() {
        return horizons;
    }

    /** Has the holder of a group informed that this node has got ids for it. */
    public void onIdsAdded(String name) {
        onFirstJob.accept(name);
    }

    /** Sets what gets each job whose turn has come, and returns whether it has removed the job. */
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
        if (holds.expire(nowNs)) {
            reviewHolds();
        }
    }

    /** To be called before the first job. */
    void keepHoldsIn(OwnedIds ids) {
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
        queue.obstacles += mayRun(wanted) - mayRun(job.state);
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
        return queue.obstacles == 0 && !queue.jobs.isEmpty() && held.contains(queue.group.name) && !isOnHold(queue)
                ? queue.jobs.first()
                : null;
    }

    private KeyQueue join(Job job) {
        OfGroup group =
                byName.computeIfAbsent(table.queueOf(job).name, name -> new OfGroup(name, new KeyScopes(groups)));

        if (group.queues.isEmpty()) {
            onFirstJob.accept(group.name);
        }
        Key key = new Key(group.scopes.of(job.id.group()), job.order.key());
        if (group.scopes.size() > Math.max(1, group.revisedFilters)) {
            revision = -1;
        }
        KeyQueue queue = group.queues.computeIfAbsent(key, same -> new KeyQueue(group, key));
        queue.progressNs = queue.jobs.isEmpty() ? table.nowNs() : queue.progressNs;
        count(queue, job, 1);
        queue.jobs.add(job);
        job.keyQueue = queue;
        lastNumber = Math.max(lastNumber, job.order.number());
        onJoined.accept(job);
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
        if (queue.jobs.isEmpty()) {
            // The confirmation of the next publish follows that of this end.
            queue.group.queues.remove(queue.key);
            hidden.remove(queue);
        } else if (wasAhead) {
            queue.obstacles++;
            queue.progressNs = table.nowNs();
            unconfirmed.add(queue);
        }
        if (queue.group.queues.isEmpty()) {
            byName.remove(queue.group.name);
        }
    }

    /** To be called while the job is not in the queue. */
    private void count(KeyQueue queue, Job job, int sign) {
        long size = (long) sign * Job.bytes(job.message);
        queue.obstacles += sign * mayRun(job.state);
        queue.bytes += size;
        jobBytes += size;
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
    void advance(Durability durability) {
        if (revision != groups.revision()) {
            revision = groups.revision();
            List.copyOf(byName.values()).forEach(this::rescope);
        }
        while (!changed.isEmpty()) {
            KeyQueue queue = changed.remove();
            Job next = next(queue);
            if (queue.unblocked != null && !queue.unblocked.equals(next) && isOffered(queue.unblocked)) {
                block(queue.unblocked);
            }
            if (next != null && next.state == State.BLOCKED) {
                unblock(queue, next);
            }
        }
        if (!unconfirmed.isEmpty()) {
            List<KeyQueue> queues = List.copyOf(unconfirmed);
            unconfirmed.clear();
            durability.awaitSuccess(() -> {
                queues.forEach(queue -> queue.obstacles--);
                changed.addAll(queues);
            });
        }
    }

    private void unblock(KeyQueue queue, Job first) {
        if (isHidden(queue, first) || (!divert.test(first) && horizons.isMoving(first.id.group()))) {
            hidden.add(queue);
        } else if (first.isOpen()) {
            queue.unblocked = first;
            table.rest(first, Transition.UNBLOCK);
        }
    }

    /** The filters of one scope share their keys, so each of their horizons applies. */
    private boolean isHidden(KeyQueue queue, Job job) {
        for (Horizon horizon : horizons.all()) {
            if (horizon.name.equals(queue.group.name)
                    && horizon.hides(job.order)
                    && queue.group.scopes.of(horizon.group) == queue.key.scope()) {
                return true;
            }
        }
        return false;
    }

    /** The jobs of a key that are in memory. */
    record KeyLoad(Job first, long bytes, boolean isStalled) {}

    private KeyLoad load(KeyQueue queue) {
        return new KeyLoad(queue.jobs.first(), queue.bytes, table.nowNs() - queue.progressNs >= STALLED_NS);
    }

    Optional<KeyLoad> load(Group group, String key) {
        return Optional.ofNullable(find(group, key)).map(this::load);
    }

    /** The keys whose first job is in a group. */
    Stream<KeyLoad> loads(Group group) {
        return Stream.ofNullable(byName.get(group.shared.group()))
                .flatMap(of -> of.queues.values().stream())
                .map(this::load)
                .filter(load -> load.first().id.group().equals(group.key));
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

    /** The names of the groups that have ordered jobs here. */
    public Set<String> groups() {
        return byName.keySet();
    }

    /** The jobs under a name, those of each key in order. */
    public List<Job> jobs(String name) {
        return Stream.ofNullable(byName.get(name))
                .flatMap(group -> group.queues.values().stream())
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

    /** The memory that the keys take besides their jobs. */
    long indexBytes() {
        return indexBytes;
    }
}
