package io.nexusd.core.jobs.dispatch;

import io.nexusd.bus.Jobs;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobPost;
import io.nexusd.core.jobs.groups.GroupMembers;
import io.nexusd.model.JobCopy;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.LeaseNote;
import io.nexusd.proto.jobs.LeaseState;
import io.nexusd.proto.jobs.LeaseToken;
import io.nexusd.proto.jobs.Take;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The polls that wait on this node. Those of a group count as one worker without credit, so owners offer their jobs here, and a waiting
 * poll costs nothing. An offer may be late, so no poll ends without a job until every owner was asked. Does no I/O. Not thread-safe.
 */
public final class Pollers {
    /** A group keeps its worker between two polls, which spares the mesh a change of its roster for each. */
    private static final long LINGER_NS = 30_000_000_000L;

    private static final long PROBE_NS = 1_000_000_000L;

    /** An owner answers after its standby, which it may have to replace. */
    private static final long TAKE_NS = 10_000_000_000L;

    /** A poll with its open request. */
    private static final int POLL_BYTES = 8 * 1024;

    /** A poll, numbered by its arrival. */
    private static final class Waiter {
        private final Jobs.Poll poll;
        private final long number;
        private final Pool pool;
        private final Consumer<Jobs.Polled> reply;
        private boolean isAbandoned;

        Waiter(Jobs.Poll poll, long number, Pool pool, Consumer<Jobs.Polled> reply) {
            this.poll = poll;
            this.number = number;
            this.pool = pool;
            this.reply = reply;
        }
    }

    /** The polls of one group. */
    private static final class Pool {
        private final String group;
        private final long handle;

        /** By number, those for which no owner is being asked. */
        private final NavigableMap<Long, Waiter> idle = new TreeMap<>();

        /** Those that wait no longer for new jobs. */
        private final Set<Waiter> due = new LinkedHashSet<>();

        /** The owners with the number of jobs that they are known to have, in turn. */
        private final Map<NodeId, Integer> available = new LinkedHashMap<>();

        /** The last poll that arrived before the present and before the last complete probe of all owners. */
        private long probingThrough;

        private long probedThrough;
        private int probes;
        private int takes;
        private long usedNs;

        Pool(String group, long handle) {
            this.group = group;
            this.handle = handle;
        }
    }

    /** Without a waiter, which is null then, it is a probe. */
    private record Request(Pool pool, NodeId owner, Waiter waiter, long untilNs) {}

    private final NotePeers peers;
    private final GroupMembers members;
    private final LeaseCalls calls;
    private final JobPost post;
    private final Map<String, Pool> pools = new LinkedHashMap<>();
    private final Map<Long, Waiter> byId = new HashMap<>();
    private final Map<Long, Request> requests = new LinkedHashMap<>();
    private final Set<Pool> changed = new LinkedHashSet<>();
    private long lastNumber;

    public Pollers(NotePeers peers, GroupMembers members, LeaseCalls calls, JobPost post) {
        this.peers = peers;
        this.members = members;
        this.calls = calls;
        this.post = post;
    }

    public void add(Jobs.Poll poll, Consumer<Jobs.Polled> reply) {
        Pool pool = pools.get(poll.group());
        if (pool == null) {
            // The handles of subscriptions are positive.
            pool = new Pool(poll.group(), -1 - lastNumber);
            pools.put(pool.group, pool);
            members.addWorker(pool.handle, List.of(pool.group), Optional.empty());
        }
        Waiter waiter = new Waiter(poll, ++lastNumber, pool, reply);
        byId.put(poll.id(), waiter);
        pool.idle.put(waiter.number, waiter);
        changed.add(pool);
    }

    public void onEnded(Jobs.PollEnded end) {
        Waiter waiter = byId.get(end.id());
        if (waiter != null) {
            waiter.isAbandoned |= end.isAbandoned();
            waiter.pool.due.add(waiter);
            changed.add(waiter.pool);
            if (waiter.isAbandoned && waiter.pool.idle.containsKey(waiter.number)) {
                answer(waiter, List.of());
            }
        }
    }

    public void onOffer(NodeId owner, String group) {
        Pool pool = pools.get(group);
        if (pool != null && (owner.equals(peers.self()) || peers.isMember(owner))) {
            pool.available.putIfAbsent(owner, 1);
            changed.add(pool);
        }
    }

    /** Takes the answer of an owner. The jobs in one that comes too late wait for the end of their leases. */
    public void onTaken(NodeId owner, LeaseNote answer, List<JobCopy> jobs) {
        Request request = requests.get(answer.getSerial());
        if (request != null && request.owner().equals(owner)) {
            end(answer.getSerial(), answer.getAvailable(), jobs);
        } else if (answer.getAvailable() > 0) {
            answer.getGroupsList().forEach(group -> onOffer(owner, group));
        }
    }

