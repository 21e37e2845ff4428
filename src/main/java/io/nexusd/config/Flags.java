package io.nexusd.config;

import io.nexusd.config.keys.DiscoveryKeys;
import io.nexusd.config.keys.Keys;
import io.nexusd.config.schema.Key;
import io.nexusd.config.schema.Removal;
import io.nexusd.config.schema.SafeValue;
import io.nexusd.config.schema.Suggestion;
import io.nexusd.config.source.Problem;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.ArgGroupSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.PicocliException;

/** The command line flags of the daemon: those in the table of keys, and a few that are not keys. */
final class Flags {
    static final String CONFIG = "--config";
    static final String CHECK_CONFIG = "--check-config";
    static final String HELP = "--help";
    static final String HELP_ALL = "--help-all";
    static final String VERSION = "--version";
    private static final int HELP_WIDTH = 110;

    /**
     * A parsed command line.
     *
     * @param values values by flag
     * @param switches flags without a value
     */
    record Given(Map<String, String> values, Set<String> switches, List<Problem> problems) {}

    private Flags() {}

    static Given parse(String[] args) {
        // Most command lines are pairs of a flag and its value. Without the parser a daemon starts a sixth faster.
        Set<String> unused = new HashSet<>(Set.of(CONFIG));
        Keys.ALL.forEach(key -> unused.addAll(key.flags()));
        Map<String, String> values = new LinkedHashMap<>();
        for (int i = 0; i < args.length; i += 2) {
            if (!unused.remove(args[i]) || i + 1 == args.length || args[i + 1].startsWith("-")) {
                return parseAny(args);
            }
            values.put(args[i], args[i + 1]);
        }
        return new Given(values, Set.of(), List.of());
    }

    /** Parses any command line. */
    static Given parseAny(String[] args) {
        CommandSpec spec = spec();
        spec.parser()
                .collectErrors(true)
                .unmatchedArgumentsAllowed(true)
                .unmatchedOptionsArePositionalParams(false)
                .overwrittenOptionsAllowed(true);
        CommandLine commandLine = new CommandLine(spec).setExpandAtFiles(false).setInterpolateVariables(false);
        List<Problem> problems = new ArrayList<>();
        ParseResult result;
        try {
            result = commandLine.parseArgs(args);
        } catch (PicocliException e) {
            problems.add(new Problem("command line", "", "", SafeValue.plain(String.valueOf(e.getMessage()))));
            return new Given(Map.of(), Set.of(), problems);
        }
        problems.addAll(errors(result));
        problems.addAll(unknown(spec, result.unmatched()));
        return new Given(values(result), switches(result), problems);
    }

    /** Returns the text of {@code --help-all}. */
    static String fullHelp() {
        return new CommandLine(spec()).getUsageMessage(CommandLine.Help.Ansi.OFF);
    }

    static CommandSpec spec() {
        CommandSpec spec = CommandSpec.create().name("nexusd");
        spec.usageMessage()
                .width(HELP_WIDTH)
                .customSynopsis("nexusd [COMMAND] [FLAG]...")
                .description(
                        "A brokerless publish/subscribe daemon: gRPC for applications, direct links between nodes.%n"
                                + "%nCommands:%n" + FlagHelp.commandList().replace("\n", "%n")
                                + "%nWithout a command, it runs the daemon. Precedence: flag, environment, file, default.%n")
                .footer(FlagHelp.footer());
        spec.addOption(OptionSpec.builder(CONFIG)
                .arity("1")
                .type(String.class)
                .paramLabel("PATH")
                .description(
                        "YAML file, or a directory that contains " + Keys.TABLE.fileName()
                                + " or a file for each key with the name of its environment variable."
                                + " Environment: NEXUSD_CONFIG. Default: conf/nexusd.yaml or /etc/nexusd/nexusd.yaml, if it exists.")
                .build());
        spec.addOption(toggle(
                "Validates the configuration, prints it with the source of each value, and exits.", CHECK_CONFIG));
        spec.addOption(toggle("Prints the commands and the usual flags, and exits.", "-h", HELP));
        spec.addOption(toggle("Prints all flags and keys, and exits.", HELP_ALL));
        spec.addOption(toggle("Prints the version and exits.", "-V", VERSION));
        flagsBySection().forEach((section, keysByFlag) -> {
            ArgGroupSpec.Builder group =
                    ArgGroupSpec.builder().validate(false).heading("%n" + FlagHelp.heading(section) + "%n");
            keysByFlag.forEach((flag, keys) -> group.addArg(option(flag, keys)));
            spec.addArgGroup(group.build());
        });
        for (Removal removal : Keys.TABLE.removals()) {
            if (removal.value().isEmpty()) {
                removal.key()
                        .flags()
                        .forEach(flag -> spec.addOption(option(flag, List.of(removal.key())).toBuilder()
                                .hidden(true)
                                .build()));
            }
        }
        return spec;
    }

