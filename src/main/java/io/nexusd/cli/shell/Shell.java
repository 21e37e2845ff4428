package io.nexusd.cli.shell;

import io.nexusd.cli.CliException;
import io.nexusd.cli.command.CommandContext;
import io.nexusd.cli.render.Screen;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jline.reader.Candidate;
import org.jline.reader.Completer;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.DefaultParser;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;
import picocli.CommandLine;

/**
 * The interactive prompt, with history and completion. Ctrl-C ends the running command or clears the line; Ctrl-D ends the prompt.
 * No other class loads JLine's reader and terminal, which would slow down the start of a single command.
 */
final class Shell {
    private static final String HISTORY = "NEXUSD_CLI_HISTORY";

    private final CommandContext context;
    private final CommandLine commands;

    Shell(CommandContext context, CommandLine commands) {
        this.context = context;
        this.commands = commands;
    }

    int run() {
        try (Terminal terminal = TerminalBuilder.builder()
                .system(true)
                // The native library has to be unpacked to a file; without it JLine runs stty.
                .jni(Files.isWritable(Path.of(System.getProperty("java.io.tmpdir"))))
                .nativeSignals(true)
                // The probe for this feature would take a late reply of the terminal for typed text.
                .graphemeCluster(false)
                .build()) {
            context.output(context.output().withScreen(new Screen(terminal::getWidth, true)));
            LineReaderBuilder builder = LineReaderBuilder.builder()
                    .terminal(terminal)
                    .appName("nexusd-cli")
                    .completer(completer(new Completion(commands, new DaemonNames(context))))
                    .parser(new DefaultParser())
                    .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
                    .option(LineReader.Option.INSERT_TAB, false);
            HistoryFile.find(System.getenv(HISTORY), System.getProperty("user.home", "."))
                    .ifPresent(file -> builder.variable(LineReader.HISTORY_FILE, file));
            LineReader reader = builder.build();
            greet();
            while (!context.isQuitting()) {
                read(terminal, reader);
            }
            return 0;
        } catch (EndOfFileException e) {
            return 0;
        } catch (IOException e) {
            throw new CliException(CliException.FAILED, "the terminal cannot be used: " + e.getMessage());
        }
    }

    private void greet() {
        try {
            context.daemon();
        } catch (CliException e) {
            context.output().note(e.getMessage());
        }
        context.output().note("HELP lists the commands, Tab completes, Ctrl-D ends.");
    }

    private void read(Terminal terminal, LineReader reader) {
        List<String> words;
        try {
            words = CommandTokenizer.split(reader.readLine(prompt()));
        } catch (UserInterruptException e) {
            return;
        } catch (CliException e) {
            context.output().note(e.getMessage());
            return;
        }
        if (words.isEmpty()) {
            return;
        }
        Thread running = Thread.currentThread();
        Terminal.SignalHandler before = terminal.handle(Terminal.Signal.INT, signal -> {
            if (!context.interrupt()) {
                running.interrupt();
            }
        });
        try {
            commands.execute(words.toArray(String[]::new));
        } finally {
            terminal.handle(Terminal.Signal.INT, before);
            // Clear the flag, so that it does not interrupt the next command.
            boolean interrupted = Thread.interrupted();
            if (interrupted) {
                context.output().note("interrupted");
            }
        }
    }

    private String prompt() {
        return context.isConnected() ? context.addresses() + "> " : "not connected> ";
    }

    private static Completer completer(Completion completion) {
        return (reader, line, candidates) -> {
            List<String> words = line.words().subList(0, line.wordIndex() + 1);
            String begun = line.word().substring(0, line.wordCursor());
            List<String> upToCursor = new ArrayList<>(words.subList(0, line.wordIndex()));
            upToCursor.add(begun);
            completion.candidates(upToCursor).forEach(text -> candidates.add(new Candidate(text)));
        };
    }
}
