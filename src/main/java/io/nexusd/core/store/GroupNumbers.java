package io.nexusd.core.store;

import io.nexusd.model.Envelope;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The sequence numbers of messages that this node receives for group members only. The numbers of a topic count the messages for
 * subscriptions without a group. A message for group members gets a new number only on a topic without such subscriptions; otherwise these
 * would miss a number, and a resume would replay a message that they have. One instance serves one burst, whose messages on a topic share
 * one look-up in the history. Not thread-safe.
 */
public final class GroupNumbers {
    private final History history;
    private final Function<String, List<Long>> subscriptionsOfTopic;
    private final Map<String, KnownNumbers> numbersByTopic = new HashMap<>();

    /** The numbers of a topic by message id, as far as they have been read from the history. */
    private static final class KnownNumbers {
        final Map<String, Long> byId = new HashMap<>();
        long readUpTo;
    }

    public GroupNumbers(History history, Function<String, List<Long>> subscriptionsOfTopic) {
        this.history = history;
        this.subscriptionsOfTopic = subscriptionsOfTopic;
    }

    /**
     * The number of a message, 0 for none.
     *
     * @param redelivered whether the message was assigned to another member before, so that it may already have a number here
     */
    public long of(Envelope envelope, boolean redelivered) {
        Long known = redelivered ? known(envelope) : null;
        if (known != null) {
            return known;
        }
        boolean membersOnly = subscriptionsOfTopic.apply(envelope.topic()).isEmpty();
        return membersOnly ? history.record(envelope) : 0;
    }

    private Long known(Envelope envelope) {
        String topic = envelope.topic();
        KnownNumbers numbers = numbersByTopic.computeIfAbsent(topic, t -> new KnownNumbers());
        long last = history.lastSequence(topic);
        if (last > numbers.readUpTo) {
            history.addNumbersAbove(topic, numbers.readUpTo, numbers.byId);
            numbers.readUpTo = last;
        }
        return numbers.byId.get(envelope.messageId());
    }
}
