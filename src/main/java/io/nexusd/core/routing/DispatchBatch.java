package io.nexusd.core.routing;

import io.nexusd.bus.Routing;
import io.nexusd.bus.Routing.Assignment;
import io.nexusd.bus.Routing.Delivery;
import io.nexusd.bus.Routing.Forwarding;
import io.nexusd.bus.Routing.Incoming;
import io.nexusd.bus.Routing.OverflowCount;
import io.nexusd.bus.Routing.Received;
import io.nexusd.bus.Routing.Receiver;
import io.nexusd.bus.Routing.Redelivery;
import io.nexusd.bus.Routing.SubscriberCount;
import io.nexusd.core.disk.Disk;
import io.nexusd.core.jobs.intake.Acceptance;
import io.nexusd.core.jobs.intake.JobPlan;
import io.nexusd.core.jobs.service.JobBatch;
import io.nexusd.core.jobs.store.Admission;
import io.nexusd.core.retained.RetainedPublishes;
import io.nexusd.model.Copies;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobId;
import io.nexusd.model.NodeId;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The decisions of {@link Dispatch} for a burst of messages: deliveries to local subscriptions and forwardings to peers, in order. */
final class DispatchBatch implements JobBatch {
    private final List<Delivery> deliveries;
    private final List<Forwarding> forwardings;
    /** By delivery, the index of its message in the burst. */
    private final int[] deliveryIndexes;
    /** By forwarding, the index of its message in the burst. */
    private final int[] forwardingIndexes;
    /** By message, the number of its receivers; filled for publishes only. */
    private final List<Integer> receivers;

    private List<Redelivery> unassigned = List.of();
    private final List<JobId> jobs = new ArrayList<>(0);
    /** The messages that a backlog has taken. */
    private final List<Integer> jobIndexes = new ArrayList<>(0);

    private final List<OverflowCount> ofDispatch = new ArrayList<>(0);
    private final List<Routing.Refused> refused = new ArrayList<>(0);
    private final Map<Integer, String> retainedTopicsByIndex = new LinkedHashMap<>(0);
    private final List<Routing.Missed> missed = new ArrayList<>(0);
    private final List<Routing.Repeat> repeats = new ArrayList<>(0);
    /** By index, the publishes whose jobs are decided later. Null while there is none. */
    private Map<Integer, Future<Acceptance>> deferred;

    /** By index, the publishes whose jobs were submitted before any of the batch was routed. Null unless that was done. */
    private Map<Integer, JobPlan> submitted;

    /** The retained publishes that are acknowledged also if they are not stored. */
    private final Set<Integer> unrefusable = new HashSet<>(0);

    private final Set<Integer> awaitedElsewhere = new HashSet<>(0);
    private Map<NodeId, AwaitedCommit> commits = Map.of();
    private int unstored;

    /** The publishes from before the join that only the disk gets. Null unless any publish is kept for the join. */
    private List<Integer> onlyOnDisk;

    private int deferredJobs;
    private Copies copies = Copies.NONE;
    private long receipt;
    private long targets;

    /**
     * Creates an empty batch.
     *
     * @param messages number of messages in the burst. They are added in order, each with at most one delivery and one forwarding
     */
    DispatchBatch(int messages) {
        deliveries = new ArrayList<>(messages);
        forwardings = new ArrayList<>(messages);
        deliveryIndexes = new int[messages];
        forwardingIndexes = new int[messages];
        receivers = new ArrayList<>(messages);
    }

    void deliver(int index, Delivery delivery) {
        targets += delivery.targets();
        deliveryIndexes[deliveries.size()] = index;
        deliveries.add(delivery);
    }

    /** Notes that the commit of the stored sessions of this node does not suffice to confirm the last delivery. */
    void awaitElsewhere() {
        awaitedElsewhere.add(deliveries.size() - 1);
    }

    Set<Integer> awaitedElsewhere() {
        return awaitedElsewhere;
    }

    /** Adds a message for peers, if there are any. */
    void forward(int index, Envelope envelope, List<Receiver> peers) {
        if (!peers.isEmpty()) {
            targets += peers.size();
            forwardingIndexes[forwardings.size()] = index;
            forwardings.add(new Forwarding(envelope, peers));
        }
    }

    /** Adds a message for a group that no longer has a member on this node. */
    void leaveUnassigned(Redelivery redelivery) {
        if (unassigned.isEmpty()) {
            unassigned = new ArrayList<>();
        }
        targets++;
        unassigned.add(redelivery);
    }

