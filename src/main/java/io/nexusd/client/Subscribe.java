package io.nexusd.client;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The options of a subscription. Immutable: each method that changes something returns other options. */
public final class Subscribe {
    /** The treatment of messages for a subscription whose queue in the daemon is full. */
    public enum WhenBehind {
        /** The policy of the daemon applies. */
        DEFAULT,
        DROP_OLDEST,
        DROP_NEWEST,
        /** Publishers wait, for a limited time. */
        BLOCK
    }

    /** The ways to acknowledge messages. */
    enum Acknowledgement {
        NONE,
        /** As AUTOMATIC, for a name without rules: there is no lease and no time limit, and many messages come ahead. */
        PROGRESS,
        AUTOMATIC,
        MANUAL
    }

    /** The default of the daemon. */
    static final long DEFAULT_ACK_TIMEOUT = -1;

    private static final int DEFAULT_AWAIT_INTEREST_MS = 1000;
    private static final int MAX_CONCURRENCY = 10_000;

    private final List<String> filters;
    private String group = "";
    private boolean retained;
    private int queueLimit;
    private WhenBehind whenBehind = WhenBehind.DEFAULT;
    private int awaitInterestMs = DEFAULT_AWAIT_INTEREST_MS;
    private Acknowledgement acknowledgement = Acknowledgement.NONE;
    private int maxInFlight;
    private int concurrency;
    private long ackTimeoutMs = DEFAULT_ACK_TIMEOUT;
    private long autoExtendMs;
    private long timeLimitMs;
    private boolean sendsErrors = true;
    private int maxDeliveries;
    private String deadLetterTopic = "";
    private Consumer<SubscriptionEvent> events;
    private String durableId = "";

    private Subscribe(List<String> filters) {
        this.filters = filters;
    }

    /**
     * Selects topics.
     *
     * @param filters topics, in which {@code +} stands for one level and a final {@code #} for the rest
     */
    public static Subscribe to(String... filters) {
        return new Subscribe(List.of(filters));
    }

    /** Shares the messages with all subscriptions of the same group and filters: each message goes to one of them. */
    public Subscribe group(String name) {
        Subscribe changed = copy();
        changed.group = name;
        return changed;
    }

    /** Also delivers the retained messages of the topics, first. */
    public Subscribe withRetained() {
        Subscribe changed = copy();
        changed.retained = true;
        return changed;
    }

    /** Limits the messages that wait in the daemon for this subscription, and sets their treatment when there are more. */
    public Subscribe queue(int messages, WhenBehind policy) {
        Subscribe changed = copy();
        changed.queueLimit = messages;
        changed.whenBehind = policy;
        return changed;
    }

    /**
     * Lets the call that subscribes wait until all nodes know the subscription. No message that is published later is missed.
     *
     * @param limit the longest wait; by default a second
     */
    public Subscribe awaitInterest(Duration limit) {
        Subscribe changed = copy();
        changed.awaitInterestMs = (int) Math.max(1, Math.min(Integer.MAX_VALUE, limit.toMillis()));
        return changed;
    }

    /** Acknowledges each message when the handler returns. If it throws an exception, the message is delivered again after a growing delay. */
    public Subscribe acknowledged() {
        Subscribe changed = copy();
        changed.acknowledgement = Acknowledgement.AUTOMATIC;
        return changed;
    }

    /** Leaves it to the application to call {@link ReceivedMessage#acknowledge} or {@link ReceivedMessage#reject}, on any thread. */
    public Subscribe manual() {
        Subscribe changed = copy();
        changed.acknowledgement = Acknowledgement.MANUAL;
        return changed;
    }

    /**
     * Runs the handler for several messages at a time; by default for one, which keeps their order. With {@link #manual}, and for an acknowledged
     * {@code Flow.Subscriber}, it limits the messages that are neither acknowledged nor rejected, including those whose time has passed.
     *
     * @param messages 1 to 10000
     * @return the changed options
     */
    public Subscribe concurrency(int messages) {
        if (messages < 1 || messages > MAX_CONCURRENCY) {
            throw new IllegalArgumentException(
                    "the concurrency is " + messages + "; it must be 1 to " + MAX_CONCURRENCY);
        }
        Subscribe changed = copy();
        changed.concurrency = messages;
        return changed;
    }

    /**
     * Sets the limits of an acknowledged subscription.
     *
     * @param maxInFlight the largest number of unacknowledged messages, 1 to 10000
     * @param timeout the lease, which the client renews while the handler runs, and the default of {@link #timeLimit}; zero for none
     */
    public Subscribe inFlight(int maxInFlight, Duration timeout) {
        Subscribe changed = copy();
        changed.maxInFlight = maxInFlight;
        changed.ackTimeoutMs = timeout.toMillis();
        return changed;
    }

