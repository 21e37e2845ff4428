package io.nexusd.core.session.registry;

import io.nexusd.bus.Jobs;
import io.nexusd.bus.Recovery.Interrupted;
import io.nexusd.bus.Routing.Redelivery;
import io.nexusd.core.flow.BackpressureMonitor;
import io.nexusd.core.flow.BoundedQueue;
import io.nexusd.core.flow.ProducerThrottle;
import io.nexusd.core.session.Acknowledgement;
import io.nexusd.core.session.Notice;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.QueuedMessage.Kind;
import io.nexusd.core.session.SessionException;
import io.nexusd.core.session.SubscribeOptions;
import io.nexusd.core.session.Subscriber;
import io.nexusd.core.session.SubscriberSink;
import io.nexusd.core.session.ack.AcknowledgedDeliveries;
import io.nexusd.core.session.ack.DurableSubscription;
import io.nexusd.core.session.ack.GroupWorker;
import io.nexusd.core.session.queue.Backlog;
import io.nexusd.core.session.queue.DeliveryQueue;
import io.nexusd.core.session.queue.SessionOutlet;
import io.nexusd.core.session.resume.CatchUp;
import io.nexusd.core.session.resume.ResumePoint;
import io.nexusd.core.session.resume.ResumeReplay;
import io.nexusd.core.session.storage.Journal;
import io.nexusd.model.Envelope;
import io.nexusd.model.Loss;
import io.nexusd.model.MqttQos;
import io.nexusd.model.Position;
import io.nexusd.model.Settings;
import io.nexusd.telemetry.Meters;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The messages that one subscription holds. They are written in this order: the backlog of retained messages, what the catch-up
 * reads from logs, the queue of live messages. With acknowledgements they are then in flight. Only this class, and what it creates, knows
 * these parts. Lives on the event loop of the sessions.
 */
public final class Mailbox {
    /** The counts that operators see. */
    record Counts(int limit, long bytes, long byteLimit, long dropped, long expired, long redelivered) {}

    private final Subscriber subscriber;
    private final Meters meters;
    private final SessionOutlet outlet;
    private final Backlog backlog;
    private final CatchUp catchUp;
    private final DeliveryQueue queue;
    /** Null for a subscription without acknowledgements. */
    private final AcknowledgedDeliveries acknowledged;

    private final SessionMemory memory;
    private final Runnable onProgress;
    private Journal journal = Journal.NONE;

    /** Null unless it is stored. */
    private Pager pager;

    private Settings.WhenFull whenFull;
    private boolean isFull;

    /**
     * An empty mailbox.
     *
     * @param isBlocked whether nothing can be written at present
     * @param recovery takes care of a message that the queue loses
     * @param onProgress called when messages from a log have arrived
     */
    Mailbox(
            Subscriber subscriber,
            Settings.Delivery limits,
            Meters meters,
            SessionOutlet outlet,
            BooleanSupplier isBlocked,
            BoundedQueue.Recovery<QueuedMessage> recovery,
            Runnable onProgress) {
        this.subscriber = subscriber;
        this.meters = meters;
        this.outlet = outlet;
        this.onProgress = onProgress;
        whenFull = limits.storedWhenFull();
        SubscribeOptions options = subscriber.options();
        backlog = new Backlog(meters, outlet.memory(), options.acknowledgement().isPresent());
        queue = new DeliveryQueue(
                limits.subscriberQueueLimit(),
                limits.subscriberQueueBytes(),
                options.maxQueued(),
                meters,
                outlet.memory(),
                isBlocked,
                recovery);
        catchUp = new CatchUp(options, queue, meters, outlet, onProgress);
        queue.admitBy(catchUp::admits);
        AcknowledgedDeliveries.Sources sources = new AcknowledgedDeliveries.Sources(backlog, catchUp, queue);
        if (options.acknowledgement().isEmpty()) {
            acknowledged = null;
        } else if (options.isShared()) {
            acknowledged = new GroupWorker(subscriber, sources, meters, outlet);
        } else {
            acknowledged = new DurableSubscription(subscriber, sources, meters, outlet);
        }
        memory = new SessionMemory(outlet.memory(), queue, backlog, catchUp, acknowledged);
    }

