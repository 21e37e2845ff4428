package io.nexusd.mesh.dialer;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Links;
import io.nexusd.bus.Links.HeartbeatReceived;
import io.nexusd.bus.Notes;
import io.nexusd.core.flow.BackpressureMonitor;
import io.nexusd.core.flow.BoundedQueue;
import io.nexusd.core.flow.ProducerThrottle;
import io.nexusd.core.memory.Account;
import io.nexusd.core.memory.Holder;
import io.nexusd.model.Bytes;
import io.nexusd.model.NodeId;
import io.nexusd.model.Settings;
import io.nexusd.model.Settings.BackpressurePolicy;
import io.nexusd.proto.mesh.EnvelopeReceipt;
import io.nexusd.telemetry.Meters;
import io.nexusd.telemetry.Meters.Dropped;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The queue of one member, and the link to it while there is one. In: messages, links. Out: batches, and every message counted as
 * forwarded or dropped, exactly once. Lives on dialer's event loop.
 */
final class PeerChannel implements Link.Listener, BackpressureMonitor.Receiver {
    private static final Logger LOG = LoggerFactory.getLogger(PeerChannel.class);

    private static final long HEARD_INTERVAL_NS = 500_000_000L;
    /** Under overload messages are dropped by the thousand, so one line covers this time. */
    private static final long OVERFLOW_LOG_INTERVAL_NS = 10_000_000_000L;

    /** Notified when the link breaks. */
    @FunctionalInterface
    interface BrokenLinkHandler {
        void onBroken(LinkEnd end);
    }

    /** Opens links when something waits for them. */
    interface Demand {
        /** That of a mesh in which every link lasts. */
        Demand NONE = new Demand() {};

        default void want(NodeId id) {}

        /** Whether a missing link to a member is no sign of a failure. */
        default boolean opensOnDemand(NodeId id) {
            return false;
        }
    }

    private final NodeId id;
    private final Demand demand;
    private final QueueBudget budget;
    private final Account frames;
    private final Bus bus;
    private final Meters meters;
    private final Outbox outbox;
    private final BrokenLinkHandler onBroken;
    private final Settlements settlements;
    /** By sequence number, the receipts for messages that are acknowledged next. */
    private final Map<Long, EnvelopeReceipt> receipts = new HashMap<>();

    private final ProducerThrottle throttle;
    private String name;
    private Link link;
    private boolean takesNotes;
    private long chargedBytes;
    private int chargedMessages;
    private long chargedNoteBytes;
    private long overflowed;
    private long overflowLoggedNs = System.nanoTime() - OVERFLOW_LOG_INTERVAL_NS;
    private long heardPublishedNs = System.nanoTime();

    PeerChannel(
            NodeId id,
            String name,
            Bus bus,
            Meters meters,
            Settlements settlements,
            Outbox outbox,
            QueueBudget budget,
            Demand demand,
            BrokenLinkHandler onBroken) {
        this.budget = budget;
        frames = bus.memory().open(Holder.LINKS);
        this.demand = demand;
        this.settlements = settlements;
        outbox.queue().recoverWith((lost, loss) -> {
            Dropped reason = loss == BoundedQueue.Loss.EXPIRED ? Dropped.EXPIRED : Dropped.LINK_OVERFLOW;
            meters.dropped(reason, lost.envelope.topic(), 1);
            settlements.dropped(id, lost);
            if (takesNotes && loss == BoundedQueue.Loss.DROPPED) {
                outbox.notes().addHole();
            }
            return false;
        });
        this.id = id;
        this.name = name;
        this.bus = bus;
        this.meters = meters;
        this.outbox = outbox;
        this.onBroken = onBroken;
        throttle = new ProducerThrottle(outbox.queue());
    }

    /** Sends over this link from now on, beginning with what the peer has not received. */
    void attach(Link newLink) {
        link = newLink;
        name = newLink.peer().name().isEmpty() ? id.value() : newLink.peer().name();
        meters.forwarded(name, 0);
        countSettled(outbox.relink(newLink.lastReceivedSequence()));
        settlements.confirmed(id, outbox.takeConfirmed(), Map.of());
        newLink.listen(this);
        pump();
    }

    /** Changes the limits of the queue. Messages that are above them now may still be sent. */
    void setLimits(Settings.Mesh mesh) {
        outbox.queue().setLimits(mesh.outboundQueueLimit(), budget.queueLimitBytes());
    }

    /** Charges the queue to the budget, and takes from it the limit for the next messages. */
    void balance() {
        BoundedQueue<?> queue = outbox.queue();
        long bytes = queue.bytes();
        budget.charge(bytes - chargedBytes, queue.size() - chargedMessages);
        chargeNotes(outbox.notes().bytes());
        frames.set(link == null ? 0 : link.unwrittenBytes());
        chargedMessages = queue.size();
        chargedBytes = bytes;
        queue.setLimits(queue.limit(), budget.nextLimitBytes(queue.byteLimit(), queue.bytes()));
    }

    private void chargeNotes(long bytes) {
        if (bytes != chargedNoteBytes) {
            budget.chargeNotes(bytes - chargedNoteBytes);
            chargedNoteBytes = bytes;
        }
    }

    /** Whether no message or note waits or is unacknowledged. */
    boolean isQuiet() {
        return waiting() == 0 && outbox.notes().isEmpty();
    }

    private boolean expectsProgress() {
        return link != null || demand.opensOnDemand(id);
    }

    /** Whether there is room for a message, so that its producer need not wait. */
    boolean accepts(Outbox.Entry entry) {
        return outbox.queue().accepts(entry);
    }

