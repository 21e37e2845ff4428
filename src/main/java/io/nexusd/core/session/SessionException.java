package io.nexusd.core.session;

import io.nexusd.telemetry.SafeText;

/** A refused request of a subscriber. It has no stack trace, since clients can cause any number of them. */
public final class SessionException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The kind of refusal, which a frontend converts to a status of its protocol. */
    public enum Reason {
        /** The request breaks a rule. */
        INVALID,
        /** The subscription can be resumed, but not from the stated position. */
        INVALID_POSITION,
        /** No subscription of this caller has the id. */
        NOT_FOUND,
        /** The request exceeds a limit of the node. */
        LIMIT,
        /** The request is valid, but not for this subscription. */
        FAILED_PRECONDITION,
        /** The access rules do not allow the subscription to this caller. */
        DENIED
    }

    private final Reason reason;

    public SessionException(Reason reason, String message) {
        super(message, null, false, false);
        this.reason = reason;
    }

    /** The refusal for an id that is not that of a subscription of the caller. */
    public static SessionException unknown(String id, String remedy) {
        return new SessionException(
                Reason.NOT_FOUND, "no subscription has the id '" + SafeText.excerpt(id) + "' on this node" + remedy);
    }

    public Reason reason() {
        return reason;
    }
}
