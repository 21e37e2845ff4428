package io.nexusd.cli.command;

import io.nexusd.cli.CliException;
import io.nexusd.cli.render.Screen;
import io.nexusd.cli.render.Text;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Lists the commands, or shows the usage of one. */
@Command(
        name = "HELP",
        aliases = {"H", "?"},
        description = "Lists the commands, or shows the usage of one.")
public final class Help extends Subcommand {
    /** The minimum that picocli accepts. */
    private static final int MIN_USAGE_COLUMNS = 55;
    /** Longer lines are hard to read. */
    private static final int MAX_COLUMNS = 100;

    private static final int MIN_TEXT_COLUMNS = 20;

    @Spec
    private CommandSpec spec;

    @Parameters(arity = "0..*", paramLabel = "command", description = "A command, such as PUBLISH or MESH PEERS.")
    private List<String> command = List.of();

    @Override
    void run() {
        CommandLine found = spec.root().commandLine();
        if (command.isEmpty()) {
            output().lines(overview(found, output().screen()));
            return;
        }
        for (String word : command) {
            CommandLine next = found.getSubcommands().get(word);
            if (next == null) {
                throw new CliException(CliException.USAGE, "unknown command " + word + "; HELP lists all");
            }
            found = next;
        }
        output().lines(of(found, output().screen()));
    }

    /** Returns the usage of a command. */
    static List<String> of(CommandLine command, Screen screen) {
        int columns = screen.columns().getAsInt();
        if (columns > 0) {
            command.setUsageHelpWidth(Math.max(MIN_USAGE_COLUMNS, Math.min(columns, MAX_COLUMNS)));
        }
        return command.getUsageMessage().lines().toList();
    }

    /** Returns the list of all commands, including those of groups, and of the common options, with their descriptions. */
    static List<String> overview(CommandLine root, Screen screen) {
        int columns = screen.columns().getAsInt();
        Map<String, String> commands = new LinkedHashMap<>();
        collect(root, "", commands);
        Map<String, String> options = new LinkedHashMap<>();
        root.getCommandSpec().options().stream()
                .filter(option -> !option.hidden())
                .forEach(option -> options.put(
                        String.join(", ", option.names()) + (option.arity().max() > 0 ? " " + option.paramLabel() : ""),
                        String.join(" ", option.description())));
        List<String> text =
                new ArrayList<>(Text.wrap("nexusd-cli [-h HOST] [-p PORT] [OPTION …] [COMMAND …]", columns));
        text.add("");
        text.addAll(table(commands, columns));
        text.add("");
        text.addAll(table(options, columns));
        text.add("");
        text.addAll(Text.wrap(
                "Commands are case-insensitive. HELP COMMAND or COMMAND --help shows the options of a command. Without a command, a prompt opens.",
                columns));
        text.addAll(Text.wrap(
                "Exit codes: 0 done, 1 failed, 2 usage, 3 unreachable, 4 denied, 5 timed out, 6 rejected by the daemon.",
                columns));
        return text;
    }

    private static List<String> table(Map<String, String> descriptions, int columns) {
        int width =
                descriptions.keySet().stream().mapToInt(String::length).max().orElse(0);
        // If the terminal is too narrow for two columns, it wraps the lines itself.
        int textColumns = columns == 0 ? 0 : Math.max(MIN_TEXT_COLUMNS, columns - width - 4);
        List<String> text = new ArrayList<>();
        descriptions.forEach((name, description) -> {
            String before = "  " + name + " ".repeat(width - name.length() + 2);
            for (String line : Text.wrap(description, textColumns)) {
                text.add(before + line);
                before = " ".repeat(width + 4);
            }
        });
        return text;
    }

    /** Returns the commands of a group without their aliases. */
    public static List<CommandLine> distinct(CommandLine group) {
        return List.copyOf(new LinkedHashSet<>(group.getSubcommands().values()));
    }

    private static void collect(CommandLine group, String prefix, Map<String, String> lines) {
        for (CommandLine one : distinct(group)) {
            CommandSpec found = one.getCommandSpec();
            if (!one.getSubcommands().isEmpty()) {
                collect(one, prefix + found.name() + " ", lines);
                continue;
            }
            String aliases = found.aliases().length == 0 ? "" : " (" + String.join(", ", found.aliases()) + ")";
            lines.put(
                    prefix + found.name() + aliases,
                    String.join(" ", found.usageMessage().description()));
        }
    }

    /** Clears the terminal. */
    @Command(name = "CLEAR", description = "Clears the terminal.")
    static final class Clear extends Subcommand {
        @Override
        void run() {
            output().clear();
        }
    }

    /** Ends the prompt. */
    @Command(
            name = "QUIT",
            aliases = {"Q", "EXIT"},
            description = "Ends the prompt.")
    static final class Quit extends Subcommand {
        @Override
        void run() {
            context().quit();
        }
    }
}
