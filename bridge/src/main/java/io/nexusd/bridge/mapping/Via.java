package io.nexusd.bridge.mapping;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The way of a message through engines: an entry {@code cluster/bridge@id} for each time that it was written to one, with one of the
 * {@link MeshIds}. A message of a foreign program in an engine has the entry {@code -/bridge} of the bridge that has read it. This is how
 * loops are recognized.
 */
public record Via(List<String> entries) {
    private static final Pattern SEPARATOR = Pattern.compile("\\s*,\\s*");
    private static final String FOREIGN = "-";
    /** A longer way is cut: it is above every limit of hops anyway. */
    private static final int MAX_ENTRIES = 64;

    public static final Via NONE = new Via(List.of());

    public Via {
        entries = List.copyOf(entries);
    }

    /**
     * Reads the header.
     *
     * @param header null or empty if there is none
     */
    public static Via of(String header) {
        if (header == null || header.isBlank()) {
            return NONE;
        }
        return new Via(SEPARATOR
                .splitAsStream(header.strip())
                .filter(entry -> !entry.isEmpty())
                .limit(MAX_ENTRIES)
                .toList());
    }

    /** The way of a message that this bridge writes to an engine. */
    public Via writtenBy(String cluster, String bridge, String meshId) {
        String entry = cluster + "/" + bridge + (meshId.isEmpty() ? "" : "@" + meshId);
        return new Via(Stream.concat(entries.stream(), Stream.of(entry)).toList());
    }

    /** The way of a message that this bridge has read from an engine. */
    public Via readBy(String bridge) {
        return entries.isEmpty() ? new Via(List.of(FOREIGN + "/" + bridge)) : this;
    }

    /** How often the message was written to an engine. */
    public int hops() {
        return entries.size();
    }

    /** Whether the message comes from a mesh, or was there. An entry without an id stands for every mesh with its cluster id. */
    public boolean hasPassed(String cluster, MeshIds mesh) {
        return entries.stream().filter(entry -> entry.startsWith(cluster + "/")).anyMatch(entry -> {
            int at = entry.indexOf('@', cluster.length());
            return at < 0 || mesh.mayContain(entry.substring(at + 1));
        });
    }

    /** The value of the header. */
    @Override
    public String toString() {
        return String.join(",", entries);
    }
}
