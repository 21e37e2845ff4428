package io.nexusd.core.session.queue;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Jobs;
import io.nexusd.bus.Recovery;
import io.nexusd.bus.Routing;
import io.nexusd.bus.Routing.Redelivery;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.Subscriber;
import io.nexusd.model.JobOutcome.Result;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/** The destinations of messages that leave a session other than over its stream, and the source of missed ones. Shared by all sessions. */
public class SessionOutlet {

    private static final long DEAD_LETTER_RETRY_MS = 1000;
    private static final int MIN_PAGE_BYTES = 1024;
    private static final int MAX_PAGE_BYTES = 256 * 1024;
    private static final int BYTES_OF_ALL_PAGES = 8 * 1024 * 1024;

    private final Bus bus;
    private final QueueMemory memory;
    private final UnsentWrites writes;
    private final IntSupplier sessions;
    private final LeaseReports leases;
    private final Settlements settlements;
    private final DeadLetters deadLetters;

    public SessionOutlet(
            Bus bus,
            IntSupplier sessions,
            LeaseReports leases,
            Settlements settlements,
            DeadLetters deadLetters,
            QueueMemory memory,
            UnsentWrites writes) {
        this.bus = bus;
        this.memory = memory;
        this.writes = writes;
        this.sessions = sessions;
        this.leases = leases;
        this.settlements = settlements;
        this.deadLetters = deadLetters;
    }

    public final QueueMemory memory() {
        return memory;
    }

    public final UnsentWrites writes() {
        return writes;
    }

    /** Other members of a group get these messages. */
    public void reassign(List<Redelivery> messages) {
        if (!messages.isEmpty()) {
            bus.publish(Routing.REDELIVER, new Routing.Redeliver(messages));
        }
    }

    /** Reports the outcome of a message with a receipt for one subscription. */
    public void settled(QueuedMessage message, boolean isDelivered) {
        settlements.add(message.receipt(), 1, isDelivered);
    }

    /** The session has delivered the message as often as its subscription allows. Counts the outcome of the message. */
    public void giveUp(Subscriber subscriber, QueuedMessage message, DeliveryFailure failure) {
        // The lease outlasts the publish, so that a kill in between loses neither the job nor its dead letter.
        deadLetters.giveUp(subscriber, message, failure, message.lease() != 0).onSuccess(result -> {
            if (message.lease() != 0) {
                leaseEnded(message, result, result == Result.RETURNED ? DEAD_LETTER_RETRY_MS : 0, failure.error());
            }
        });
    }

    /** Publishes the dead letter of a message that its session still keeps. The result is whether the letter has a receiver. */
    public Future<Boolean> publishDeadLetter(Subscriber subscriber, QueuedMessage message, DeliveryFailure failure) {
        return deadLetters.giveUp(subscriber, message, failure, true).map(result -> result == Result.GIVEN_UP);
    }

    public final void leaseEnded(QueuedMessage job, Result result, long delayMs) {
        leaseEnded(job, result, delayMs, "");
    }

    public final void leaseEnded(QueuedMessage job, Result result, long delayMs, String error) {
        leaseEnded(new Jobs.LeaseEnd(job.lease(), result, job.deliveries(), delayMs, error));
    }

    public void leaseEnded(Jobs.LeaseEnd end) {
        leases.onEnded(end);
    }

    public void claim(Jobs.Claimed claimed) {
        leases.onClaimed(claimed);
    }

    /** Sets the number of jobs that a worker may hold. */
    public void credit(long handle, int jobs) {
        leases.onCredit(handle, jobs);
    }

    /** Reports how many handlers of a worker ignore their time limit. */
    public void overdueHandlers(long handle, int handlers) {
        leases.onOverdue(handle, handlers);
    }

    /** Requests the origins that may have messages after a position. */
    public void survey(Recovery.Survey survey, Consumer<Recovery.Surveyed> reply) {
        bus.request(Recovery.SURVEY, survey)
                .otherwise(new Recovery.Surveyed(List.of(), false, false, false, List.of()))
                .onSuccess(reply::accept);
    }

    /** Reads a page of an origin log. */
    public void read(Recovery.Read read, Consumer<Recovery.Found> reply) {
        bus.request(Recovery.READ, read)
                .otherwise(Recovery.Found.nothing(Recovery.Progress.AWAY, 0))
                .onSuccess(reply::accept);
    }

    /** The size of a page for a session that reads this many logs, so that all sessions can do so at once. */
    public int pageBytes(int logs) {
        return Math.max(
                MIN_PAGE_BYTES, Math.min(MAX_PAGE_BYTES, BYTES_OF_ALL_PAGES / Math.max(1, sessions.getAsInt()) / logs));
    }

    /** The monotonic clock, for what a reply causes. */
    public long nowNs() {
        return System.nanoTime();
    }
}