    /** Creates the writer that empties this mailbox. */
    SinkWriter newWriter(Runnable onRoom) {
        return new SinkWriter(
                backlog, catchUp, subscriber.options().positions(), queue, meters, acknowledged, outlet, onRoom);
    }

    /** Whether messages stay here until they are acknowledged, also across streams. */
    public boolean keepsMessages() {
        return acknowledged instanceof DurableSubscription;
    }

    // The disk

    /** Reports every message that enters or leaves to a journal. To be called while the mailbox is empty, and only if it keeps messages. */
    public void keepIn(Journal newJournal) {
        journal = newJournal;
        backlog.keepIn(journal);
        catchUp.keepIn(journal);
        queue.keepIn(journal, outlet.memory());
        acknowledged.inFlight.keepIn(journal);
    }

    /** Lets a stored session have its backlog on the disk. To be called before it gets messages. */
    void pageWith(PageReads reads, SubscriberSink sink) {
        pager = new Pager(journal, this::isLossless, this::isCatchingUp, sink, acknowledged, reads, meters, onProgress);
    }

    /** Null unless it is stored. */
    Pager pager() {
        return pager;
    }

    /** Reports only the messages that the position passes. */
    public void notePassedIn(Journal unstored) {
        catchUp.keepIn(unstored);
    }

    public Journal journal() {
        return journal;
    }

    /** Whether it is stored, and nobody has chosen that it drops messages. {@link StoredBacklogs} then bounds them, and not its queue. */
    boolean isLossless() {
        return journal.isOn()
                && whenFull == Settings.WhenFull.REFUSE
                && subscriber.options().maxQueued() == 0
                && subscriber.options().backpressure().isEmpty();
    }

    /** Whether a message is queued whatever the limits of the queue are. */
    boolean mustKeep(QueuedMessage message) {
        return isLossless() && journal.keeps(message);
    }

    /** Whether its publishers are refused. */
    boolean isFull() {
        return isFull;
    }

    void setFull(boolean full) {
        isFull = full;
    }

    /** Queues a message that it {@link #mustKeep}; false if it is dropped, because it has QoS 0 and so could not be refused. */
    boolean keep(QueuedMessage message) {
        if (isFull && MqttQos.isZero(message.envelope())) {
            queue.countLost(message.topic());
            onLost(message);
            return false;
        }
        queue.addBeyondLimits(message);
        return true;
    }

    /** Adds a message that the position has passed, without a copy. It is delivered before all others that are added later. */
    public void addPassed(QueuedMessage message) {
        meters.targets(1);
        if (pager != null && pager.followsPages(message)) {
            acknowledged.inFlight.defer(message);
        } else {
            acknowledged.inFlight.park(message);
        }
    }

    /** As {@link #addPassed}, for a message that may yet come from a log, a link or a further copy of the session. */
    public void addEarly(QueuedMessage message) {
        if (!catchUp.anticipates(message.envelope())) {
            catchUp.anticipate(message.envelope());
            addPassed(message);
        }
    }

    /** Reads the logs that may have earlier messages than these of another copy, provided that all of them can wait in the queue. */
    public void prepareMerge(List<Envelope> messages) {
        long bytes = messages.stream().mapToLong(Envelope::memoryBytes).sum();
        if (isLossless()
                || (queue.size() + messages.size() <= queue.limit() && queue.weight() + bytes <= queue.byteLimit())) {
            messages.forEach(catchUp::readUpTo);
        }
    }

    /**
     * Adds a message of another copy of the session. It waits for the earlier ones of a log that is being read.
     *
     * @param followsResume whether the subscription is about to read that log from a position before the message
     * @param awaitsLog whether it waits even if that log is out of reach
     */
    public void addMerged(QueuedMessage message, boolean followsResume, boolean awaitsLog) {
        if ((followsResume || catchUp.willMerge(message.envelope())) && addIfRoom(message)) {
            catchUp.onStored(message.envelope(), awaitsLog);
            meters.targets(1);
        } else {
            addEarly(message);
        }
    }

    private boolean addIfRoom(QueuedMessage message) {
        if (!isLossless()) {
            return queue.offerIfRoom(message);
        }
        queue.addBeyondLimits(message);
        return true;
    }

