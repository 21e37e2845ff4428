package io.nexusd.measure;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.core.ConsoleAppender;
import io.nexusd.core.jobs.Month;
import io.nexusd.core.jobs.TenTimes;
import io.nexusd.measure.compare.ColdStart;
import io.nexusd.measure.compare.Compare;
import io.nexusd.measure.compare.DiskRace;
import io.nexusd.measure.compare.JobRace;
import io.nexusd.measure.compare.MqttRace;
import io.nexusd.measure.compare.Summary;
import io.nexusd.measure.compare.TwoJars;
import io.nexusd.measure.scale.Scale;
import io.nexusd.measure.soak.Soak;
import io.nexusd.measure.storm.DurableRace;
import io.nexusd.measure.storm.LargeBacklogs;
import io.nexusd.measure.storm.PauseRace;
import io.nexusd.measure.storm.Storm;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * The entry of all measuring programs. The first argument is the name of a script; a flag among the others can select a mode of it.
 * Programs print Markdown to standard output and progress to standard error.
 */
public final class Harness {
    /** The name of each command is that of its script, followed by the flag of its mode. The first that fits is taken. */
    private static final List<Class<?>> PROGRAMS = List.of(
            Summary.class,
            ColdStart.class,
            TwoJars.class,
            DiskRace.class,
            JobRace.class,
            MqttRace.class,
            PauseRace.class,
            DurableRace.class,
            Compare.class,
            Scale.class,
            Soak.class,
            LargeBacklogs.class,
            Storm.class,
            Month.class,
            TenTimes.class,
            Measure.class);

    private Harness() {}

    public static void main(String[] args) {
        run(PROGRAMS, args);
    }

    /** Runs the first of these programs that the arguments name, and exits with its status. */
    public static void run(List<Class<?>> programs, String[] args) {
        logErrorsOnly();
        // Also after a signal or a failure.
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly)));
        List<String> words = Stream.of(args).map(word -> word.split("=", 2)[0]).toList();
        Class<?> program = programs.stream()
                .filter(type -> words.containsAll(
                        List.of(type.getAnnotation(Command.class).name().split(" ", -1))))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the first argument must be the name of a script"));
        CommandLine command = new CommandLine(program)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExpandAtFiles(false)
                .setUsageHelpAutoWidth(true);
        command.getCommandSpec().mixinStandardHelpOptions(true).usageMessage().sortOptions(false);
        System.exit(command.execute(Arrays.copyOfRange(args, 1, args.length)));
    }

    /** Clients would report every kill, and daemons in this process every link. */
    private static void logErrorsOnly() {
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        root.getLoggerContext().getLoggerList().stream()
                .filter(log -> !log.equals(root))
                .forEach(log -> log.setLevel(null));
        root.setLevel(Level.ERROR);
        root.iteratorForAppenders().forEachRemaining(appender -> {
            if (appender instanceof ConsoleAppender<?> console) {
                console.stop();
                console.setTarget("System.err");
                console.start();
            }
        });
    }
}