    @Override
    public void addJob(int index, JobId job, Admission admission) {
        jobs.add(job);
        boolean hasDropped = admission == Admission.DROPPED || admission == Admission.DISPLACING;
        boolean isUnattended = admission == Admission.UNATTENDED;
        if (admission != Admission.DROPPED
                && (jobIndexes.isEmpty() || jobIndexes.get(jobIndexes.size() - 1) != index)) {
            jobIndexes.add(index);
        }
        if (admission == Admission.DROPPED) {
            missed.add(new Routing.Missed(index, job.group()));
        }
        if (hasDropped || isUnattended) {
            ofDispatch.add(new OverflowCount(index, hasDropped ? 1 : 0, 0, isUnattended ? 1 : 0));
        }
    }

    /** Gives the response to a publish the message id of an earlier one. Indexes may come in any order. */
    void addRepeat(int index, String messageId, boolean isDuplicate) {
        repeats.add(new Routing.Repeat(index, messageId, isDuplicate));
    }

    @Override
    public Consumer<Acceptance> defer(int index, int groups) {
        deferredJobs += groups;
        Promise<Acceptance> outcome = Promise.promise();
        deferred = deferred == null ? new LinkedHashMap<>() : deferred;
        deferred.put(index, outcome.future());
        return outcome::complete;
    }

    /** Notes that the batch is routed only after the verdicts on its submitted jobs. */
    void hold() {
        submitted = new HashMap<>();
    }

    boolean isHeld() {
        return submitted != null;
    }

    void setPlan(int index, JobPlan plan) {
        submitted.put(index, plan);
    }

    boolean isSubmitted(int index) {
        return submitted != null && submitted.containsKey(index);
    }

    JobPlan planOf(int index) {
        return submitted.get(index);
    }

    /** Completes when the deferred publishes have their outcomes. */
    Future<?> verdicts() {
        return deferred == null ? Future.succeededFuture() : Future.all(List.copyOf(deferred.values()));
    }

    /** Removes and returns the verdict on a submitted publish, if that verdict is a refusal. */
    Optional<Routing.Refused> takeRefusal(int index) {
        Optional<Acceptance.Refusal> refusal = deferred.get(index).result().refusal();
        if (refusal.isPresent()) {
            deferred.remove(index);
        }
        return refusal.map(verdict -> new Routing.Refused(index, verdict.reason(), verdict.cause()));
    }

    @Override
    public Future<?> withDeferred(Future<?> others) {
        if (deferred == null) {
            return others;
        }
        return others.compose(v -> verdicts()).andThen(all -> {
            deferred.forEach((index, outcome) -> add(index, outcome.result()));
            Collections.sort(jobIndexes);
            refused.sort(Comparator.comparingInt(Routing.Refused::index));
        });
    }

    private void add(int index, Acceptance outcome) {
        outcome.refusal()
                .ifPresent(refusal -> refused.add(new Routing.Refused(index, refusal.reason(), refusal.cause())));
        if (!outcome.missed().isEmpty()) {
            outcome.missed().forEach(group -> missed.add(new Routing.Missed(index, group)));
            ofDispatch.add(new OverflowCount(index, outcome.missed().size(), 0, 0));
        }
        if (outcome.unattended() + outcome.displacing() > 0) {
            ofDispatch.add(new OverflowCount(index, outcome.displacing(), 0, outcome.unattended()));
        }
        if (outcome.copies().isJob()) {
            copies = copies.and(outcome.copies());
            jobIndexes.add(index);
            if (outcome.isRepeat()) {
                addRepeat(index, outcome.messageId(), outcome.isDuplicate());
            }
        }
    }

    /** Adds a publish that is not routed. */
    void refuse(Routing.Refused refusal) {
        receivers.add(0);
        refused.add(refusal);
    }

    @Override
    public void withdrawJobs(String reason) {
        jobIndexes.forEach(index -> refused.add(new Routing.Refused(index, reason, Routing.Refused.Cause.UNAVAILABLE)));
        jobIndexes.clear();
    }

    void addRetained(int index, String topic, boolean isRefusable) {
        retainedTopicsByIndex.put(index, topic);
        if (!isRefusable) {
            unrefusable.add(index);
        }
    }

    /** Adds a retained publish that is routed as a plain one. The clearing of its topic is committed instead. */
    void addUnstored() {
        unstored++;
    }

    /** The number of retained publishes that are acknowledged without being stored. */
    int unstored() {
        return unstored;
    }