    /** Skips a message if it comes from a log or a link, because the subscription has it already. */
    public void anticipate(Envelope message) {
        catchUp.anticipate(message);
    }

    /** Orders the passed messages that wait for their first delivery. */
    public void sortPassed(Comparator<QueuedMessage> order) {
        acknowledged.inFlight.sortParked(order);
    }

    /** The number of the first of these messages without which the others fit into the empty queue. */
    public int excess(List<QueuedMessage> messages) {
        if (isLossless()) {
            return 0;
        }
        long room = queue.byteLimit();
        int first = messages.size();
        while (first > 0
                && messages.size() - first < queue.limit()
                && messages.get(first - 1).bytes() <= room) {
            room -= messages.get(--first).bytes();
        }
        return first;
    }

    /** Adds a message that follows a position, so that it is merged with those from the logs. */
    public void addAhead(QueuedMessage message, Position position, long nowNs) {
        catchUp.onStored(message.envelope(), position.mayLackEarlier(message.envelope()));
        meters.targets(1);
        if (isLossless()) {
            queue.addBeyondLimits(message);
        } else {
            queue.offer(message, Settings.BackpressurePolicy.DROP_OLDEST, 0, null, nowNs);
        }
    }

    /** Whether logs may have messages that the subscription lacks. */
    public boolean isBehind() {
        return catchUp.isBehind();
    }

    /** See {@link CatchUp#isIncomplete}. */
    public boolean isIncomplete() {
        return catchUp.isIncomplete();
    }

    /** A session that may drop messages reads at the pace of its subscriber, for which no publisher waits. */
    boolean mayLack(Optional<String> origin) {
        return catchUp.mayLack(origin) && (isLossless() || catchUp.size() == 0);
    }

    // Live messages and their producers

    boolean offerIfRoom(QueuedMessage message) {
        return queue.offerIfRoom(message);
    }

    /** Queues a message, or applies the backpressure policy. The producer is null if it may not wait. */
    BoundedQueue.Offered offer(
            QueuedMessage message, Settings.Delivery rules, BoundedQueue.WaitingProducer producer, long nowNs) {
        if (producer == null || !journal.isOn()) {
            return queue.offer(message, policy(rules), rules.blockTimeoutMs(), producer, nowNs);
        }
        // A message that waits for room is stored too.
        journal.add(message);
        BoundedQueue.WaitingProducer released = evicted -> {
            journal.remove(message.envelope());
            producer.onReleased(evicted);
        };
        BoundedQueue.Offered offered = queue.offer(message, policy(rules), rules.blockTimeoutMs(), released, nowNs);
        if (offered != BoundedQueue.Offered.BLOCKED) {
            journal.remove(message.envelope());
        }
        return offered;
    }

    private Settings.BackpressurePolicy policy(Settings.Delivery rules) {
        return subscriber.options().backpressure().orElse(rules.backpressurePolicy());
    }

    boolean isFilling() {
        return queue.isFilling();
    }

    boolean isQueueEmpty() {
        return queue.isEmpty();
    }

    ProducerThrottle throttle() {
        return queue.throttle();
    }

    /** Lets the monitor release the producers that wait for this subscription. */
    void watchWith(BackpressureMonitor monitor) {
        monitor.watch(queue);
    }

    public void setWhenFull(Settings.WhenFull changed) {
        whenFull = changed;
    }

    public void setLimits(int messages, long bytes) {
        queue.setLimits(messages, bytes);
        if (!isLossless()) {
            queue.dropExcess();
        }
    }

    /** Sets the messages that are dropped before all others. */
    public void discardFirst(Predicate<QueuedMessage> mayDiscard) {
        queue.discardFirst(mayDiscard);
    }

    // Retained messages

    /** Adds a message that precedes the live ones. */
    public void addToBacklog(Envelope message, Kind kind, long sequence) {
        backlog.add(message, kind, sequence);
    }

    public void addRetained(List<Envelope> messages) {
        backlog.addRetained(messages);
    }

