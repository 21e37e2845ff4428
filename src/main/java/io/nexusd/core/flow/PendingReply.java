package io.nexusd.core.flow;

import io.nexusd.bus.Routing.OverflowCount;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.function.Function;

/**
 * The reply to a list of messages that are put into queues. It is sent when every message has been offered and nothing delays it any more:
 * no message waits for room, and no queue throttles its producers. Collects the effects of full queues. Not thread-safe.
 *
 * @param <R> the type of the reply
 */
public final class PendingReply<R> {
    private final Promise<R> reply = Promise.promise();
    private final OverflowReport overflows = new OverflowReport();
    private final Function<List<OverflowCount>, R> toReply;
    /** The first is for the offers themselves. */
    private int delays = 1;

    /** Creates the reply from the effects of full queues. */
    public PendingReply(Function<List<OverflowCount>, R> toReply) {
        this.toReply = toReply;
    }

    /** A receiver of the message with this index dropped it, or an older one in its favor. */
    public void dropped(int index) {
        overflows.dropped(index);
    }

    /** The message with this index waits for room at a receiver. {@link #released} follows exactly once. */
    public void blocked(int index) {
        overflows.blocked(index);
        delay();
    }

    /** The message with this index waits no longer at a receiver. */
    public void released(int index, boolean evicted) {
        if (evicted) {
            dropped(index);
        }
        proceed();
    }

    /** A receiver of the messages from {@code from} to before {@code to} has no stream; it gets them when it resumes. */
    public void detached(int from, int to) {
        overflows.waiting(from, to);
    }

    /** Delays the reply until {@link #proceed} is called once more. */
    public void delay() {
        delays++;
    }

    /** Ends one delay. */
    public void proceed() {
        delays--;
        if (delays == 0) {
            reply.complete(toReply.apply(overflows.list()));
        }
    }

    /** Every message has been offered: returns the reply, which is complete unless something delays it. */
    public Future<R> offered() {
        proceed();
        return reply.future();
    }
}
