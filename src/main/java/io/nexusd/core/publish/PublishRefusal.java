package io.nexusd.core.publish;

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
        LIMITED
    }
}
