package io.nexusd.security;

/**
 * The refusal of a call.
 *
 * @param text for the caller, without the rule that decided
 * @param action the denied action or the reached limit, for metrics and logs; empty for a credential that is missing or invalid
 * @param subject the topic, filter or method that was denied
 * @param rule the rule that decided, for logs only
 */
public record Refusal(Kind kind, String text, String action, String subject, String rule) {
    /** The kinds of refusals, each with another remedy. */
    public enum Kind {
        /** The credential is missing, invalid or expired. */
        UNAUTHENTICATED,
        /** The caller is known and lacks a right. */
        DENIED,
        /** The caller has reached a limit of the access rules. */
        LIMITED,
        /** Another attempt may succeed on a new connection with a valid certificate. */
        DISCONNECTED,
        /** The credential cannot be judged until the identity provider answers. */
        UNAVAILABLE
    }

    /** The status on the admin port. */
    public int httpStatus() {
        return switch (kind) {
            case DENIED -> 403;
            case LIMITED -> 429;
            case UNAVAILABLE -> 503;
            case UNAUTHENTICATED, DISCONNECTED -> 401;
        };
    }

    public static Refusal unauthenticated(String text) {
        return new Refusal(Kind.UNAUTHENTICATED, text, "", "", Decision.NO_RULE);
    }

    static Refusal denied(Caller caller, Action action, String subject, String what, Decision decision) {
        return new Refusal(
                Kind.DENIED,
                "'" + caller.principal() + "' may not " + what + "; ask who keeps the ACL of this node",
                action.text(),
                subject,
                decision.rule());
    }
}