    /**
     * Adds the retained messages of further filters, and drops those that would make the backlog exceed the limit.
     *
     * @param request their {@link QueuedMessage#sequence}
     */
    public void addRetained(List<Envelope> messages, int limit, int request) {
        int fitting = Math.min(messages.size(), Math.max(0, limit - backlog.size()));
        backlog.addRetained(messages.subList(0, fitting), request);
        messages.subList(fitting, messages.size()).forEach(this::dropRetained);
    }

    /** Adds a retained message that another node has sent late; false if it is outdated or the backlog is full. */
    boolean addFetched(Envelope message, Kind kind, int limit) {
        if (!catchUp.admitsRetained(message, kind)) {
            return false;
        }
        if (backlog.size() >= limit) {
            dropRetained(message);
            return false;
        }
        backlog.add(message, kind);
        return true;
    }

    private void dropRetained(Envelope message) {
        meters.targets(1);
        meters.dropped(Meters.Dropped.QUEUE_FULL, message.topic(), 1);
    }

    // The position, and recovery from the origin logs

    /** The router has added the subscription at this position. */
    void begin(Position start) {
        catchUp.begin(start);
        journal.onMoved();
    }

    /** Sets the position from which a subscription is resumed, unless it is a member of a group. */
    void moveTo(Position position) {
        if (catchUp.hasPosition()) {
            catchUp.moveTo(position, true);
        }
    }

    /** The position after what was written; empty for a member of a group, and before {@link #begin}. */
    public Optional<Position> position() {
        return catchUp.hasPosition() ? Optional.of(catchUp.position()) : Optional.empty();
    }

    /** The position from which all messages of an acknowledged subscription come again that it has taken and not finished. */
    public Position beforeUnprocessed(Position taken) {
        return acknowledged.before(taken).before(backlog.lowestNumbers());
    }

    /** A number that changes whenever the position after the acknowledged messages does. */
    public long progress() {
        return acknowledged.acknowledged() + queue.dropped() + catchUp.floor();
    }

    /** Removes the number of lost messages that the subscriber has not been told. */
    public long takeLosses() {
        return queue.takeLosses();
    }

    /** Ends the outstanding deliveries for a new process, which gets their messages in order. */
    public void redeliverInOrder(long nowNs) {
        acknowledged.failOutstanding(nowNs);
        acknowledged.inFlight.sortDue(nowNs);
    }

    /** Whether the application has deliveries that it has not acknowledged. */
    public boolean hasDelivered() {
        return acknowledged.inFlight.hasDelivered();
    }

    void onFiltersChanged() {
        catchUp.setOptions(subscriber.options());
    }

    /** Returns whether the subscription has something to do. */
    public boolean onInterrupted(Interrupted event, long nowNs) {
        return catchUp.onInterrupted(event, nowNs);
    }

    public void onFloor(Position floor) {
        catchUp.onFloor(floor);
    }

    void addGap(Loss loss) {
        catchUp.addGap(loss);
    }

    /** Whether live messages wait until missed ones have been read. */
    public boolean isCatchingUp() {
        return catchUp.holdsLive();
    }

    /** Notes that a dropped message is to be read from its log; false if that is not possible. */
    boolean readsAgain(QueuedMessage message) {
        return catchUp.recovers(message);
    }

    void advance(long nowNs) {
        catchUp.advance(nowNs, isLossless());
        if (pager != null) {
            pager.prepare();
        }
    }

    /** Takes the gaps for the first event of a resumed stream; empty while that has to wait for the origins. */
    Optional<List<Notice.Gap>> takeInitialGaps(SubscriberSink sink) {
        // What a session has brought along may have no other copy.
        boolean startsEarly = !sink.announcesGaps()
                && (!backlog.isEmpty() || inFlight() > 0 || !journal.pages().isEmpty());
        return startsEarly || catchUp.canStart() ? Optional.of(catchUp.takeGaps()) : Optional.empty();
    }

    public void stopCatchingUp() {
        catchUp.stop();
    }

    // Resuming

    /** Continues a subscription that has kept its messages; returns the number of those that its queue has lost. */
    long continueKept(long nowNs) {
        long lost = queue.takeLosses();
        catchUp.surveyIfDue(nowNs);
        return lost;
    }

