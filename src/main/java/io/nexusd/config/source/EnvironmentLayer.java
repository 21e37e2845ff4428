package io.nexusd.config.source;

import io.nexusd.config.schema.Key;
import io.nexusd.config.schema.KeyTable;
import io.nexusd.config.schema.Suggestion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads environment variables, or the files of a configuration directory, which are named like them. An empty value counts as not set.
 * An unknown name is a warning in the environment, which is shared with other software, and an error in a directory.
 */
public final class EnvironmentLayer {
    static final String PREFIX = "NEXUSD_";
    public static final String CONFIG = "NEXUSD_CONFIG";
    public static final String BRIDGE_CONFIG = "NEXUSD_BRIDGE_CONFIG";

    /** The place at which a container image expects a volume. */
    public static final String VOLUME = "NEXUSD_VOLUME";

    /** Variables for the loader, the scripts in {@code bin} and the command line client, which are not keys. */
    private static final Set<String> NOT_KEYS = Set.of(
            CONFIG,
            BRIDGE_CONFIG,
            VOLUME,
            "NEXUSD_JAR",
            "NEXUSD_ADDRESS",
            "NEXUSD_BRIDGE_JAR",
            "NEXUSD_JAVA_OPTS",
            "NEXUSD_CLI_HISTORY",
            "NEXUSD_FORMER_LC_ALL",
            "NEXUSD_TOKEN_FILE",
            "NEXUSD_MESSAGE_ID",
            "NEXUSD_ATTEMPT",
            "NEXUSD_CONTENT_TYPE",
            "NEXUSD_CORRELATION_ID",
            "NEXUSD_HEADERS",
            "NEXUSD_ORDER_KEY",
            "NEXUSD_DEDUP_ID",
            "NEXUSD_TOPIC");

    /** Variables that Kubernetes sets for Services such as "nexusd" and "nexusd-lb". No key has such a name. */
    private static final Pattern SERVICE_LINK_NAME = Pattern.compile(
            "NEXUSD(_.+)?_" + "(SERVICE_HOST|SERVICE_PORT(_.+)?|PORT_[0-9]+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)");

