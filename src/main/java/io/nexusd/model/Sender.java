package io.nexusd.model;

/**
 * The principal to which a message is charged while it is retained or is a job. Limits are known only on the node that accepted it.
 *
 * @param principal empty if it is not known
 */
public record Sender(String principal, Allowance retained, Allowance jobs) {
    public static final Sender UNKNOWN = new Sender("", Allowance.UNLIMITED, Allowance.UNLIMITED);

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
