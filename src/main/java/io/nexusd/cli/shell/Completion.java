package io.nexusd.cli.shell;

import io.nexusd.cli.command.Help;
import io.nexusd.cli.render.Text;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** Completes a word of a command line: a command, an option, or a name that the daemon knows. */
final class Completion {
    /** The names that the daemon knows, fetched on demand. */
    interface NameSource {
        List<String> topics();

        List<String> peers();

        List<String> endpoints();

        List<String> clients();
    }

    /** The kind of a command's arguments. */
    private enum Argument {
        TOPICS,
        CLIENTS,
        ENDPOINTS,
        KEYS,
        LEVELS,
        SECTIONS,
        COMMANDS
    }

    private static final Map<String, Argument> ARGUMENTS = Map.ofEntries(
            Map.entry("PUBLISH", Argument.TOPICS),
            Map.entry("SUBSCRIBE", Argument.TOPICS),
            Map.entry("MONITOR", Argument.TOPICS),
            Map.entry("EXPLAIN", Argument.TOPICS),
            Map.entry("PUBSUB NUMSUB", Argument.TOPICS),
            Map.entry("PUBSUB RETAINED", Argument.TOPICS),
            Map.entry("CLIENT INFO", Argument.CLIENTS),
            Map.entry("CONNECT", Argument.ENDPOINTS),
            Map.entry("DEBUG OBJECT", Argument.KEYS),
            Map.entry("DEBUG LOG", Argument.LEVELS),
            Map.entry("INFO", Argument.SECTIONS),
            Map.entry("HELP", Argument.COMMANDS));

    private final CommandLine root;
    private final NameSource names;

    Completion(CommandLine root, NameSource names) {
        this.root = root;
        this.names = names;
    }

    /**
     * Returns the completions of the last word.
     *
     * @param words the words up to the cursor; the last one is empty after a space
     */
    List<String> candidates(List<String> words) {
        String prefix = words.isEmpty() ? "" : words.get(words.size() - 1);
        CommandLine command = root;
        List<String> path = new ArrayList<>();
        boolean inArguments = false;
        for (String word : words.subList(0, Math.max(0, words.size() - 1))) {
            CommandLine next = inArguments ? null : command.getSubcommands().get(word);
            if (next != null) {
                command = next;
                path.add(next.getCommandName());
            } else if (!word.startsWith("-")) {
                inArguments = true;
            }
        }
        Set<String> all = new LinkedHashSet<>();
        if (prefix.startsWith("-")) {
            command.getCommandSpec().options().forEach(option -> all.addAll(optionNames(option)));
        } else if (!command.getSubcommands().isEmpty()) {
            Help.distinct(command).forEach(one -> all.add(one.getCommandName()));
        } else {
            all.addAll(arguments(ARGUMENTS.get(String.join(" ", path))));
        }
        return all.stream()
                .map(Text::safe)
                .map(candidate -> inCaseOf(prefix, candidate))
                .filter(candidate -> candidate.startsWith(prefix))
                .toList();
    }

    private static List<String> optionNames(OptionSpec option) {
        return Stream.of(option.names())
                .filter(name -> name.startsWith("--") || option.names().length == 1)
                .toList();
    }

    private List<String> arguments(Argument argument) {
        if (argument == null) {
            return List.of();
        }
        return switch (argument) {
            case TOPICS -> names.topics();
            case CLIENTS -> names.clients();
            case ENDPOINTS -> names.endpoints();
            case KEYS -> {
                Set<String> keys = new TreeSet<>(names.topics());
                keys.addAll(names.peers());
                keys.addAll(names.clients());
                yield List.copyOf(keys);
            }
            case LEVELS -> List.of("TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL");
            case SECTIONS -> List.of("SERVER", "STATS", "MEMORY", "CONFIG", "ALL");
            case COMMANDS ->
                Help.distinct(root).stream().map(CommandLine::getCommandName).toList();
        };
    }

    /** Completes keywords in the case of the prefix. Commands and levels are case-insensitive; names from the daemon are not. */
    private static String inCaseOf(String prefix, String candidate) {
        boolean isLowerCase = !prefix.isEmpty() && prefix.equals(prefix.toLowerCase(Locale.ROOT));
        boolean isKeyword = candidate.equals(candidate.toUpperCase(Locale.ROOT)) && !candidate.startsWith("-");
        String lower = candidate.toLowerCase(Locale.ROOT);
        return isLowerCase && isKeyword && lower.startsWith(prefix) ? lower : candidate;
    }
}
