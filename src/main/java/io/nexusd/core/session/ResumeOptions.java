package io.nexusd.core.session;

import io.nexusd.model.Position;
import java.util.List;
import java.util.Optional;

/**
 * A request to resume a subscription.
 *
 * @param retained whether retained messages are requested
 * @param filters the filters for a subscription that this node does not know; empty for those of the options
 * @param options the other properties for a subscription that this node does not know
 * @param position what the application has received, in terms that are valid on every node
 */
public record ResumeOptions(
        String id, boolean retained, List<String> filters, SubscribeOptions options, Optional<Position> position) {

    /** The largest length of the id of a subscription. */
    public static final int MAX_ID_LENGTH = 1024;

    public ResumeOptions {
        filters = List.copyOf(filters);
    }

    /** Whether a node has made the id, rather than the application. */
    public boolean hasIssuedId() {
        return SubscriptionIds.isIssued(id);
    }
}
