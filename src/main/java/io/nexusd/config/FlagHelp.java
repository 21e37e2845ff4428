package io.nexusd.config;

import io.nexusd.config.keys.DiscoveryKeys;
import io.nexusd.config.keys.Keys;
import io.nexusd.config.schema.Key;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The texts of {@code --help} and {@code --help-all}. */
final class FlagHelp {
    private static final Map<String, String> HEADINGS = Map.ofEntries(
            Map.entry("cluster", "Cluster:"),
            Map.entry("mqtt", "Listener for MQTT clients:"),
            Map.entry("data", "Storage:"),
            Map.entry("node", "This node:"),
            Map.entry("mesh", "Listener for other nodes:"),
            Map.entry("app", "Listener for applications:"),
            Map.entry("admin", "Probes and metrics:"),
            Map.entry("discovery", "Discovery by multicast:"),
            Map.entry("peers", "Configured peers:"),
            Map.entry("delivery", "Delivery:"),
            Map.entry("history", "Resuming:"),
            Map.entry("log", "Logging:"));

    /** The commands of the program, each with its purpose. */
    static final Map<String, String> COMMANDS = commands();

    /** Together with the commands, it fits a terminal of 80 by 24. */
    private static final String USUAL_FLAGS = """
            Without a command, it runs the daemon. The usual flags:
              --config PATH            YAML file with any keys; --check-config validates it
              --cluster ID             names the mesh, and opens it to other hosts
              --peers HOST:PORT,...    other nodes, if multicast is unavailable
              --advertise ADDRESS      the address that other nodes dial
              --data-dir DIR           where jobs, sessions and values are kept, or memory
              --role server|sidecar    a sidecar leaves that state to the servers
              --app-bind ADDRESS       0.0.0.0 accepts applications from other hosts
              --app-port PORT          5672; also --mesh-port, --admin-port and --mqtt-port
            nexusd --help-all lists all flags and keys; nexusd COMMAND --help explains one.
            """;

    private FlagHelp() {}

    private static Map<String, String> commands() {
        Map<String, String> all = new LinkedHashMap<>();
        all.put("cli", "publishes, subscribes, runs jobs and inspects a mesh (nexusd-cli)");
        all.put("demo", "runs a mesh in this process, and kills a node without losing a job");
        all.put("bench", "measures the throughput and latency of a running daemon");
        all.put("certs", "creates a certificate authority and certificates");
        all.put("token", "creates a token for a client");
        all.put("acl", "checks what access rules allow");
        all.put("backup", "copies a data directory, also of a running daemon");
        all.put("restore", "creates a data directory from a backup");
        all.put("data", "shows what a data directory or a backup contains");
        return Collections.unmodifiableMap(all);
    }

    /** Returns the text of {@code --help}. */
    static String summary() {
        return "Usage: nexusd [COMMAND] [FLAG]...\n" + commandList() + "\n" + USUAL_FLAGS;
    }

    static String commandList() {
        return COMMANDS.entrySet().stream()
                .map(command -> String.format(Locale.ROOT, "  %-9s %s", command.getKey(), command.getValue()))
                .collect(Collectors.joining("\n", "", "\n"));
    }

    static String heading(String section) {
        return HEADINGS.getOrDefault(section, section + ":");
    }

    static String label(Key<?> key) {
        if (key.type().isList()) {
            return "HOST:PORT,...";
        }
        if (Set.of("ms", "s").contains(key.unit())) {
            return "TIME";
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
