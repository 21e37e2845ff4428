package io.nexusd.model;

import java.util.Optional;

/**
 * The principal to which a message is charged while it is retained or is a job. Limits are known only on the node that accepted it.
 *
 * @param principal empty if it is not known
 * @param excess why the router has to refuse the message; empty unless that is an ordered job above the rate of the principal
 */
public record Sender(
        String principal, Allowance retained, Allowance jobs, Retaining retaining, Optional<String> excess) {
    public static final Sender UNKNOWN = new Sender("", Allowance.UNLIMITED, Allowance.UNLIMITED);

    /** What becomes of a retained publish that cannot be stored. Only a sender that can be refused learns that a publish is unconfirmed. */
    public enum Retaining {
        /** It is refused. */
        OR_REFUSE,
        /** It is delivered, and clears its topic, because its protocol has no refusal. */
        IF_POSSIBLE,
        /** The same, but the publish is a will, which may use the whole reserve. */
        WILL
    }

    /** A sender that can be refused. */
    public Sender(String principal, Allowance retained, Allowance jobs) {
        this(principal, retained, jobs, Retaining.OR_REFUSE, Optional.empty());
    }

    public Sender with(Retaining other) {
        return new Sender(principal, retained, jobs, other, excess);
    }

    public Sender exceeding(String reason) {
        return new Sender(principal, retained, jobs, retaining, Optional.of(reason));
    }

    /**
     * A limit of the access rules.
     *
     * @param rule the file and line that set it
     */
    public record Allowance(long bytes, String rule) {
        public static final Allowance UNLIMITED = new Allowance(Long.MAX_VALUE, "");

        public boolean isLimited() {
            return bytes != Long.MAX_VALUE;
        }
    }

    /** A sender without limits. */
    public static Sender named(String principal) {
        return principal.isEmpty() ? UNKNOWN : new Sender(principal, Allowance.UNLIMITED, Allowance.UNLIMITED);
    }
}
