package io.nexusd.model.note;

/**
 * What the router of one node sends to that of another, besides messages. Notes to a member arrive once, in order, and before the messages
 * that were routed after them. When some may have been lost, a {@link Hello} follows. {@code notes.proto} has their encoding.
 */
public sealed interface Note permits Note.Hello, ReplayNote, JobNote, RoamingNote {
    /** Earlier notes between the two nodes may be lost in either direction, so both state what they have and repeat open requests. */
    record Hello() implements Note {}
}