    void replayFrom(ResumeReplay replay, Position position, ResumePoint point, long nowNs) {
        catchUp.resume(replay, position, point, nowNs);
    }

    // Acknowledgements

    /** Applies the report of the application about deliveries; refuses it if the subscription has no acknowledgements. */
    Acknowledgement.Outcome acknowledge(Acknowledgement report, long nowNs) {
        if (acknowledged == null) {
            throw new SessionException(
                    SessionException.Reason.FAILED_PRECONDITION,
                    "the subscription does not acknowledge messages; subscribe with ack_mode ACK_EXPLICIT");
        }
        return acknowledged.apply(report, nowNs);
    }

    /** Sets the concurrency of a new stream. */
    public void setConcurrency(int concurrency) {
        acknowledged.setConcurrency(concurrency);
    }

    public void continueIdsAfter(long deliveryId) {
        acknowledged.continueIdsAfter(deliveryId);
    }

    /** Adds a job for a worker of a group. */
    void addJob(Jobs.Lease lease, long nowNs) {
        ((GroupWorker) acknowledged).addJob(lease, nowNs);
    }

    /** See {@link GroupWorker#stop}. */
    void stopJob(long lease) {
        ((GroupWorker) acknowledged).stop(lease);
    }

    /** See {@link GroupWorker#leaveRunningJobs}. */
    public void leaveRunningJobs(long nowNs) {
        if (acknowledged instanceof GroupWorker worker) {
            worker.leaveRunningJobs(nowNs);
        }
    }

    /** Ends a delivery as processed and returns its message; null if it is not outstanding. */
    public QueuedMessage complete(long deliveryId) {
        return acknowledged.complete(deliveryId);
    }

    /** See {@link DurableSubscription#adopt}. */
    public long adopt(QueuedMessage message, long nowNs) {
        return ((DurableSubscription) acknowledged).adopt(message, nowNs);
    }

    /** See {@link DurableSubscription#releaseAll}. */
    public void releaseAll(long nowNs) {
        ((DurableSubscription) acknowledged).releaseAll(nowNs);
    }

    // Messages that leave without being written

    /** Drops expired messages. Deliveries time out only while the subscription has a sink. */
    void tick(boolean hasSink, long nowNs) {
        queue.removeExpired(nowNs);
        if (pager != null) {
            pager.tick(nowNs);
        }
        if (acknowledged != null) {
            acknowledged.removeExpired(nowNs);
            if (hasSink) {
                acknowledged.tick(nowNs);
            }
        }
    }

    /**
     * The stream has ended or was replaced. The queue waits for the next stream, except that of a group member.
     *
     * @return messages for other members of the group
     */
    List<Redelivery> restart(Meters.Dropped outcome, long nowNs) {
        List<Redelivery> unacknowledged = acknowledged == null ? List.of() : acknowledged.restart(nowNs);
        if (keepsMessages()) {
            return unacknowledged;
        }
        catchUp.reset(Meters.Dropped.SUPERSEDED);
        backlog.drop(outcome);
        List<Redelivery> shared = new ArrayList<>();
        if (subscriber.options().isShared()) {
            queue.drain().forEach(message -> shared.add(message.redelivery()));
        } else {
            queue.releaseWaiting();
        }
        shared.addAll(unacknowledged);
        return shared;
    }

    /**
     * Removes the messages of an acknowledged subscription in the order of their delivery, the live ones only if asked to. They count as superseded
     * once the mailbox is closed.
     *
     * @param isRepeated whether a queued message is one that the subscription has had on another node
     */
    public List<QueuedMessage> takeAll(boolean withLive, Predicate<QueuedMessage> isRepeated, long nowNs) {
        List<QueuedMessage> messages = new ArrayList<>(acknowledged.drain());
        int countedAtClose = 0;
        backlog.next(Integer.MAX_VALUE, nowNs).stream()
                .filter(QueuedMessage.class::isInstance)
                .forEach(event -> messages.add((QueuedMessage) event));
        // During a catch-up, the position lies before the queue, and the next node reads its messages from the logs.
        if (withLive && !catchUp.holdsLive()) {
            queue.discardTo(0);
            queue.pollTo(messages, Integer.MAX_VALUE, nowNs);
        } else if (journal.isOn() || catchUp.hasBroughtStored()) {
            // Their logs may have ended with a restart.
            messages.addAll(catchUp.waiting());
            countedAtClose = catchUp.size();
            for (QueuedMessage message : queue.drain()) {
                if (!isRepeated.test(message) || !catchUp.supersede(message)) {
                    messages.add(message);
                }
            }
        }
        meters.dropped(Meters.Dropped.SUPERSEDED, messages.size() - countedAtClose);
        return messages;
    }

