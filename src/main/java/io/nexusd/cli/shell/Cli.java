package io.nexusd.cli.shell;

import com.google.protobuf.ByteString;
import io.nexusd.cli.CliException;
import io.nexusd.cli.command.CommandContext;
import io.nexusd.cli.command.Commands;
import io.nexusd.cli.command.Help;
import io.nexusd.cli.render.Output;
import io.nexusd.cli.render.Screen;
import io.nexusd.model.JobBackup;
import io.nexusd.model.Signals;
import io.nexusd.transport.connect.ClientClasses;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/**
 * The command line client. It runs the command in its arguments; without one it reads commands from a prompt if it has a terminal,
 * and otherwise from standard input, one a line.
 */
public final class Cli {
    /** The code that shells report for SIGINT. */
    private static final int INTERRUPTED = 130;

    private Cli() {}

    /**
     * Runs the client.
     *
     * @param out receives the data; a failed write ends the command
     * @return the exit code: 0 done, 1 failed, 2 usage, 3 unreachable, 4 denied, 5 timed out, 6 rejected by the daemon, 141 if the
     *     reader of standard output has closed it
     */
    public static int run(String[] args, InputStream in, OutputStream out, PrintStream err, JobBackup.Opener backups) {
        for (int i = 0; i < args.length; i++) {
            if (args[i].indexOf(0xFFFD) >= 0) {
                err.println(
                        "nexusd-cli: argument " + (i + 1)
                                + " has characters that the locale of this process cannot decode; write it in UTF-8, and start with a UTF-8 locale, such as LC_ALL=C.UTF-8");
                return CliException.USAGE;
            }
        }
        disableUnusedFeatures();
        CompletableFuture<Void> libraries = ClientClasses.initialize();
        Screen screen = Screen.detect();
        try (CommandContext context = new CommandContext(in, new Output(out, err, screen, false))) {
            context.backups(backups);
            CommandLine commands = Commands.parser(context, List.of(args));
            boolean needsPrompt = needsPrompt(commands, args);
            libraries.join();
            if (needsPrompt) {
                return prompt(context, commands, args, screen);
            }
            Signals.handle("INT", () -> {
                if (!context.interrupt()) {
                    Runtime.getRuntime().halt(INTERRUPTED);
                }
            });
            return commands.execute(args);
        }
    }

    /** Returns the model of all commands, from which manual pages and completion scripts are generated. */
    public static CommandLine commandLine() {
        CommandLine commands = Commands.parser(new CommandContext(
                InputStream.nullInputStream(),
                new Output(OutputStream.nullOutputStream(), System.err, Screen.detect(), false)));
        // HELP without its alias "?", which cannot be part of the name of a shell function.
        commands.getCommandSpec().removeSubcommand("HELP");
        CommandLine help = new CommandLine(new Help());
        help.getCommandSpec().aliases("H");
        Commands.addHelp(help);
        return commands.addSubcommand(help);
    }

    /** Turns off features that cost time at start. The libraries read these properties when they are loaded. */
    private static void disableUnusedFeatures() {
        System.setProperty("slf4j.provider", "org.slf4j.helpers.NOP_FallbackServiceProvider");
        System.setProperty("slf4j.internal.verbosity", "WARN");
        System.setProperty("vertx.logger-delegate-factory-class-name", "io.vertx.core.logging.SLF4JLogDelegateFactory");
        System.setProperty("vertx.disableDnsResolver", "true");
        System.setProperty("vertx.disableMetrics", "true");
        System.setProperty("io.netty.jfr.enabled", "false");
        System.setProperty("picocli.disable.closures", "true");
        System.setProperty("picocli.converters.excludes", "java.sql.*");
    }

    /** True if the arguments name no command. Arguments that cannot be parsed count as a command, whose error is reported. */
    private static boolean needsPrompt(CommandLine commands, String[] args) {
        try {
            CommandLine.ParseResult parsed = commands.parseArgs(args);
            return !parsed.hasSubcommand()
                    && !parsed.hasMatchedOption("--help")
                    && !parsed.hasMatchedOption(Commands.VERSION);
        } catch (ParameterException e) {
            return false;
        }
    }

    private static int prompt(CommandContext context, CommandLine commands, String[] args, Screen screen) {
        try {
            ((Commands) commands.getCommandSpec().userObject()).applyToContext();
            if (!screen.terminal() || System.console() == null) {
                return script(context, commands);
            }
        } catch (CliException e) {
            context.output().note("nexusd-cli: " + e.getMessage());
            return e.exitCode();
        }
        return new Shell(context, commands).run();
    }

    /** Runs the commands on standard input until one fails. */
    private static int script(CommandContext context, CommandLine commands) {
        // Each line is decoded by itself, so that the lines before an invalid one still run.
        BufferedReader lines =
                new BufferedReader(new InputStreamReader(context.inForScript(), StandardCharsets.ISO_8859_1));
        try {
            String line;
            while (!context.isQuitting() && (line = lines.readLine()) != null) {
                List<String> words = CommandTokenizer.split(utf8(line));
                int code = words.isEmpty() ? 0 : commands.execute(words.toArray(String[]::new));
                if (code != 0) {
                    return code;
                }
            }
            return 0;
        } catch (IOException e) {
            context.output().note("nexusd-cli: standard input cannot be read: " + e.getMessage());
            return CliException.FAILED;
        }
    }

    private static String utf8(String bytes) {
        ByteString line = ByteString.copyFrom(bytes, StandardCharsets.ISO_8859_1);
        if (!line.isValidUtf8()) {
            throw new CliException(CliException.USAGE, "a line of standard input is not UTF-8; convert the script");
        }
        return line.toStringUtf8();
    }
}
