package io.nexusd.cli;

import io.nexusd.model.FalseSpace;
import io.nexusd.model.Yaml;
import io.nexusd.security.CredentialFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The profile of a user, {@code ~/.config/nexusd/cli.yaml}: values for the options of {@link SecurityOptions}, by their names without the
 * dashes.
 */
record Profile(Map<String, String> values) {
    private static final Set<String> NAMES = Set.of("tls", "ca", "cert", "key", "server-name", "token-file", "socket");

    Profile {
        values = Map.copyOf(values);
    }

    /** Reads the profile; it is empty if there is no file. */
    static Profile read(Map<String, String> environment) {
        String home = environment.get("HOME");
        String configured = environment.get("XDG_CONFIG_HOME");
        if (home == null && configured == null) {
            return new Profile(Map.of());
        }
        Path directory = configured == null || configured.isEmpty() ? Path.of(home, ".config") : Path.of(configured);
        Path file = directory.resolve("nexusd").resolve("cli.yaml");
        return Files.isRegularFile(file) ? parsed(file) : new Profile(Map.of());
    }

    private static Profile parsed(Path file) {
        Map<String, String> values = new TreeMap<>();
        try {
            String text = CredentialFiles.text(file.toString());
            FalseSpace.find(text).ifPresent(space -> {
                throw new CliException(CliException.USAGE, file + " line " + space.line() + " " + space.problem());
            });
            Yaml root = Yaml.parse(text);
            if (isSet(root) && !root.isMapping()) {
                throw notEntries(file);
            }
            root.entries().stream()
                    .filter(entry -> isSet(entry.value()))
                    .forEach(entry -> values.put(text(file, entry.key()), text(file, entry.value())));
        } catch (Yaml.Invalid e) {
            // The message of the parser quotes the line, which may have a secret.
            throw new CliException(
                    CliException.USAGE,
                    file + " is not valid YAML in line " + e.line() + "; write entries such as 'ca: /path/ca.crt'");
        } catch (IOException e) {
            throw new CliException(CliException.USAGE, file + " cannot be read: " + e.getMessage());
        }
        for (String name : values.keySet()) {
            if (!NAMES.contains(name)) {
                throw new CliException(
                        CliException.USAGE, file + ": '" + name + "' is unknown; it must be one of " + NAMES);
            }
        }
        return new Profile(values);
    }

    private static boolean isSet(Yaml node) {
        return !node.isOfType("null");
    }

    private static String text(Path file, Yaml node) {
        if (!node.isText()) {
            throw notEntries(file);
        }
        return node.isOfType("bool") ? String.valueOf(node.text().matches("(?i)true|yes|on")) : node.text();
    }

    private static CliException notEntries(Path file) {
        return new CliException(CliException.USAGE, file + " must have entries such as 'ca: /path/ca.crt'");
    }

    /** Returns a value, null if it is not set. */
    String get(String name) {
        return values.get(name);
    }
}
