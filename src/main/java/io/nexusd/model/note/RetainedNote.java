package io.nexusd.model.note;

import java.util.List;

/** New retained messages of the sender, which a neighbour in a sparse mesh fetches unless it has them. */
public record RetainedNote(List<Change> changes) implements Note {
    /** The version of the retained message of a topic. */
    public record Change(String topic, long timestampMs, String source, String messageId, boolean isCleared) {}
}
