package io.nexusd.client;

/** The failure of a call to a daemon. */
public class NexusdException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The reasons, each with another remedy. */
    public enum Reason {
        /** The daemon has refused the request, for example for an invalid topic. Repeating it helps only if a backlog of jobs was full, or {@link #isTemporary} holds. */
        REJECTED,
        /** The daemon has failed to process the request. A publish is then {@link #UNCONFIRMED}. */
        FAILED,
        /** The credential of the client is missing or invalid, or does not have the right. */
        DENIED,
        /** No daemon could be reached, or the request was not answered, within its time. A publish was not sent. */
        UNAVAILABLE,
        /** The connection, a node or a disk failed before a publish was confirmed. The message may have been published. */
        UNCONFIRMED,
        /** The outbox is full. The message was not sent. */
        OUTBOX_FULL,
        /** The message was discarded from a full outbox for a newer one. It was not sent. */
        DISCARDED,
        /** Nobody receives requests on the topic. */
        NO_RESPONDERS,
        /** There was no reply to a request, or no result of a job, within its time. */
        NO_REPLY,
        /** The client or the subscription is closed. */
        CLOSED,
        /** The subscription was removed at the daemon. */
        REMOVED,
        /** A blocking method was called on the event loop of the client, or the caller was interrupted. */
        CANNOT_WAIT
    }

    private final Reason reason;
    private boolean isForbidden;
    private boolean isPostponed;
    private boolean isOverLimit;
    private boolean isNameTaken;

    /** Creates a failure. */
    public NexusdException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    /** Creates a failure that has a cause. */
    public NexusdException(Reason reason, String message, Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    /** The failure of a publish that the access rules forbid. Its reason is REJECTED, which applications already handle. */
    static NexusdException forbidden(String message) {
        NexusdException failure = new NexusdException(Reason.REJECTED, message);
        failure.isForbidden = true;
        return failure;
    }

    /** Whether the cause is the credential or the access rules, so that repeating the call does not help. The reason may be REJECTED. */
    public boolean isDenied() {
        return isForbidden
                || reason == Reason.DENIED
                || (getCause() instanceof NexusdException cause && cause.isDenied());
    }

    /** The failure of a publish that the daemon cannot take now. Its reason is REJECTED, like that of all refusals. */
    static NexusdException postponed(String message) {
        NexusdException failure = new NexusdException(Reason.REJECTED, message);
        failure.isPostponed = true;
        return failure;
    }

    /** Whether the daemon has refused a publish for the moment, such as a job with too few copies. Repeating it is safe. */
    public boolean isTemporary() {
        return isPostponed || (getCause() instanceof NexusdException cause && cause.isTemporary());
    }

    static NexusdException overLimit(String message) {
        NexusdException failure = new NexusdException(Reason.REJECTED, message);
        failure.isOverLimit = true;
        return failure;
    }

    /** Whether the daemon has refused a call because of a limit: of its size, of a rate, or of the room in a group, a subscription or a store. */
    public boolean isOverLimit() {
        return isOverLimit || (getCause() instanceof NexusdException cause && cause.isOverLimit());
    }

    static NexusdException nameTaken(String message) {
        NexusdException failure = new NexusdException(Reason.REJECTED, message);
        failure.isNameTaken = true;
        return failure;
    }

    /** Whether a durable subscription has ended because a later subscription has taken its name. */
    public boolean isNameTaken() {
        return isNameTaken || (getCause() instanceof NexusdException cause && cause.isNameTaken());
    }

    public Reason reason() {
        return reason;
    }
}