    /**
     * Queues a message for the peer; {@link #pump()} sends it. When there is no room, it waits with its producer while producers wait for
     * the link; otherwise the policy applies.
     */
    BoundedQueue.Offered offer(
            Outbox.Entry entry, BackpressurePolicy policy, long waitUntilNs, BoundedQueue.WaitingProducer producer) {
        boolean mayWait = producer != null && expectsProgress();
        BackpressurePolicy applied = mayWait ? throttle.policyOfWaiting(policy, System.nanoTime()) : policy;
        BoundedQueue.Offered offered = outbox.queue().offer(entry, applied, waitUntilNs, producer);
        if (offered == BoundedQueue.Offered.DROPPED) {
            logLosses();
        }
        return offered;
    }

    /** Sends a note, as soon as there is a link. */
    void send(Bytes note, NoteQueue.Priority priority) {
        takesNotes = true;
        if (!outbox.notes().add(note, priority)) {
            LOG.warn("queue of notes is full, the peer gets the whole state again peer={} name={}", id, name);
            bus.publish(Notes.RESET, id);
        }
        pump();
    }

    /** Whether producers should wait, because the link is behind but makes progress. They may, however long that lasts. */
    boolean shouldThrottle(long nowNs) {
        return expectsProgress() && throttle.shouldThrottle(ProducerThrottle.OtherReceivers.NONE, nowNs);
    }

    /** Runs the action when the queue is no longer filling up, or the link makes no progress, at this time at the latest. */
    void hold(Runnable action, long untilNs, long nowNs) {
        throttle.hold(action, untilNs, nowNs);
    }

    @Override
    public boolean releaseProducers(long nowNs) {
        boolean throttled = throttle.update(nowNs);
        boolean waiting = outbox.queue().admitOverdue(nowNs);
        logLosses();
        return throttled || waiting;
    }

    /** Drops what has expired. */
    void reap(long nowNs) {
        outbox.queue().removeExpired(nowNs);
        balance();
        logLosses();
    }

    /** Sends queued messages while the link accepts them. */
    void pump() {
        balance();
        if (link == null) {
            if (!isQuiet()) {
                demand.want(id);
            }
            return;
        }
        long nowNs = System.nanoTime();
        // A write may find the link broken; when it returns, there is none.
        while (link != null && link.writable()) {
            NoteQueue.Numbered note = outbox.nextNote(nowNs);
            if (note != null) {
                link.send(note);
                continue;
            }
            Outbox.Batch batch = outbox.isWindowFull(budget.windowBytes()) ? null : outbox.nextBatch(nowNs);
            if (batch == null) {
                break;
            }
            link.send(batch);
        }
        logLosses();
    }

    /** The number of messages that wait or are not acknowledged. */
    int waiting() {
        return outbox.queue().size();
    }

    double fill() {
        return outbox.queue().fill();
    }

    long nextSequence() {
        return outbox.nextSequence();
    }

    /** Closes the link and returns the messages that were not acknowledged, in order; the caller accounts for them. */
    List<Outbox.Entry> close() {
        logLosses();
        List<Outbox.Entry> left = outbox.takeAll();
        budget.charge(-chargedBytes, -chargedMessages);
        chargeNotes(0);
        frames.set(0);
        chargedMessages = 0;
        chargedBytes = 0;
        throttle.release();
        detach();
        return left;
    }

    /** Closes the link, if any. The messages stay in the queue. */
    void detach() {
        if (link != null) {
            Link old = link;
            link = null;
            old.close();
        }
    }

    String name() {
        return name;
    }

    @Override
    public void onReceipts(List<EnvelopeReceipt> stated) {
        stated.forEach(receipt -> receipts.put(receipt.getSequence(), receipt));
    }

    @Override
    public void onAcknowledged(long throughSequence) {
        countSettled(outbox.acknowledge(throughSequence));
        settlements.confirmed(id, outbox.takeConfirmed(), receipts);
        receipts.clear();
        long nowNs = System.nanoTime();
        if (nowNs - heardPublishedNs >= HEARD_INTERVAL_NS) {
            heardPublishedNs = nowNs;
            bus.publish(Links.PEER_ACTIVE, new Links.PeerActive(id, 0));
        }
        balance();
        outbox.queue().admit(nowNs);
        pump();
        throttle.update(nowNs);
    }

    @Override
    public void onNotesAcknowledged(long throughSequence) {
        outbox.notes().acknowledge(throughSequence);
        if (outbox.notes().hasUnsent()) {
            pump();
        }
    }

    @Override
    public void onWritable() {
        pump();
    }

    @Override
    public void onHeartbeat(HeartbeatReceived heartbeat) {
        bus.publish(Links.HEARTBEAT_RECEIVED, heartbeat);
    }

    @Override
    public void onBroken(LinkEnd end) {
        link = null;
        throttle.giveUp();
        logLosses();
        onBroken.onBroken(end);
    }

    private void countSettled(int messages) {
        if (messages > 0) {
            meters.forwarded(name, messages);
        }
    }

    private void logLosses() {
        if (!outbox.queue().hasLosses()) {
            return;
        }
        BoundedQueue.Losses losses = outbox.queue().takeLosses();
        overflowed += losses.dropped();
        long nowNs = System.nanoTime();
        if (losses.dropped() > 0 && nowNs - overflowLoggedNs >= OVERFLOW_LOG_INTERVAL_NS) {
            LOG.warn(
                    "outbound queue is full, messages for the peer are dropped peer={} name={} dropped={} waiting={}"
                            + " waiting_bytes={}; see mesh.outbound-queue-limit, mesh.outbound-queue-bytes and"
                            + " mesh.outbound-total-bytes",
                    id,
                    name,
                    overflowed,
                    outbox.queue().size(),
                    outbox.queue().bytes());
            overflowLoggedNs = nowNs;
            overflowed = 0;
        }
    }
}