    /** The form of the value of {@code <SERVICE>_PORT}, which distinguishes it from a port number or a misspelled key. */
    private static final Pattern SERVICE_LINK_VALUE = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]*://.*");

    /** Further warnings are counted. */
    private static final int MAX_WARNINGS = 20;

    private final KeyTable keys;
    private final Map<String, String> set = new TreeMap<>();
    private final Function<String, String> sourceOf;
    private final Map<Key<?>, RawValue> values = new HashMap<>();
    private final Set<String> known = new TreeSet<>();
    private final Set<String> links = new TreeSet<>();
    /** Variables that another variable of the same key overrides, with a message for each. */
    private final Map<String, String> overridden = new TreeMap<>();

    private EnvironmentLayer(KeyTable keys, Map<String, String> variables, Function<String, String> sourceOf) {
        this.keys = keys;
        this.sourceOf = sourceOf;
        variables.forEach((name, text) -> {
            if (!text.isBlank()) {
                set.put(name, text.strip());
            }
        });
    }

    /** Reads the environment of the process. */
    static ConfigLayer read(KeyTable keys, Map<String, String> variables) {
        EnvironmentLayer layer = new EnvironmentLayer(keys, variables, name -> "environment " + name);
        layer.read(true);
        return new ConfigLayer(layer.values, List.of(), layer.warnings());
    }

    /**
     * Reads the files of a configuration directory.
     *
     * @param texts the content by file name
     * @param sourceOf returns the source for a file name, such as {@code file /etc/nexusd/MESH_PORT}
     */
    static ConfigLayer readFiles(KeyTable keys, Map<String, String> texts, Function<String, String> sourceOf) {
        EnvironmentLayer layer = new EnvironmentLayer(keys, texts, sourceOf);
        layer.read(false);
        List<Problem> problems = layer.unknown()
                .map(name -> layer.problem(name, "is not the name of a key" + Suggestion.near(name, layer.prefixed())))
                .toList();
        return new ConfigLayer(layer.values, problems);
    }

    private void read(boolean hasServiceLinks) {
        for (Key<?> key : keys.all()) {
            List<String> names = new ArrayList<>(List.of(key.environmentName()));
            names.addAll(key.plainNames());
            known.addAll(names);
            names.stream()
                    .filter(set::containsKey)
                    .filter(name -> !hasServiceLinks || !isServiceLink(name))
                    .findFirst()
                    .ifPresent(name -> {
                        String source = sourceOf.apply(name);
                        values.put(key, new RawValue(name, set.get(name), source, source, !name.startsWith(PREFIX)));
                        recordOverridden(key, name, names, hasServiceLinks);
                    });
            if (hasServiceLinks) {
                names.stream().filter(this::isServiceLink).forEach(links::add);
            }
        }
    }

    /** Records the other variables of a key that are set to a different value. */
    private void recordOverridden(Key<?> key, String effective, List<String> names, boolean hasServiceLinks) {
        for (String name : names) {
            boolean isSet = name.startsWith(PREFIX) && set.containsKey(name);
            boolean isLink = hasServiceLinks && isServiceLink(name);
            if (isSet && !isLink && !set.get(name).equals(set.get(effective))) {
                String reason =
                        "does not set " + key.path() + ", because " + effective + " is set too and has precedence";
                overridden.merge(name, reason, (one, two) -> one + "; " + two);
            }
        }
    }

    private List<Problem> warnings() {
        Stream<Problem> ignored = links.stream()
                .map(name -> problem(
                        name,
                        "is ignored: Kubernetes has set it to the address of a Service, not to a port;"
                                + " enableServiceLinks: false in the pod prevents such variables"));
        Stream<Problem> unknown = unknown()
                .map(name -> problem(
                        name, "is not the name of a key and is ignored" + Suggestion.nearest(name, prefixed())));
        Stream<Problem> overriddenNames =
                overridden.entrySet().stream().map(entry -> problem(entry.getKey(), entry.getValue()));
        // The search for a similar name takes long, so only the warnings that are shown get one.
        Stream<Problem> first =
                Stream.concat(Stream.concat(ignored, overriddenNames), unknown).limit(MAX_WARNINGS);
        long more = links.size() + overridden.size() + unknown().count() - MAX_WARNINGS;
        Problem rest =
                new Problem("environment", "", "", "has " + more + " more ignored variables that start with " + PREFIX);
        return (more > 0 ? Stream.concat(first, Stream.of(rest)) : first).toList();
    }

    /** Returns names with the prefix of keys that are neither keys nor known to belong to other software. */
    private Stream<String> unknown() {
        return set.keySet().stream()
                .filter(name -> name.startsWith(PREFIX)
                        && !known.contains(name)
                        && !NOT_KEYS.contains(name)
                        && !name.startsWith("NEXUSD_HEADER_")
                        && !SERVICE_LINK_NAME.matcher(name).matches()
                        && !isServiceLink(name));
    }

    private List<String> prefixed() {
        return known.stream().filter(name -> name.startsWith(PREFIX)).toList();
    }

    private boolean isServiceLink(String name) {
        return name.endsWith("_PORT")
                && SERVICE_LINK_VALUE.matcher(set.getOrDefault(name, "")).matches();
    }

    private Problem problem(String name, String rule) {
        return new Problem(name, "", sourceOf.apply(name), rule);
    }

    /** True if a file with this name in a configuration directory contains the value of a key. */
    static boolean isName(KeyTable keys, String name) {
        return name.startsWith(PREFIX)
                || StatefulSetPeers.NAMES.contains(name)
                || keys.all().stream().anyMatch(key -> key.plainNames().contains(name));
    }
}