    /**
     * Sets the time after which a handler is interrupted and its attempt fails. By default it is an hour, after which the job is kept as
     * failed. With {@link #manual}, the client renews the lease for this time also after the handler has returned.
     *
     * @param limit zero for none
     */
    public Subscribe timeLimit(Duration limit) {
        if (limit.isNegative()) {
            throw new IllegalArgumentException("the time limit " + limit + " is negative; use zero for none");
        }
        Subscribe changed = copy();
        changed.timeLimitMs = limit.isZero()
                ? TimeLimits.NEVER_MS
                : TimeLimits.orNever(Math.max(1, TimeUnit.MILLISECONDS.convert(limit)));
        return changed;
    }

    /**
     * Makes the {@link #timeLimit} at least a time and one lease.
     *
     * @param total the time from the start of the handler
     */
    public Subscribe autoExtend(Duration total) {
        if (total.isNegative()) {
            throw new IllegalArgumentException("the time " + total + " is negative; use zero for no extension");
        }
        Subscribe changed = copy();
        changed.autoExtendMs = TimeUnit.MILLISECONDS.convert(total);
        return changed;
    }

    /**
     * Gives up a message of an acknowledged subscription after a number of deliveries.
     *
     * @param deliveries 0 for no limit
     * @param deadLetterTopic the topic on which it is published then; empty for none
     */
    public Subscribe giveUpAfter(int deliveries, String deadLetterTopic) {
        Subscribe changed = copy();
        changed.maxDeliveries = deliveries;
        changed.deadLetterTopic = deadLetterTopic;
        return changed;
    }

    /**
     * Gives the subscription a name. A later process with this name, on any node, gets the messages after the last one that this one has
     * processed: whose handler has returned, or with acknowledgements that was acknowledged. After a kill some may come again. The mesh keeps the
     * messages for {@code history.durable-subscription-ttl-ms} without a connection. A name that it does not know begins with a
     * {@link SubscriptionEvent.Gap} of unknown size. The newer of two subscriptions with one name wins, and the older one gets
     * {@link SubscriptionEvent.Ended}. In a {@link #group} it is only an id that one node knows.
     *
     * @param id the name: 1 to 1024 characters, distinct among the running processes of the principal
     */
    public Subscribe durable(String id) {
        Subscribe changed = copy();
        changed.durableId = id;
        return changed;
    }

    /** Sets whether the exception of a handler is sent with its rejection, as by default. Operators and readers of dead letters see it. */
    public Subscribe sendErrors(boolean sends) {
        Subscribe changed = copy();
        changed.sendsErrors = sends;
        return changed;
    }

    /** Sets the receiver of events. Without one, gaps and dropped messages are logged. */
    public Subscribe onEvent(Consumer<SubscriptionEvent> receiver) {
        Subscribe changed = copy();
        changed.events = receiver;
        return changed;
    }

    private Subscribe copy() {
        Subscribe copy = new Subscribe(filters);
        copy.group = group;
        copy.concurrency = concurrency;
        copy.retained = retained;
        copy.queueLimit = queueLimit;
        copy.whenBehind = whenBehind;
        copy.awaitInterestMs = awaitInterestMs;
        copy.acknowledgement = acknowledgement;
        copy.maxInFlight = maxInFlight;
        copy.ackTimeoutMs = ackTimeoutMs;
        copy.autoExtendMs = autoExtendMs;
        copy.timeLimitMs = timeLimitMs;
        copy.maxDeliveries = maxDeliveries;
        copy.deadLetterTopic = deadLetterTopic;
        copy.events = events;
        copy.sendsErrors = sendsErrors;
        copy.durableId = durableId;
        return copy;
    }

    List<String> filters() {
        return filters;
    }

    String group() {
        return group;
    }

    boolean retained() {
        return retained;
    }

    int queueLimit() {
        return queueLimit;
    }

    WhenBehind whenBehind() {
        return whenBehind;
    }

    int awaitInterestMs() {
        return awaitInterestMs;
    }

    Acknowledgement acknowledgement() {
        return acknowledgement == Acknowledgement.NONE && isNamed() ? Acknowledgement.PROGRESS : acknowledgement;
    }

    boolean isAcknowledged() {
        return acknowledgement() != Acknowledgement.NONE;
    }

    /** 0 if it is not set. */
    int concurrency() {
        return concurrency;
    }

    int maxInFlight() {
        return maxInFlight;
    }

    long ackTimeoutMs() {
        return ackTimeoutMs;
    }

    /** 0 if it is not set. */
    long timeLimitMs() {
        return timeLimitMs;
    }

    long autoExtendMs() {
        return autoExtendMs;
    }

    boolean sendsErrors() {
        return sendsErrors;
    }

    int maxDeliveries() {
        return maxDeliveries;
    }

    String deadLetterTopic() {
        return deadLetterTopic;
    }

    /** Empty if the subscription ends with its client. */
    String durableId() {
        return durableId;
    }

    /** Whether the durable id is a name in the mesh. */
    boolean isNamed() {
        return !durableId.isEmpty() && group.isEmpty();
    }

    /** Null if there is no receiver. */
    Consumer<SubscriptionEvent> events() {
        return events;
    }
}
