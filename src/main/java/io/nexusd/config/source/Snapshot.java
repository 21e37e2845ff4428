package io.nexusd.config.source;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The unparsed text of all configuration files at one moment, or the reason why they could not be read.
 *
 * @param location the file or directory in use, empty if there is none
 * @param yaml the YAML file, empty if there is none
 * @param values the files that contain one value each
 * @param named the files that the values of keys name, by these values
 */
public record Snapshot(
        String location,
        List<TextFile> yaml,
        List<TextFile> values,
        List<Problem> problems,
        Map<String, NamedFile> named) {
    /** A file by its path and its name. */
    public record TextFile(String path, String name, String text) {}

    public Snapshot {
        yaml = List.copyOf(yaml);
        values = List.copyOf(values);
        problems = List.copyOf(problems);
        named = Map.copyOf(named);
    }

    public Snapshot(String location, List<TextFile> yaml, List<TextFile> values, List<Problem> problems) {
        this(location, yaml, values, problems, Map.of());
    }

    /** Written out, because the JVM would generate some twenty classes for it during each start. */
    @Override
    public boolean equals(Object other) {
        return other instanceof Snapshot snapshot
                && location.equals(snapshot.location)
                && yaml.equals(snapshot.yaml)
                && values.equals(snapshot.values)
                && problems.equals(snapshot.problems)
                && named.equals(snapshot.named);
    }

    @Override
    public int hashCode() {
        return Objects.hash(location, yaml, values, problems, named);
    }

    /** The same files with those that their values name. */
    public Snapshot with(Map<String, NamedFile> namedFiles) {
        return new Snapshot(location, yaml, values, problems, namedFiles);
    }

    static Snapshot none() {
        return new Snapshot("", List.of(), List.of(), List.of());
    }

    static Snapshot failed(Problem problem) {
        return new Snapshot("", List.of(), List.of(), List.of(problem));
    }

    /** True if no configuration file exists and none is required. */
    public boolean isAbsent() {
        return location.isEmpty() && problems.isEmpty();
    }

    /** True if there is a YAML file without any text, and no other file. */
    public boolean isEmpty() {
        return problems.isEmpty()
                && values.isEmpty()
                && !yaml.isEmpty()
                && yaml.stream().allMatch(file -> file.text().isBlank());
    }

    /** True if a named file has no text, and had some in an earlier snapshot. */
    public boolean hasEmptied(Snapshot earlier) {
        return earlier.named.entrySet().stream()
                .anyMatch(file -> !file.getValue().text().isBlank()
                        && named.getOrDefault(file.getKey(), file.getValue())
                                .text()
                                .isBlank());
    }

    public Optional<String> used() {
        return location.isEmpty() ? Optional.empty() : Optional.of(location);
    }
}