    boolean hasRetained() {
        return unstored > 0 || !retainedTopicsByIndex.isEmpty();
    }

    /** Refuses the retained publishes, which are routed but not on disk. */
    Void failRetained(Throwable failure) {
        if (failure instanceof RetainedPublishes.DeniedException denied) {
            fail(
                    retainedTopicsByIndex.keySet().stream()
                            .filter(index -> denied.denies(retainedTopicsByIndex.get(index))),
                    "this sidecar may no longer set or clear the retained message of this topic; ask who keeps the ACL of the servers",
                    Routing.Refused.Cause.DENIED);
            return null;
        }
        unstored += unrefusable.size();
        fail(
                retainedTopicsByIndex.keySet().stream().filter(index -> !unrefusable.contains(index)),
                failure.getMessage(),
                failure instanceof RetainedPublishes.NoServerException
                        ? Routing.Refused.Cause.UNAVAILABLE
                        : Routing.Refused.Cause.NO_ROOM);
        return null;
    }

    /**
     * Refuses the publishes that a stored subscription lacks, and returns the counts by message.
     *
     * @param inMemory why the last commit of the stored subscriptions has reached no disk; empty if it has
     */
    List<OverflowCount> onDelivered(Routing.Delivered delivered, Optional<String> inMemory) {
        inMemory.ifPresent(cause -> fail(
                delivered.committed().stream()
                        .filter(delivery -> AwaitedCommit.isRefusable(
                                deliveries.get(delivery).envelope()))
                        .map(delivery -> deliveryIndexes[delivery]),
                Unconfirmed.text("this node", cause),
                Routing.Refused.Cause.UNAVAILABLE));
        if (!delivered.unstored().isEmpty()) {
            fail(
                    delivered.unstored().stream().map(delivery -> deliveryIndexes[delivery]),
                    delivered.problem(),
                    Routing.Refused.Cause.NO_ROOM);
        }
        return byMessageOfDeliveries(delivered.overflows());
    }

    /** Adds a publish that is kept on disk for the join. One that has no other receiver is unconfirmed if the disk fails. */
    void addEarly(int index, boolean needsDisk) {
        onlyOnDisk = onlyOnDisk == null ? new ArrayList<>() : onlyOnDisk;
        if (needsDisk) {
            onlyOnDisk.add(index);
        }
    }

    /** Completes after {@code others}, when the publishes that are kept for the join are on disk or are reported as unconfirmed. */
    Future<?> withEarly(Future<?> others, Disk disk) {
        if (onlyOnDisk == null) {
            return others;
        }
        Future<Void> committed = disk.committed();
        return others.compose(v -> committed.otherwise(failure -> {
            fail(
                    onlyOnDisk.stream(),
                    "the message is unconfirmed: this server has not joined its mesh, and could not store it: "
                            + failure.getMessage(),
                    Routing.Refused.Cause.UNAVAILABLE);
            return null;
        }));
    }

    /** The publishes that the stored sessions of a node want. */
    AwaitedCommit commitsAt(NodeId peer) {
        commits = commits.isEmpty() ? new LinkedHashMap<>() : commits;
        return commits.computeIfAbsent(peer, first -> new AwaitedCommit());
    }

    /** Completes after {@code others}, when the stored sessions of other nodes have the publishes or these are reported as unconfirmed. */
    Future<?> withCommits(Future<?> others, RemoteCommits remote) {
        if (receipt != 0 && !commits.isEmpty()) {
            // Only a node to which the message is forwarded has a receipt, which covers its sessions.
            commits.values().removeIf(awaited -> awaited.lastNumber() != 0);
        }
        if (commits.isEmpty()) {
            return others;
        }
        Future<?> all = others;
        for (Map.Entry<NodeId, AwaitedCommit> awaited : commits.entrySet()) {
            Future<Optional<Unconfirmed>> outcome = remote.await(awaited.getKey(), awaited.getValue());
            all = all.compose(v -> outcome).map(problem -> {
                problem.ifPresent(failure -> fail(
                        awaited.getValue().refusable(failure), failure.reason(), Routing.Refused.Cause.UNAVAILABLE));
                if (awaited.getValue().hasEvicted()) {
                    fail(awaited.getValue().evicted(), Unconfirmed.EVICTED, Routing.Refused.Cause.UNAVAILABLE);
                }
                return null;
            });
        }
        return all;
    }

