package io.nexusd.model.note;

/** A note with state that every member needs. Its protocol leaves it to the cluster layer to set and read the mark. */
public interface News {
    /** Whether the sender has members that are no neighbours, so that the receiver passes on what is new to it. */
    boolean isSparse();

    /** The same note with that mark. */
    Note asSparse();
}