    private void end(long serial, int available, List<JobCopy> jobs) {
        Request request = requests.remove(serial);
        Pool pool = request.pool();
        Waiter waiter = request.waiter();
        changed.add(pool);
        if (available > 0) {
            pool.available.put(request.owner(), available);
        } else if (jobs.isEmpty()) {
            // An answer with jobs has waited for the standby, so a later offer may have passed it.
            pool.available.remove(request.owner());
        }
        if (waiter == null) {
            pool.probedThrough = --pool.probes == 0 ? pool.probingThrough : pool.probedThrough;
            return;
        }
        pool.takes--;
        if (jobs.isEmpty() && !waiter.isAbandoned) {
            pool.idle.put(waiter.number, waiter);
        } else {
            answer(
                    waiter,
                    jobs.stream()
                            .map(job -> polled(job, waiter.poll, request.owner()))
                            .toList());
        }
    }

    private static Jobs.PolledJob polled(JobCopy job, Jobs.Poll poll, NodeId owner) {
        return new Jobs.PolledJob(
                job.forWorker(),
                LeaseToken.newBuilder()
                        .setGroup(job.group())
                        .setSource(job.message().source())
                        .setNumber(job.message().number())
                        .setAttempt(job.deliveries() + 1)
                        .setPoll(poll.id())
                        .setOwner(owner.value())
                        .build());
    }

    private void answer(Waiter waiter, List<Jobs.PolledJob> jobs) {
        byId.remove(waiter.poll.id());
        waiter.pool.idle.remove(waiter.number);
        waiter.pool.due.remove(waiter);
        waiter.pool.usedNs = peers.clock().nowNs();
        waiter.reply.accept(new Jobs.Polled(jobs));
    }

    public void advance() {
        while (!changed.isEmpty()) {
            Pool pool = changed.iterator().next();
            changed.remove(pool);
            while (!pool.idle.isEmpty() && !pool.available.isEmpty()) {
                take(pool, pool.idle.pollFirstEntry().getValue());
            }
            if (pool.takes == 0) {
                pool.due.stream()
                        .filter(waiter -> waiter.number <= pool.probedThrough)
                        .toList()
                        .forEach(waiter -> answer(waiter, List.of()));
            }
            if (pool.probes == 0 && !pool.idle.isEmpty() && pool.idle.lastKey() > pool.probedThrough) {
                pool.probingThrough = lastNumber;
                for (NodeId owner : calls.owners()) {
                    pool.probes++;
                    send(new Request(pool, owner, null, peers.clock().nowNs() + PROBE_NS), Take.newBuilder());
                }
            }
        }
    }

    private void take(Pool pool, Waiter waiter) {
        NodeId owner = pool.available.keySet().iterator().next();
        Jobs.Poll poll = waiter.poll;
        int left = pool.available.remove(owner) - poll.maxJobs();
        if (left > 0) {
            pool.available.put(owner, left);
        }
        pool.takes++;
        send(
                new Request(pool, owner, waiter, peers.clock().nowNs() + TAKE_NS),
                Take.newBuilder()
                        .setJobs(poll.maxJobs())
                        .setLease(LeaseState.newBuilder()
                                .setHolder(calls.holder(poll.principal(), poll.id()))
                                .setDurationMs(poll.leaseMs())));
    }

    private void send(Request request, Take.Builder take) {
        requests.put(++lastNumber, request);
        post.send(
                request.owner(),
                LeaseNote.newBuilder()
                        .setSerial(lastNumber)
                        .addGroups(request.pool().group)
                        .setTake(take),
                List.of());
    }

    /** A member is gone, or notes to or from it may have been lost. */
    public void onReset(NodeId owner) {
        giveUp(request -> request.owner().equals(owner));
        for (Pool pool : pools.values()) {
            if (pool.available.remove(owner) != null) {
                pool.probedThrough = 0;
                changed.add(pool);
            }
        }
    }

    private void giveUp(Predicate<Request> isLost) {
        requests.keySet().stream()
                .filter(serial -> isLost.test(requests.get(serial)))
                .toList()
                .forEach(serial -> end(serial, 0, List.of()));
    }

    /** To be called about once a second. */
    public void tick() {
        if (pools.isEmpty()) {
            return;
        }
        long nowNs = peers.clock().nowNs();
        giveUp(request -> request.untilNs() - nowNs <= 0);
        for (Pool pool : List.copyOf(pools.values())) {
            if (pool.idle.isEmpty()
                    && pool.takes == 0
                    && (nowNs - pool.usedNs > LINGER_NS || peers.isDraining(peers.self()))) {
                pools.remove(pool.group);
                members.remove(pool.handle);
            }
        }
    }

    public long bytes() {
        return (long) POLL_BYTES * (byId.size() + pools.size());
    }
}