    private void fail(Stream<Integer> indexes, String reason, Routing.Refused.Cause cause) {
        Set<Integer> known = refused.stream().map(Routing.Refused::index).collect(Collectors.toSet());
        indexes.filter(index -> !known.contains(index))
                .forEach(index -> refused.add(new Routing.Refused(index, reason, cause)));
    }

    @Override
    public void setCopies(Copies stated) {
        copies = stated;
    }

    /** The number of jobs that other nodes may own, since the last call. */
    int takeDeferredJobs() {
        int count = deferredJobs;
        deferredJobs = 0;
        return count;
    }

    @Override
    public List<JobId> jobs() {
        return jobs;
    }

    List<Routing.Refused> refused() {
        return refused;
    }

    @Override
    public long receipt() {
        return receipt;
    }

    /** The outcome of the publishes, with the counts of the subscribers and the links by message. */
    Routing.Published published(List<OverflowCount> here, List<OverflowCount> there) {
        repeats.sort(Comparator.comparingInt(Routing.Repeat::index));
        boolean isOnlyHere = there.isEmpty() && ofDispatch.isEmpty();
        return new Routing.Published(
                receivers,
                isOnlyHere
                        ? here
                        : Stream.of(here, there, ofDispatch)
                                .flatMap(List::stream)
                                .toList(),
                refused,
                jobIndexes,
                copies,
                missed,
                repeats);
    }

    void countReceivers(int count) {
        receivers.add(count);
    }

    /** Counts one waiting receiver for a publish. */
    void countUnknownReceiver(int index) {
        receivers.add(1);
        ofDispatch.add(new OverflowCount(index, 0, 0, 1));
    }

    /** Requests the outcomes of all messages under this number. */
    void confirmAs(long receipt) {
        this.receipt = receipt;
        deliveries.replaceAll(
                one -> new Delivery(one.envelope(), one.subscriptions(), one.assignments(), one.fromPeer(), receipt));
        forwardings.replaceAll(one -> new Forwarding(one.envelope(), one.receivers(), receipt));
    }

    List<Delivery> deliveries() {
        return deliveries;
    }

    List<Forwarding> forwardings() {
        return forwardings;
    }

    /** Messages whose group has no member on this node any more, to be assigned on another node. */
    List<Redelivery> unassigned() {
        return unassigned;
    }

    /** For each publish, the number of matching subscriptions and interested peers. */
    List<Integer> receivers() {
        return receivers;
    }

    /** The number of pairs of a message and a subscription or peer that gets it. */
    long targets() {
        return targets;
    }

    /** Counts by delivery as counts by message of the burst. */
    List<OverflowCount> byMessageOfDeliveries(List<OverflowCount> overflows) {
        return byMessage(deliveryIndexes, deliveries.size(), overflows);
    }

    /** Counts by forwarding as counts by message of the burst. */
    List<OverflowCount> byMessageOfForwardings(List<OverflowCount> overflows) {
        return byMessage(forwardingIndexes, forwardings.size(), overflows);
    }

    /**
     * The subscribers of those messages of a peer for which it expects receipts.
     *
     * @param overflows counts by message
     */
    Received received(List<Incoming> messages, List<OverflowCount> overflows) {
        List<SubscriberCount> counts = new ArrayList<>();
        for (int i = 0; i < messages.size(); i++) {
            long receipt = messages.get(i).receipt();
            if (receipt != 0) {
                int at = Arrays.binarySearch(deliveryIndexes, 0, deliveries.size(), i);
                int lost = 0;
                for (OverflowCount overflow : overflows) {
                    lost += overflow.index() == i ? overflow.dropped() : 0;
                }
                int subscribers = at < 0 ? 0 : deliveries.get(at).targets();
                counts.add(new SubscriberCount(receipt, Math.max(0, subscribers - lost), lost));
            }
        }
        return new Received(counts);
    }

    private static List<OverflowCount> byMessage(int[] indexes, int count, List<OverflowCount> overflows) {
        // The indexes ascend, so none differs if the last one does not.
        if (overflows.isEmpty() || indexes[count - 1] == count - 1) {
            return overflows;
        }
        return overflows.stream()
                .map(one -> new OverflowCount(indexes[one.index()], one.dropped(), one.blocked(), one.waiting()))
                .toList();
    }

    /** Adds an assignment, unless the subscription has one: a member of two matching groups gets a message once. */
    static void assign(List<Assignment> assignments, Assignment added) {
        for (Assignment assignment : assignments) {
            if (assignment.handle() == added.handle()) {
                return;
            }
        }
        assignments.add(added);
    }
}
