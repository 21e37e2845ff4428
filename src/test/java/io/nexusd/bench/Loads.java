package io.nexusd.bench;

import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.DoubleConsumer;
import picocli.CommandLine;

/**
 * Gives the measuring harness the load of {@code nexusd bench}, and the same load through client libraries. These are in the package of
 * the command, whose phases, window and stamps they use.
 */
public final class Loads {
    private Loads() {}

    /** Runs a load in a process of its own. The arguments are its client and options; the result is printed as JSON. */
    public static void main(String[] args) {
        System.out.println(run(args[0], List.of(args).subList(1, args.length), perSecond -> {})
                .encode());
        System.exit(0);
    }

    /**
     * Runs a load in this process, whose compiled code serves one run after another.
     *
     * @param client {@code bench}, {@code nats}, {@code grpc-java} or {@code java-client}
     * @param everySecond gets the messages that were received in each second
     * @return the result as {@code nexusd bench --json} prints it
     */
    public static JsonObject run(String client, List<String> options, DoubleConsumer everySecond) {
        String[] arguments = options.toArray(String[]::new);
        Consumer<Phases.Progress> progress = event -> {
            if (event instanceof Phases.Progress.Second second) {
                everySecond.accept(second.receivedPerSecond());
            }
        };
        if (!client.equals("bench")) {
            ThreadedLoad load = CommandLine.populateCommand(of(client), arguments);
            return load.measure(progress).toJson(load.payloadBytes);
        }
        CommandLine command =
                BenchCommand.commandLine(System.out, System.err).setCaseInsensitiveEnumValuesAllowed(true);
        command.parseArgs(arguments);
        BenchPlan plan = command.<BenchCommand>getCommand().plan();
        try (BenchRun run = new BenchRun(plan)) {
            return Report.json(plan, run.run(progress));
        }
    }

    /** The number of messages that a load has in flight. */
    public static int window(int payloadBytes) {
        return BenchPlan.defaultWindow(payloadBytes);
    }

    private static ThreadedLoad of(String client) {
        return switch (client) {
            case "nats" -> new NatsLoad();
            case "grpc-java" -> new GrpcJavaLoad();
            case "java-client" -> new JavaClientLoad();
            default -> throw new IllegalArgumentException("no load has the client " + client);
        };
    }
}