    private static Map<String, Map<String, List<Key<?>>>> flagsBySection() {
        Map<String, List<Key<?>>> byFlag = new LinkedHashMap<>();
        for (Key<?> key : Keys.ALL) {
            key.flags()
                    .forEach(flag ->
                            byFlag.computeIfAbsent(flag, f -> new ArrayList<>()).add(key));
        }
        Map<String, Map<String, List<Key<?>>>> bySection = new LinkedHashMap<>();
        byFlag.forEach((flag, keys) -> bySection
                .computeIfAbsent(keys.get(0).section(), s -> new LinkedHashMap<>())
                .put(flag, keys));
        return bySection;
    }

    private static OptionSpec toggle(String description, String... names) {
        return OptionSpec.builder(names)
                .arity("0")
                .type(boolean.class)
                .description(description)
                .build();
    }

    private static OptionSpec option(String flag, List<Key<?>> keys) {
        boolean isSwitch = keys.get(0) == DiscoveryKeys.MULTICAST_ENABLED;
        return OptionSpec.builder(flag)
                .arity(isSwitch ? "0..1" : "1")
                .fallbackValue(isSwitch ? "true" : "")
                .type(List.class)
                .auxiliaryTypes(String.class)
                .paramLabel(FlagHelp.label(keys.get(0)))
                .description(FlagHelp.description(keys))
                .build();
    }

    private static Map<String, String> values(ParseResult result) {
        Map<String, String> values = new LinkedHashMap<>();
        for (Key<?> key : Keys.TABLE.withRemovedKeys().all()) {
            for (String flag : key.flags()) {
                if (result.hasMatchedOption(flag)) {
                    List<String> texts = result.matchedOption(flag).stringValues();
                    if (!texts.isEmpty()) {
                        // Lists from several flags are joined; of other values the last one applies.
                        values.put(flag, key.type().isList() ? String.join(",", texts) : texts.get(texts.size() - 1));
                    }
                }
            }
        }
        if (result.hasMatchedOption(CONFIG)) {
            List<String> texts = result.matchedOption(CONFIG).stringValues();
            if (!texts.isEmpty()) {
                values.put(CONFIG, texts.get(texts.size() - 1));
            }
        }
        return values;
    }

    private static Set<String> switches(ParseResult result) {
        Set<String> switches = new LinkedHashSet<>();
        for (String name : List.of(HELP, HELP_ALL, VERSION, CHECK_CONFIG)) {
            if (result.hasMatchedOption(name)) {
                switches.add(name);
            }
        }
        return switches;
    }

    private static List<Problem> errors(ParseResult result) {
        List<Problem> problems = new ArrayList<>();
        for (Exception error : result.errors()) {
            if (error instanceof MissingParameterException missing
                    && !missing.getMissing().isEmpty()) {
                String flag = missing.getMissing().get(0) instanceof OptionSpec option
                        ? option.longestName()
                        : "command line";
                problems.add(new Problem(flag, "", "command line", "needs a value"));
            } else {
                problems.add(new Problem("command line", "", "", SafeValue.plain(String.valueOf(error.getMessage()))));
            }
        }
        return problems;
    }

    /** Says how to set the key that an unknown flag spells, as {@code --jobs-min-copies} does. */
    private static Optional<String> keyOf(String flag) {
        return Keys.ALL.stream()
                .filter(key -> ("--" + key.path().replace('.', '-')).equals(flag.replace('.', '-')))
                .findFirst()
                .map(key -> key.flags().isEmpty()
                        ? "; set " + key.path() + " in the file, or the variable " + key.environmentName()
                        : "; did you mean '" + key.flags().get(0) + "'?");
    }

    /** Reports unknown flags. A word after an unknown flag is not reported, since it is probably the value. */
    private static List<Problem> unknown(CommandSpec spec, List<String> unmatched) {
        Set<String> known = new TreeSet<>(spec.optionsMap().keySet());
        List<Problem> problems = new ArrayList<>();
        boolean afterFlag = false;
        for (String word : unmatched) {
            boolean flag = word.startsWith("-") && word.length() > 1;
            if (flag) {
                String name = word.contains("=") ? word.substring(0, word.indexOf('=')) : word;
                problems.add(new Problem(
                        name,
                        "",
                        "command line",
                        "is not a flag" + keyOf(name).orElseGet(() -> Suggestion.near(name, known))
                                + " (--help-all lists all)"));
            } else if (!afterFlag) {
                problems.add(new Problem(
                        word,
                        "",
                        "command line",
                        FlagHelp.COMMANDS.containsKey(word)
                                ? "is a command, which must be the first argument"
                                : "is neither a command nor a flag"
                                        + Suggestion.near(word, FlagHelp.COMMANDS.keySet())));
            }
            afterFlag = flag;
        }
        return problems;
    }
}
