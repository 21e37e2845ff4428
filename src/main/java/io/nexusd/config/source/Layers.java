package io.nexusd.config.source;

import io.nexusd.config.schema.Key;
import io.nexusd.config.schema.KeyTable;
import io.nexusd.config.schema.ParseResult;
import io.nexusd.config.schema.Values.Value;
import io.nexusd.config.source.Snapshot.TextFile;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The sources of the configuration of a program, in descending precedence: flags, environment, files with one value each, YAML file. For each
 * key the first source that sets it applies. Problems of all sources are collected.
 */
public final class Layers {
    /** The source of a value that is not set. */
    public static final String DEFAULT = "default";

    static final int MAX_PROBLEMS = 100;

    /** The first layers, flags and environment, were decoded by the JVM with the character set of the locale. */
    private static final int LAYERS_DECODED_BY_JVM = 2;

    /** The index of the layer of the environment. */
    private static final int ENVIRONMENT = 1;

    private final KeyTable keys;
    private final Map<String, String> valueFiles = new HashMap<>();
    private final Map<String, String> pathsByName = new HashMap<>();
    private final List<ConfigLayer> layers = new ArrayList<>();
    private final List<Problem> problems = new ArrayList<>();

    public Layers(KeyTable keys, ConfigSources sources, Snapshot snapshot) {
        this.keys = keys;
        problems.addAll(snapshot.problems());
        for (TextFile file : snapshot.values()) {
            valueFiles.put(file.name(), file.text());
            pathsByName.put(file.name(), file.path());
        }
        KeyTable readable = keys.withRemovedKeys();
        layers.add(FlagLayer.read(readable, sources.flags()));
        layers.add(EnvironmentLayer.read(readable, sources.environment()));
        layers.add(EnvironmentLayer.readFiles(readable, valueFiles, name -> "file " + pathsByName.get(name)));
        for (TextFile file : snapshot.yaml()) {
            layers.add(YamlLayer.read(readable, file.text(), file.path()));
        }
        layers.replaceAll(layer -> layer.without(keys.removals()));
        layers.forEach(layer -> problems.addAll(layer.problems()));
    }

    /**
     * Returns the valid values of all keys.
     *
     * @param defaultText returns the text of the default of a key
     */
    public Map<Key<?>, Value<?>> values(Function<Key<?>, String> defaultText) {
        Map<Key<?>, Value<?>> byKey = new LinkedHashMap<>();
        for (Key<?> key : keys.all()) {
            value(key, defaultText).ifPresent(value -> byKey.put(key, value));
        }
        return byKey;
    }

    /** Returns the value that a key has without the variables that other software may have set; empty if it is then not set, or invalid. */
    public <T> Optional<Value<T>> ownValue(Key<T> key) {
        for (int i = 0; i < layers.size(); i++) {
            RawValue raw = layers.get(i).values().get(key);
            if (raw != null && !(i == ENVIRONMENT && raw.sharedName())) {
                return key.type()
                        .parse(raw.text().strip())
                        .value()
                        .map(value -> new Value<>(value, key.type().text(value), raw.source()));
            }
        }
        return Optional.empty();
    }

    /** Whether one of the first layers sets a key. */
    public boolean isSetIn(int firstLayers, Key<?> key) {
        return layers.subList(0, firstLayers).stream()
                .anyMatch(layer -> layer.values().containsKey(key));
    }

    /** The files with one value each: their content by name. */
    public Map<String, String> valueFiles() {
        return valueFiles;
    }

    public String pathOf(String valueFile) {
        return pathsByName.get(valueFile);
    }

    public void add(List<Problem> more) {
        problems.addAll(more);
    }

    /** The problems so far, at most a hundred and the number of the others. */
    public List<Problem> problems() {
        if (problems.size() <= MAX_PROBLEMS) {
            return List.copyOf(problems);
        }
        List<Problem> first = new ArrayList<>(problems.subList(0, MAX_PROBLEMS));
        first.add(new Problem("configuration", "", "", "has " + (problems.size() - MAX_PROBLEMS) + " more problems"));
        return List.copyOf(first);
    }

    /** Entries that are ignored. */
    public List<Problem> warnings() {
        List<Problem> warnings = new ArrayList<>();
        layers.forEach(layer -> warnings.addAll(layer.warnings()));
        return warnings;
    }

    /** Returns the value with the highest precedence. Overridden values are validated too: an error in them is still an error. */
    private <T> Optional<Value<T>> value(Key<T> key, Function<Key<?>, String> defaultText) {
        Value<T> effective = null;
        boolean found = false;
        for (int i = 0; i < layers.size(); i++) {
            RawValue raw = layers.get(i).values().get(key);
            if (raw == null || (found && raw.sharedName())) {
                continue;
            }
            Optional<Value<T>> value = i < LAYERS_DECODED_BY_JVM && UndecodableText.isIn(raw.text())
                    ? undecodable(key, raw)
                    : parse(key, raw);
            if (!found) {
                found = true;
                effective = value.orElse(null);
            }
        }
        return found ? Optional.ofNullable(effective) : Optional.of(defaultOf(key, defaultText.apply(key)));
    }

    private <T> Optional<Value<T>> parse(Key<T> key, RawValue raw) {
        String text = raw.text().strip();
        ParseResult<T> parsed = key.type().parse(text);
        if (parsed.value().isEmpty()) {
            String reason = key.secret() ? "is not allowed" : parsed.problem();
            String shown = text.isEmpty() ? "(empty)" : key.shown(text);
            problems.add(new Problem(
                    key.path(),
                    shown,
                    raw.place(),
                    reason + "; must be " + key.type().rule()));
        }
        return parsed.value().map(value -> new Value<>(value, key.type().text(value), raw.source()));
    }

    private <T> Optional<Value<T>> undecodable(Key<T> key, RawValue raw) {
        problems.add(new Problem(key.path(), key.shown(raw.text()), raw.place(), UndecodableText.RULE));
        return Optional.empty();
    }

    private static <T> Value<T> defaultOf(Key<T> key, String text) {
        T value = key.type().parse(text).value().orElseThrow();
        return new Value<>(value, key.type().text(value), DEFAULT);
    }
}