    /**
     * Drops all messages, and releases their memory.
     *
     * @return messages for other members of the group
     */
    List<Redelivery> close(Meters.Dropped reason) {
        if (pager != null) {
            pager.close(reason);
        }
        backlog.drop(reason);
        catchUp.reset(reason);
        List<Redelivery> shared = new ArrayList<>();
        List<QueuedMessage> left = new ArrayList<>();
        if (acknowledged != null) {
            shared.addAll(keepsMessages() ? List.of() : acknowledged.restart(System.nanoTime()));
            left.addAll(acknowledged.drain());
        }
        left.addAll(queue.drain());
        for (QueuedMessage message : left) {
            if (message.redelivery() != null) {
                shared.add(message.redelivery());
            } else {
                meters.dropped(reason, message.topic(), 1);
                onLost(message);
            }
        }
        memory.close();
        return shared;
    }

    /** Reports that a message is not delivered, if the router expects its outcome. */
    void onLost(QueuedMessage message) {
        if (message.receipt() != 0) {
            outlet.settled(message, false);
        }
    }

    // Memory

    /** Charges what is held at present. */
    void charge() {
        memory.charge(catchUp.anticipatedBytes());
    }

    /** The memory of the messages if no other subscription had them. */
    public long heldBytes() {
        return memory.weight();
    }

    long catchUpBytes() {
        return catchUp.bytes();
    }

    /** Notes the present value of a number that changes whenever the subscriber takes messages. */
    void watch(long progress, long nowNs) {
        memory.watch(progress, nowNs);
    }

    boolean isStalled(long nowNs) {
        return memory.isStalled(nowNs);
    }

    /** Drops the messages that {@link #discardFirst} has named; returns their number. */
    int discard() {
        return queue.discardTo(0);
    }

    /** Drops messages until at most this much is held, as far as that is possible; returns their number. */
    int shedTo(long bytes, boolean isStalled, Settings.Delivery rules) {
        return memory.shedTo(bytes, policy(rules), isStalled);
    }

    /** The number of messages that wait for the sink. */
    public int queued() {
        return Math.clamp(
                journal.pages().messages() + queue.size() + backlog.size() + catchUp.size(), 0, Integer.MAX_VALUE / 2);
    }

    /** The number of messages that were delivered and are not acknowledged; 0 where the application does not acknowledge. */
    public int inFlight() {
        return acknowledged == null ? 0 : acknowledged.inFlight();
    }

    /** When the oldest message was published that an acknowledged subscription has not processed; the largest number for none. */
    public long oldestTimestampMs() {
        return Stream.concat(acknowledged.inFlight.heads(), Stream.ofNullable(queue.oldest()))
                .filter(message -> message.kind() != Kind.RETAINED)
                .mapToLong(message -> message.envelope().timestampMs())
                .reduce(
                        journal.pages().isEmpty()
                                ? Long.MAX_VALUE
                                : journal.pages().next().getOldestMs(),
                        Math::min);
    }

    /** The full share of the queue; 0 while further messages wait on the disk, so that none is dropped. */
    double fill() {
        return backlog.size() > 0 ? 0 : queue.fill();
    }

    Counts counts() {
        return new Counts(
                queue.limit(),
                queue.bytes(),
                queue.effectiveByteLimit(),
                queue.dropped(),
                queue.expired(),
                acknowledged == null ? 0 : acknowledged.redelivered());
    }

    /** See {@link CatchUp#start}. */
    public long start() {
        return catchUp.start();
    }

    /** See {@link CatchUp#isQueued}. */
    public boolean isQueued(Envelope message) {
        return catchUp.isQueued(message);
    }
}
