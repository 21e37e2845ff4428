package io.nexusd.core.publish;

import io.nexusd.model.Envelope;

/**
 * The reason why a message is not published. Each frontend converts it to a status of its protocol.
 *
 * @param text names the value, the rule and the remedy
 */
public record PublishRefusal(Reason reason, String text) {
    /** The kinds of refusals. */
    public enum Reason {
        INVALID,
        TOO_LARGE,
        DENIED,
        /** The publisher has reached its rate. */
        LIMITED,
        /** The same for an ordered job. The router should refuse it, so that the next jobs of its key do not overtake it. */
        LIMITED_IN_ORDER
    }

    /** Whether the frontend answers at once. Otherwise it passes the {@linkplain #mark marked} message to the router. */
    public boolean skipsRouter() {
        return reason != Reason.LIMITED_IN_ORDER;
    }

    /** The message in the form in which the router refuses it for this reason. */
    public Envelope mark(Envelope message) {
        return message.sentBy(message.sender().exceeding(text));
    }
}
