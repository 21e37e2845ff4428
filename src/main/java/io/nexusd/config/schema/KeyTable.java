package io.nexusd.config.schema;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The configuration keys of a program.
 *
 * @param fileName the name of its YAML file
 * @param all the keys in the order of the documentation
 * @param sections every proper prefix of a path; these are the mappings of the YAML file
 * @param removals the keys and values that earlier releases have accepted
 */
public record KeyTable(
        String fileName, List<Key<?>> all, Map<String, Key<?>> byPath, Set<String> sections, List<Removal> removals) {
    public static KeyTable of(String fileName, List<Key<?>> keys) {
        Set<String> sections = new TreeSet<>();
        for (Key<?> key : keys) {
            for (int dot = key.path().indexOf('.'); dot >= 0; dot = key.path().indexOf('.', dot + 1)) {
                sections.add(key.path().substring(0, dot));
            }
        }
        return new KeyTable(
                fileName,
                List.copyOf(keys),
                keys.stream().collect(Collectors.toUnmodifiableMap(Key::path, Function.identity())),
                Set.copyOf(sections),
                List.of());
    }

    /** The same keys with sections that may be empty. */
    public KeyTable withSections(List<String> more) {
        Set<String> all = new TreeSet<>(sections);
        all.addAll(more);
        return new KeyTable(fileName, this.all, byPath, Set.copyOf(all), removals);
    }

    public KeyTable withRemovals(List<Removal> removed) {
        return new KeyTable(fileName, all, byPath, sections, List.copyOf(removed));
    }

    /** The table by which sources are read: the same keys, and the removed keys. */
    public KeyTable withRemovedKeys() {
        Stream<Key<?>> removed = removals.stream().map(Removal::key);
        return of(fileName, Stream.concat(all.stream(), removed).distinct().toList())
                .withSections(List.copyOf(sections));
    }
}
