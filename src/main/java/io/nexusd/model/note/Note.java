package io.nexusd.model.note;

/**
 * What the router of one node sends to that of another, besides messages. Notes to a member arrive once, in order, and before the messages
 * that were routed after them. When some may have been lost, a {@link Hello} follows. {@code notes.proto} has their encoding.
 */
public sealed interface Note permits Note.Hello, ReplayNote, JobNote, RoamingNote, RetainedNote, WaveNote, CallNote {
    /**
     * Earlier notes between the two nodes may be lost in either direction, so both state what they have and repeat open requests.
     *
     * @param isNeighbour whether the sender takes the receiver for a neighbour, and wants to learn what it knows about others
     */
    record Hello(boolean isNeighbour) implements Note {}
}
