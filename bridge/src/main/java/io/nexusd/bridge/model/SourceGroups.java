package io.nexusd.bridge.model;

import io.nexusd.model.Crc64;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/**
 * The names under which an engine keeps the position of a source: consumer groups in Kafka, durable consumers in NATS.
 *
 * <p>Without a {@code group}, each mesh has its own position, {@code bridge-ROUTE@MESH}. No mesh changes the position of another, so meshes
 * that start together need no agreement. Bridges up to 0.6 kept one position for all meshes, {@code bridge-ROUTE}.
 *
 * @param shared the name without a mesh
 * @param own the names of this mesh, sorted and at least one. A mesh can have several ids
 */
public record SourceGroups(String shared, List<String> own) {
    private static final String BEFORE_MESH = "@";

    public SourceGroups {
        own = own.stream().sorted().toList();
    }

    /** Returns the one name of a group whose members share the records, in whichever mesh they are. */
    public static SourceGroups named(String group) {
        return new SourceGroups(group, List.of(group));
    }

    /** Returns the names for a route without a group, in a mesh with these names or ids. */
    public static SourceGroups ofMesh(String route, Collection<String> meshNames) {
        String shared = sharedName(route);
        return new SourceGroups(
                shared,
                meshNames.stream()
                        .map(mesh -> shared + BEFORE_MESH + plain(mesh))
                        .toList());
    }

    public static String sharedName(String route) {
        return "bridge-" + route;
    }

    /** NATS forbids some characters, and {@code --} precedes the number of a consumer. The checksum keeps different names apart. */
    private static String plain(String mesh) {
        String plain = mesh.replaceAll("\\W+", "-");
        return plain.equals(mesh) ? mesh : plain + "_" + Long.toHexString(Crc64.ofLines(List.of(mesh)));
    }

    public boolean isPerMesh() {
        return !own.contains(shared);
    }

    /** Returns the name to read under. A mesh that has got a further id keeps its position. */
    public String choose(Predicate<String> exists) {
        return own.size() == 1
                ? own.getFirst()
                : own.stream().filter(exists).findFirst().orElse(own.getFirst());
    }

    /** Whether a name is that of this source, in any mesh. */
    public boolean isRelated(String name) {
        return name.equals(shared) || (isPerMesh() && name.startsWith(shared + BEFORE_MESH));
    }

    /**
     * Returns the names at whose earliest position a mesh without a position begins; empty if {@code start} decides. The shared position is
     * always continued. A source that would begin at the end also continues the positions of other meshes, because one of these meshes may be
     * this mesh under an id that it has lost.
     *
     * @param existing the names in the engine
     */
    public List<String> predecessors(Collection<String> existing, boolean beginsAtEnd) {
        return isPerMesh() && (beginsAtEnd || existing.contains(shared))
                ? existing.stream().filter(this::isRelated).distinct().toList()
                : List.of();
    }
}
