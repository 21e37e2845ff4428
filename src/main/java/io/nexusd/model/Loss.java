package io.nexusd.model;

/** The reason why messages cannot be recovered. */
public enum Loss {
    /** They have left the log of their origin. */
    EVICTED,
    /** The node with the log was killed, or has not returned in time. */
    NODE_LOST,
    /** The mesh cannot tell what the subscription has received. */
    UNKNOWN_POSITION
}
