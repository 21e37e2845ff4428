package io.nexusd.core.session;

/** The reason for which a session ends the stream of its subscriber. */
public enum EndReason {
    /** The application has ended or paused the subscription. */
    UNSUBSCRIBED,
    /** The subscription was resumed on another stream. */
    RESUMED_ELSEWHERE,
    /** The node is starting or stopping, so the router does not answer. */
    NOT_READY,
    DRAINING,
    /** No node knows the subscription that was to be resumed, or an operator has deleted its name. */
    NOT_FOUND,
    /** A newer connection has the name of the subscription. */
    TAKEN_OVER,
    /** The node has no room for a further name. */
    LIMIT,
    /** The access rules no longer allow the subscription. */
    ACCESS_DENIED
}
