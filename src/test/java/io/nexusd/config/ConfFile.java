package io.nexusd.config;

import static java.util.Map.entry;

import io.nexusd.config.keys.Keys;
import io.nexusd.config.schema.Key;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Writes the keys of {@code conf/nexusd.yaml}, each with a comment. Values are commented out, so that a copy of the file pins no default. */
final class ConfFile {
    static final Path FILE = Path.of("conf", "nexusd.yaml");

    /** What the names of sections do not tell. */
    static final Map<String, String> SECTIONS = Map.ofEntries(
            entry("mesh", "The listener for other nodes."),
            entry("app", "The listener for applications."),
            entry("admin", "The HTTP server for probes, metrics and views."),
            entry("connections", "Connections to any of the listeners above."),
            entry(
                    "tls",
                    "Certificates, for links to other nodes and for all listeners. Files are read again when they change; new"
                            + " connections use the new content, and links are renewed one after the other."),
            entry(
                    "auth",
                    "Credentials of applications. A call may have a token (authorization: Bearer TOKEN); otherwise the"
                            + " certificate of the connection or the user behind a unix socket identifies the caller."),
            entry("history", "What subscriptions resume from, and for how long."),
            entry("retained", "The last retained message of each topic, for later subscribers."),
            entry("jobs", "Messages for consumer groups of workers."),
            entry("tracing", "OpenTelemetry spans (publish, route, forward, deliver)."));

    private static final int WIDTH = 130;

    private ConfFile() {}

    /** Returns the text of the file with the same first comment, and new keys. */
    static String updated(String file) {
        StringBuilder text = new StringBuilder(file.substring(0, file.indexOf("\n\n") + 1));
        String previous = "";
        for (Key<?> key : Keys.ALL) {
            List<String> names = List.of(key.path().split("\\.", -1));
            int depth = names.size() - 1;
            for (int i = 0; i < depth; i++) {
                String section = String.join(".", names.subList(0, i + 1));
                if (!previous.startsWith(section + ".")) {
                    text.append(i == 0 ? "\n" : "");
                    comment(text, i, SECTIONS.getOrDefault(section, ""));
                    text.append("  ".repeat(i)).append(names.get(i)).append(":\n");
                }
            }
            boolean isFixed = key.defaultNote().isEmpty();
            comment(text, depth, key.effect() + " " + key.detail());
            comment(
                    text,
                    depth,
                    "Value: " + key.type().rule() + "." + (isFixed ? "" : " Not set: " + key.shownDefault() + "."));
            text.append("  ".repeat(depth)).append(names.get(depth)).append(':');
            text.append(isFixed ? " # " + key.defaultText() : "").append('\n');
            previous = key.path();
        }
        return text.toString();
    }

    private static void comment(StringBuilder text, int depth, String sentences) {
        if (sentences.isBlank()) {
            return;
        }
        String start = "  ".repeat(depth) + "#";
        StringBuilder line = new StringBuilder(start);
        for (String word : sentences.strip().split(" ", -1)) {
            if (line.length() + 1 + word.length() > WIDTH) {
                text.append(line).append('\n');
                line = new StringBuilder(start);
            }
            line.append(' ').append(word);
        }
        text.append(line).append('\n');
    }
}
