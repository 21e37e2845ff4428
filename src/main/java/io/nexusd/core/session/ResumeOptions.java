package io.nexusd.core.session;

import io.nexusd.model.Position;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A request to resume a subscription.
 *
 * @param lastMessageId the last message that the application has received, empty if it states none
 * @param lastSequences by topic, the last number that the application has received; must not change afterwards
 * @param retained whether retained messages are requested
 * @param filters the filters for a subscription that this node does not know; empty for those of the options
 * @param options the other properties for a subscription that this node does not know
 * @param position what the application has received, in terms that are valid on every node
 * @param unstated the number of messages after that position that the last message and the numbers do not cover; -1 if it is unknown
 */
public record ResumeOptions(
        String id,
        GapRecovery recovery,
        String lastMessageId,
        Map<String, Long> lastSequences,
        boolean retained,
        List<String> filters,
        SubscribeOptions options,
        Optional<Position> position,
        long unstated) {
    /** The largest length of the id of a subscription or a message. */
    public static final int MAX_ID_LENGTH = 1024;

    public ResumeOptions {
        // Not a copy: the size is not checked yet, and Map.copyOf is slow for keys with similar hashes, which a client
        // can choose.
        lastSequences = Collections.unmodifiableMap(lastSequences);
        filters = List.copyOf(filters);
    }

    /** A request without a position. */
    public ResumeOptions(
            String id,
            GapRecovery recovery,
            String lastMessageId,
            Map<String, Long> lastSequences,
            boolean retained,
            List<String> filters,
            SubscribeOptions options) {
        this(id, recovery, lastMessageId, lastSequences, retained, filters, options, Optional.empty(), 0);
    }

    /** The position, if the subscription continues there. An acknowledged one does in every mode. */
    public Optional<Position> replayedFrom() {
        return position.filter(any ->
                recovery == GapRecovery.REPLAY || options.acknowledgement().isPresent());
    }

    /** The messages that a resumed subscription receives before live ones. */
    public enum GapRecovery {
        NONE,
        RETAINED_ONLY,
        /** The missed messages that are in the history. */
        REPLAY
    }

    /** Whether a node has made the id, rather than the application. */
    public boolean hasIssuedId() {
        return SubscriptionIds.isIssued(id);
    }
}
