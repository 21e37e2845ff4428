package io.nexusd.cli.command;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Starts programs that do not get the signals of the terminal, and that do not outlive this process. Each program leads a session of its own.
 * A guard process, which is a shell, kills these sessions when its standard input ends, as it does when this process ends in any way.
 * Thread-safe.
 */
final class ProcessGroups implements AutoCloseable {
    private static final String SHELL = "/bin/sh";

    /** Reads "+ pid" and "- pid", and finally sends the signal $1 to the remaining sessions. Only /proc shows the further groups of a session. */
    private static final String GUARD = """
            trap '' HUP INT TERM
            signal=$1 leaders=' '
            while read -r change pid; do
              case $change in
                +) leaders="$leaders$pid " ;;
                -) leaders="${leaders%% $pid *} ${leaders#* $pid }" ;;
              esac
            done
            for pid in $leaders; do kill "-$signal" "-$pid" || kill -s "$signal" "$pid"; done
            for file in /proc/[0-9]*/stat; do
              read -r status <"$file" || continue
              set -- ${status##*) }
              case $leaders in *" $4 "*) [ "$3" = "$4" ] || kill "-$signal" "-$3" ;; esac
            done
            """;

    /** For macOS, which has Perl and no setsid. */
    private static final String PERL_SETSID =
            "POSIX::setsid(); exec { $ARGV[0] } @ARGV; print STDERR qq($ARGV[0]: $!\\n); exit 127";

    private final boolean hasShell = File.separatorChar == '/' && Files.isExecutable(Path.of(SHELL));

    /** The words before a command that make it the leader of a new session, with the same process id. */
    private final List<String> launcher;

    private final Set<Long> leaders = new HashSet<>();

    /** Null until the first program starts. */
    private Process guard;

    ProcessGroups() {
        this(System.getenv().getOrDefault("PATH", "") + ":/usr/bin:/bin");
    }

    /** Looks for its tools in these directories, which are separated by colons. */
    ProcessGroups(String path) {
        launcher = hasShell
                ? find("setsid", path)
                        .map(setsid -> List.of(setsid, "--"))
                        .or(() -> find("perl", path).map(perl -> List.of(perl, "-MPOSIX", "-e", PERL_SETSID, "--")))
                        .orElse(List.of())
                : List.of();
    }

    /** Returns the first executable file of a name in the directories of a search path. */
    static Optional<String> find(String program, String path) {
        return Stream.of(path.split(":", -1))
                .map(directory -> Path.of(directory, program))
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .map(file -> file.toAbsolutePath().toString())
                .findFirst();
    }

    /** Says what this platform cannot do; empty if it can do everything. */
    Optional<String> limitation() {
        if (!hasShell) {
            return Optional.of(
                    "without " + SHELL + ", Ctrl-C also stops the command, and the command outlives a killed worker");
        }
        return launcher.isEmpty()
                ? Optional.of(
                        "without setsid or perl, Ctrl-C also stops the command, and its children outlive a killed worker")
                : Optional.empty();
    }

    /** Starts a program. The caller must {@link #forget} the process when it has ended. */
    synchronized Process start(ProcessBuilder program) throws IOException {
        if (hasShell && (guard == null || !guard.isAlive())) {
            guard = startGuard("KILL");
            leaders.forEach(pid -> tell(guard, '+', pid));
        }
        Process process = program.command(inNewSession(program.command())).start();
        if (hasShell) {
            leaders.add(process.pid());
            tell(guard, '+', process.pid());
        }
        return process;
    }

    /** Lets the remaining children of a program that has ended run on. */
    synchronized void forget(Process process) {
        if (leaders.remove(process.pid())) {
            tell(guard, '-', process.pid());
        }
    }

    /** Asks a program and its children to end. */
    void terminate(Process process) throws InterruptedException {
        if (launcher.isEmpty() || !signal("TERM", process)) {
            Stream.concat(process.descendants(), Stream.of(process.toHandle())).forEach(ProcessHandle::destroy);
        }
    }

    /** Kills a program and its children, including those that have lost their parent or have left its session. */
    void kill(Process process) throws InterruptedException {
        List<ProcessHandle> children = process.descendants().toList();
        if (!launcher.isEmpty()) {
            signal("KILL", process);
        }
        process.toHandle().destroyForcibly();
        children.forEach(ProcessHandle::destroyForcibly);
    }

    /** Returns false if no shell could be started to send the signal. */
    private boolean signal(String name, Process leader) throws InterruptedException {
        try {
            Process sender = startGuard(name);
            tell(sender, '+', leader.pid());
            sender.getOutputStream().close();
            sender.waitFor();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private Process startGuard(String signal) throws IOException {
        return new ProcessBuilder(inNewSession(List.of(SHELL, "-c", GUARD, "nexusd-work-guard", signal)))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    private List<String> inNewSession(List<String> command) {
        return Stream.concat(launcher.stream(), command.stream()).toList();
    }

    private static void tell(Process guard, char change, long pid) {
        try {
            OutputStream input = guard.getOutputStream();
            input.write((change + " " + pid + "\n").getBytes(StandardCharsets.US_ASCII));
            input.flush();
        } catch (IOException e) {
            // The guard was killed. The next start replaces it.
        }
    }

    /** Ends the guard, which kills the programs that were not forgotten. */
    @Override
    public synchronized void close() {
        try {
            if (guard != null) {
                guard.getOutputStream().close();
            }
        } catch (IOException e) {
            // The guard has ended before.
        }
    }
}
