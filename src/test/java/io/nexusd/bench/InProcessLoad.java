package io.nexusd.bench;

import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine;

/** The load of {@code bench} from this process, whose compiled code serves one run after another. */
final class InProcessLoad {
    private InProcessLoad() {}

    /** Loads daemons, or NATS servers if the options name such a target. */
    static Result run(List<String> options, Consumer<Phases.Progress> progress) {
        String[] arguments = options.toArray(String[]::new);
        if (options.stream().anyMatch(option -> option.startsWith("nats://"))) {
            return CommandLine.populateCommand(new NatsLoad(), arguments).measure(progress);
        }
        CommandLine command =
                BenchCommand.commandLine(System.out, System.err).setCaseInsensitiveEnumValuesAllowed(true);
        command.parseArgs(arguments);
        try (BenchRun run = new BenchRun(command.<BenchCommand>getCommand().plan())) {
            return run.run(progress);
        }
    }
}
