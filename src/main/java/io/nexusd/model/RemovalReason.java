package io.nexusd.model;

/** The reason why a member was removed. */
public enum RemovalReason {
    /** It was silent for the peer timeout. */
    DEAD,
    /** It announced that it leaves. */
    LEFT,
    /** A new instance of the node answers at its endpoint. */
    REPLACED,
    /** It was removed from the configuration of this node, or this node from the configuration of the peer. */
    DISMISSED
}
