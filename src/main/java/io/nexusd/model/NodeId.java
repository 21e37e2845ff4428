package io.nexusd.model;

import java.util.List;
import java.util.Objects;
import java.util.UUID;

/** The UUID of an instance of a node. A restarted node has a new one. */
public record NodeId(String value) implements Comparable<NodeId> {
    /** Maximum number of characters; a UUID has 36. */
    public static final int MAX_LENGTH = 64;

    public NodeId {
        Objects.requireNonNull(value);
        if (!isValid(value)) {
            throw new IllegalArgumentException(
                    "instance UUID has " + value.length() + " characters; 1 to " + MAX_LENGTH + " are allowed");
        }
    }

    public static boolean isValid(String value) {
        return !value.isEmpty() && value.length() <= MAX_LENGTH;
    }

    public static NodeId random() {
        return new NodeId(UUID.randomUUID().toString());
    }

    // Written out, since each forwarded message needs both, and those of a record are slow until they are compiled.
    @Override
    public boolean equals(Object other) {
        return other instanceof NodeId id && value.equals(id.value);
    }

    @Override
    public int hashCode() {
        return value.hashCode();
    }

    @Override
    public int compareTo(NodeId other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }

    public static List<NodeId> all(List<String> values) {
        return values.stream().map(NodeId::new).toList();
    }

    public static List<String> values(List<NodeId> ids) {
        return ids.stream().map(NodeId::value).toList();
    }
}
