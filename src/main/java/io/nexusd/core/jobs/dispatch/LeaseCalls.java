package io.nexusd.core.jobs.dispatch;

import io.nexusd.bus.Jobs;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.Digests;
import io.nexusd.core.jobs.context.JobPost;
import io.nexusd.core.jobs.groups.Workers;
import io.nexusd.model.JobCopy;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.LeaseNote;
import io.nexusd.proto.jobs.LeaseOrder;
import io.nexusd.proto.jobs.LeaseOrders;
import io.nexusd.proto.jobs.LeaseToken;
import io.nexusd.proto.jobs.LeaseVerdict;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Brings reports and claims to the owners of their jobs, which may have changed since the grant. It asks the last known owner, and then all
 * nodes that own jobs until one decides. Does no I/O. Not thread-safe.
 */
public final class LeaseCalls {
    /** It covers a failover. */
    private static final long TIMEOUT_NS = 20_000_000_000L;

    /** The owner of a claimed job that no node knows may be restarting. */
    private static final long DORMANT_NS = 600_000_000_000L;

    private static final long RETRY_NS = 200_000_000L;

    /** Further orders need free memory. */
    private static final int MAX_ORDERS = 50_000;

    private static final int ORDER_BYTES = 256;

    /** A job that moves during one round can be missed by both its owners. */
    private static final int ROUNDS_FOR_ABSENCE = 2;

    /** The handle of no worker. */
    private static final long NO_WORKER = Long.MIN_VALUE;

    /** A report, or the claims of a worker. */
    private final class Call {
        private final long serial = ++lastSerial;
        private final List<String> groups;
        private final Set<LeaseOrder> undecided;
        private final int size;
        private final long claimant;
        private final Consumer<LeaseVerdict> reply;
        private final long begunNs = peers.clock().nowNs();
        private long untilNs = begunNs + TIMEOUT_NS;

        /** The serials of the requests that are not answered. */
        private final Map<NodeId, Long> asked = new HashMap<>();

        /** The rounds that have begun since the last doubt. */
        private int rounds;

        private long retryNs = peers.clock().nowNs() + RETRY_NS;
        private boolean isInDoubt;

        Call(List<String> groups, List<LeaseOrder> orders, long claimant, Consumer<LeaseVerdict> reply) {
            this.groups = groups;
            this.claimant = claimant;
            this.reply = reply;
            undecided = new LinkedHashSet<>(orders);
            size = orders.size();
        }

        boolean isAbsent() {
            return asked.isEmpty() && rounds >= ROUNDS_FOR_ABSENCE;
        }

        /** A claim that no owner knows waits for the inquiry of one that is restarting. */
        boolean isDormant() {
            return claimant != NO_WORKER && isAbsent();
        }

        void doubt() {
            rounds = 0;
            isInDoubt = true;
        }
    }

    private record Request(Call call, NodeId node, List<LeaseOrder> orders) {}

    private final NotePeers peers;
    private final Workers workers;
    private final Leases leases;
    private final JobPost post;
    private final Digests digests = new Digests();
    /** The calls that are not dormant. */
    private final Set<Call> calls = new LinkedHashSet<>();

    /** The oldest first, which is the order in which they end. */
    private final NavigableSet<Call> dormant = new TreeSet<>(Comparator.comparingLong(call -> call.serial));

    private final Map<Long, Set<Call>> byClaimant = new HashMap<>();
    private final Map<Long, Request> requests = new HashMap<>();
    private long lastSerial;
    private int orders;
    private long roomBytes;

    /** No dormant claim ends before this time, so that a server which has just returned can ask for it. */
    private long keptUntilNs;

    public LeaseCalls(NotePeers peers, Workers workers, Leases leases, JobPost post) {
        this.peers = peers;
        this.workers = workers;
        this.leases = leases;
        this.post = post;
        keptUntilNs = peers.clock().nowNs();
        workers.onRemoved(this::endClaims);
    }

    /** The nodes that may own jobs, this one included. */
    List<NodeId> owners() {
        return Stream.concat(Stream.of(peers.self()), peers.placement().jobOwners().stream())
                .toList();
    }

    /** Binds the leases of a poll to its principal. Never 0. */
    long holder(String principal, long poll) {
        return digests.of(principal, Long.toString(poll)).getMostSignificantBits() | 1;
    }

    public void report(Jobs.LeaseReport report, Consumer<LeaseVerdict> reply) {
        LeaseToken token = report.token();
        LeaseOrder order = report.order().toBuilder()
                .setSource(token.getSource())
                .setNumber(token.getNumber())
                .setAttempt(token.getAttempt())
                .setHolder(holder(report.principal(), token.getPoll()))
                .build();
        Call call = new Call(List.of(token.getGroup()), List.of(order), NO_WORKER, reply);
        NodeId owner = new NodeId(token.getOwner());
        if (begin(call) && (owner.equals(peers.self()) || peers.isMember(owner))) {
            ask(call, owner);
        }
    }

    public void claim(Jobs.Claimed claimed) {
        workers.find(claimed.handle())
                .ifPresent(worker -> begin(new Call(worker.groups(), claimed.jobs(), claimed.handle(), verdict -> {})));
    }

    private void endClaims(long claimant) {
        List.copyOf(byClaimant.getOrDefault(claimant, Set.of()))
                .forEach(call -> end(call, LeaseVerdict.LEASE_IN_DOUBT));
    }

    /** Sets the memory that is free. */
    public void setRoom(long bytes) {
        roomBytes = bytes;
    }

    private boolean fits(Call call) {
        return orders + call.size <= MAX_ORDERS || (long) ORDER_BYTES * call.size <= roomBytes;
    }

