package io.nexusd.config;

import io.nexusd.config.keys.DiscoveryKeys;
import io.nexusd.config.keys.Keys;
import io.nexusd.config.schema.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** The texts of {@code --help}. */
final class FlagHelp {
    private static final Map<String, String> HEADINGS = Map.of(
            "cluster", "Cluster:",
            "node", "This node:",
            "mesh", "Listener for other nodes:",
            "app", "Listener for applications:",
            "admin", "Probes and metrics:",
            "discovery", "Discovery by multicast:",
            "peers", "Configured peers:",
            "delivery", "Delivery:",
            "history", "History and resuming:",
            "log", "Logging:");

    private FlagHelp() {}

    static String heading(String section) {
        return HEADINGS.getOrDefault(section, section + ":");
    }

    static String label(Key<?> key) {
        if (key.type().isList()) {
            return "HOST:PORT,...";
        }
        return key.unit().isEmpty() ? "VALUE" : key.unit().toUpperCase(Locale.ROOT);
    }

    static String description(List<Key<?>> keys) {
        Key<?> first = keys.get(0);
        String others = keys.stream()
                .skip(1)
                .map(key ->
                        " Also sets " + key.path() + " unless " + key.flags().get(0) + " is given.")
                .collect(Collectors.joining());
        List<String> names = new ArrayList<>(List.of(first.environmentName()));
        names.addAll(first.plainNames());
        String withoutValue = first == DiscoveryKeys.MULTICAST_ENABLED ? " Without a value: true." : "";
        String text = first.effect() + others + withoutValue + " Value: "
                + first.type().rule() + ". Default: " + first.shownDefault() + ". Environment: "
                + String.join(" or ", names) + ".";
        return text.replace("%", "%%");
    }

    /** Returns the keys without a flag, the variables of a StatefulSet and the exit codes. */
    static String[] footer() {
        List<String> lines = new ArrayList<>();
        lines.add("");
        lines.add("Keys without a flag, for the file and the environment:");
        for (Key<?> key : Keys.ALL) {
            if (key.flags().isEmpty()) {
                lines.add("  " + key.path() + " (" + key.environmentName() + "): " + key.effect() + " Default: "
                        + key.shownDefault() + ".");
            }
        }
        lines.add("");
        lines.add(
                "REPLICA_COUNT, SERVICE_NAME and POD_NAME in the environment together define the static peers of a StatefulSet.");
        lines.add("Exit codes: 0 stopped on request, 1 failed, 2 wrong usage or configuration.");
        return lines.stream().map(line -> line.replace("%", "%%")).toArray(String[]::new);
    }
}
