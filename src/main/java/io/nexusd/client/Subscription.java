package io.nexusd.client;

import java.util.List;
import java.util.concurrent.CompletionStage;

/** A subscription of a client. It is resumed after each interruption until it is closed. */
public interface Subscription extends AutoCloseable {
    /** The id at the daemon, which stays the same when the subscription is resumed. */
    String id();

    List<String> filters();

    /** The number of other nodes that knew the subscription when it began, and of all; only with {@link Subscribe#awaitInterest}. */
    Informed informed();

    /**
     * Ends the subscription, without waiting. No further handler starts. Running ones finish and acknowledge their messages within
     * {@link ClientBuilder#closeTimeout}; all other messages are delivered to other members of its group. Without acknowledgements, those that were
     * received are discarded, and their number is logged.
     */
    @Override
    void close();

    /**
     * Ends the subscription as {@link #close}. Completes when its handlers have finished and the daemon has removed it, or cannot be reached.
     * For one of these handlers, which cannot wait for itself, it completes at once.
     */
    CompletionStage<Void> closeAsync();

    /**
     * As {@link #closeAsync}, but a subscription without acknowledgements first handles the messages that were received or wait in the daemon,
     * within {@link ClientBuilder#closeTimeout}. No new ones come.
     */
    default CompletionStage<Void> drainAsync() {
        return closeAsync();
    }

    /**
     * The nodes that know a subscription.
     *
     * @param members the number of other nodes
     * @param informed those that have confirmed that they know it
     */
    record Informed(int members, int informed) {
        public boolean isComplete() {
            return informed == members;
        }
    }
}
