package io.nexusd.config;

import io.nexusd.config.keys.Keys;
import io.nexusd.config.schema.ValueType;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Determines the name of this host. DNS is not used, since a query could block for a long time. */
final class HostName {
    private static final int MAX_BYTES = 1024;
    private static final List<Path> FILES = List.of(Path.of("/proc/sys/kernel/hostname"), Path.of("/etc/hostname"));

    private HostName() {}

    /** Returns the first valid name from HOSTNAME, COMPUTERNAME and the kernel, or else {@code localhost}. */
    static String find(Map<String, String> environment) {
        ValueType<String> type = Keys.NODE_NAME.type();
        for (String variable : List.of("HOSTNAME", "COMPUTERNAME")) {
            Optional<String> name =
                    type.parse(environment.getOrDefault(variable, "").strip()).value();
            if (name.isPresent()) {
                return name.get();
            }
        }
        for (Path file : FILES) {
            Optional<String> name = type.parse(firstLine(file)).value();
            if (name.isPresent()) {
                return name.get();
            }
        }
        return "localhost";
    }

    private static String firstLine(Path file) {
        if (!Files.isRegularFile(file)) {
            return "";
        }
        try (var in = Files.newInputStream(file)) {
            String text = new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8);
            return text.lines().findFirst().orElse("").strip();
        } catch (IOException e) {
            return "";
        }
    }
}