    private boolean begin(Call call) {
        while (!fits(call) && !dormant.isEmpty()) {
            end(dormant.first(), LeaseVerdict.LEASE_OVER);
        }
        if (!fits(call)) {
            call.reply.accept(LeaseVerdict.LEASE_IN_DOUBT);
            return false;
        }
        orders += call.size;
        roomBytes -= (long) ORDER_BYTES * call.size;
        if (call.claimant != NO_WORKER) {
            byClaimant.computeIfAbsent(call.claimant, first -> new HashSet<>(2)).add(call);
        }
        return calls.add(call);
    }

    private void ask(Call call, NodeId node) {
        if (call.asked.putIfAbsent(node, ++lastSerial) == null) {
            requests.put(lastSerial, new Request(call, node, List.copyOf(call.undecided)));
            LeaseOrders.Builder asked = LeaseOrders.newBuilder().addAllOrders(call.undecided);
            workers.find(call.claimant).ifPresent(worker -> asked.setTerms(worker.terms()));
            post.send(
                    node,
                    LeaseNote.newBuilder()
                            .setSerial(lastSerial)
                            .addAllGroups(call.groups)
                            .setOrders(asked),
                    List.of());
        }
    }

    /** A node has taken jobs over, and will offer those that nobody states before this node has answered. Returns whether any were stated. */
    public boolean onInquiry(NodeId owner) {
        boolean isAsked =
                !(calls.isEmpty() && dormant.isEmpty()) && (owner.equals(peers.self()) || peers.isMember(owner));
        if (isAsked) {
            dormant.forEach(call -> call.untilNs = peers.clock().nowNs() + TIMEOUT_NS);
            calls.addAll(dormant);
            dormant.clear();
            calls.forEach(call -> ask(call, owner));
        }
        return isAsked;
    }

    public void onVerdicts(NodeId from, LeaseNote answer, List<JobCopy> claimed) {
        Request request = requests.get(answer.getSerial());
        boolean isAwaited = request != null && request.node().equals(from);
        claimed.forEach(job -> leases.acceptClaimed(from, job, isAwaited ? request.call().claimant : NO_WORKER));
        if (!isAwaited) {
            return;
        }
        Call call = request.call();
        requests.remove(call.asked.remove(from));
        List<LeaseVerdict> verdicts = answer.getVerdicts().getVerdictsList();
        for (int i = 0; i < request.orders().size(); i++) {
            LeaseVerdict verdict = i < verdicts.size() ? verdicts.get(i) : LeaseVerdict.LEASE_IN_DOUBT;
            if (verdict == LeaseVerdict.LEASE_APPLIED
                    || verdict == LeaseVerdict.LEASE_OVER
                    || verdict == LeaseVerdict.LEASE_CANCELLED) {
                if (call.undecided.remove(request.orders().get(i)) && call.undecided.isEmpty()) {
                    end(call, verdict);
                }
            } else if (verdict != LeaseVerdict.LEASE_UNKNOWN) {
                call.doubt();
            }
        }
    }

    private void end(Call call, LeaseVerdict verdict) {
        calls.remove(call);
        dormant.remove(call);
        byClaimant.computeIfPresent(call.claimant, (same, all) -> all.remove(call) && all.isEmpty() ? null : all);
        orders -= call.size;
        call.asked.values().forEach(requests::remove);
        call.reply.accept(verdict);
    }

    /** A member is gone, or notes to or from it may have been lost. */
    public void onReset(NodeId member) {
        for (Call call : calls) {
            if (requests.remove(call.asked.remove(member)) != null) {
                call.doubt();
            }
        }
    }

    /** Returns whether something waits for a timeout. */
    public boolean advance() {
        if (calls.isEmpty() && dormant.isEmpty()) {
            return false;
        }
        long nowNs = peers.clock().nowNs();
        boolean lacksServer = peers.placement().lacksServer();
        for (Call call : List.copyOf(calls)) {
            if (lacksServer && call.claimant != NO_WORKER) {
                // No caller waits, and nobody else can tell the server on its return that the job has run.
                call.untilNs = nowNs + TIMEOUT_NS;
            }
            advance(call, nowNs);
        }
        keptUntilNs = lacksServer ? nowNs + TIMEOUT_NS : keptUntilNs;
        endOldClaims(nowNs);
        return !calls.isEmpty();
    }

    private void advance(Call call, long nowNs) {
        if (call.isDormant()) {
            calls.remove(call);
            dormant.add(call);
        } else if (call.untilNs - nowNs <= 0) {
            end(call, LeaseVerdict.LEASE_IN_DOUBT);
        } else if (call.isAbsent()) {
            end(call, LeaseVerdict.LEASE_OVER);
        } else if (call.retryNs - nowNs <= 0 || (call.asked.isEmpty() && !call.isInDoubt)) {
            call.retryNs = nowNs + RETRY_NS;
            call.isInDoubt = mayMissOwners();
            call.rounds = call.isInDoubt ? 0 : call.rounds + 1;
            owners().forEach(owner -> ask(call, owner));
        }
    }

    private void endOldClaims(long nowNs) {
        while (keptUntilNs - nowNs <= 0
                && !dormant.isEmpty()
                && nowNs - dormant.first().begunNs >= DORMANT_NS + TIMEOUT_NS) {
            end(dormant.first(), LeaseVerdict.LEASE_IN_DOUBT);
        }
    }

    private boolean mayMissOwners() {
        return !peers.joining().isSettled(true)
                || peers.isAnyArriving()
                || peers.placement().lacksServer();
    }

    public long bytes() {
        return (long) ORDER_BYTES * orders;
    }
}
