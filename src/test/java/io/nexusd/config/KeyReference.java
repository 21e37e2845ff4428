package io.nexusd.config;

import io.nexusd.config.keys.Keys;
import io.nexusd.config.schema.Key;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the tables of keys at the end of the page about the configuration. */
final class KeyReference {
    static final Path FILE = Path.of("docs/reference/configuration.md");

    private static final String MARK = "<!-- scripts/nexusd-keys writes the rest of this page. -->\n";

    private KeyReference() {}

    /** Returns the text of the page with new tables. */
    static String updated(String page) {
        StringBuilder text = new StringBuilder(page.substring(0, page.indexOf(MARK))).append(MARK);
        String section = "";
        for (Key<?> key : Keys.ALL) {
            if (!key.section().equals(section)) {
                section = key.section();
                text.append("\n### ").append(section).append("\n\n");
                if (ConfFile.SECTIONS.containsKey(section)) {
                    text.append(ConfFile.SECTIONS.get(section)).append("\n\n");
                }
                text.append("| key, other names | default | effect |\n|---|---|---|\n");
            }
            text.append(row(key));
        }
        return text.toString();
    }

    private static String row(Key<?> key) {
        String names = Stream.of(List.of(key.path()), key.flags(), key.plainNames())
                .flatMap(List::stream)
                .map(KeyReference::code)
                .collect(Collectors.joining(", "));
        return Stream.of(
                        names,
                        key.defaultNote().isEmpty() ? code(key.defaultText()) : key.defaultNote(),
                        plain((key.effect() + " " + key.detail()).strip()
                                + choices(key.type().rule())))
                .collect(Collectors.joining(" | ", "| ", " |\n"))
                .replace("|  |", "| |");
    }

    /** Ranges and lengths are left to the sample file, to which the page links. */
    private static String choices(String rule) {
        if (rule.startsWith("one of ") || rule.startsWith("host:port")) {
            return " Value: " + rule.replaceFirst("^one of ", "") + ".";
        }
        return rule.startsWith("the path of a file;") ? " A file." : "";
    }

    private static String plain(String text) {
        return text.replaceAll("[|*<]", "\\\\$0");
    }

    private static String code(String text) {
        return "`" + text + "`";
    }
}
