package io.nexusd.model.note;

import io.nexusd.model.NodeId;
import java.util.List;

/** The notes by which a node of a sparse mesh addresses all members over the links between neighbours. */
public sealed interface WaveNote extends Note {
    /**
     * A note of its author for every member. Each one passes it to its neighbours once in each round, and acts on it once.
     *
     * @param round from 1; 0 for a copy that the author sends to one member, which does not pass it on
     */
    record Wave(NodeId author, long id, int round, Note content) implements WaveNote {}

    /** Answers on their way back to the author, along the path of the wave. */
    record Echo(NodeId author, long id, List<Answer> answers) implements WaveNote {}

    /** The same answer of several members. */
    record Answer(Note content, List<NodeId> members) {}
}
