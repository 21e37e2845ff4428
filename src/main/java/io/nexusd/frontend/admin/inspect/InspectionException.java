package io.nexusd.frontend.admin.inspect;

/** A question that the node refuses to answer. Each frontend turns the reason into a status of its protocol. */
public final class InspectionException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The reason of a refusal. */
    public enum Reason {
        /** A parameter breaks a rule, which the message names. */
        INVALID,
        /** Nothing has the requested name. */
        NOT_FOUND,
        /** A limit of the node is reached. */
        EXHAUSTED,
        /** Other nodes are missing for an answer. */
        UNAVAILABLE,
        /** The access rules hide it from the caller. */
        DENIED
    }

    private final Reason reason;

    public InspectionException(Reason reason, String message) {
        super(message, null, false, false);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
