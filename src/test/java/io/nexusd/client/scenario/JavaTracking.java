package io.nexusd.client.scenario;

import io.nexusd.client.JobException;
import io.nexusd.client.JobOutput;
import io.nexusd.client.JobState;
import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.NexusdException;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.client.SubmittedJob;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The commands of {@link JavaApplication} for tracked jobs, as {@code tracked.go} of the Go program has them. */
final class JavaTracking {
    private static final Duration LIMIT = Duration.ofMinutes(10);
    private static final String NOT_FOUND = "NOT_FOUND";

    private final NexusdClient client;
    private final Map<String, String> options;
    private final BiConsumer<String, Object> print;
    private final CompletableFuture<Void> gate = new CompletableFuture<>();

    JavaTracking(NexusdClient client, Map<String, String> options, BiConsumer<String, Object> print) {
        this.client = client;
        this.options = options;
        this.print = print;
    }

    void run(String command) {
        String id = options.get("job");
        switch (command) {
            case "proceed" -> gate.complete(null);
            case "state" ->
                printState(() -> client.job(id).map(JavaTracking::describe).orElse(NOT_FOUND));
            case "cancel" -> printState(() -> describe(client.cancel(id)));
            case "track" ->
                client.watchJob(id, state -> print.accept("state", describe(state)))
                        .ended()
                        .toCompletableFuture()
                        .join();
            case "result" ->
                Stream.of(id.split(","))
                        .map(one -> client.resultAsync(one, LIMIT))
                        .toList()
                        .forEach(this::printResult);
            default -> throw new IllegalArgumentException(command);
        }
    }

    void submit(Message message) {
        Message named = options.containsKey("group") ? message.keepGroup(options.get("group")) : message;
        for (int left = Integer.parseInt(options.getOrDefault("count", "1")); left > 0; left--) {
            SubmittedJob job = client.submit(named);
            print.accept("submitted", job.id());
            if (options.containsKey("waits")) {
                printResult(job.resultAsync(LIMIT));
            }
        }
    }

    void perform(ReceivedMessage job) throws InterruptedException {
        String[] words = job.text().split(" ", -1);
        String name = words[0];
        String action = words[1];
        print.accept("started", name);
        switch (action) {
            case "throw" -> throw new IllegalStateException("a fault");
            case "gate" -> {
                for (int step = 1; step <= 1000; step++) {
                    job.progress(JobOutput.of(("[" + step + "]").getBytes(StandardCharsets.UTF_8), "application/json"));
                }
                job.progress("x".repeat(1025));
                job.progress("x".repeat(1025));
                gate.join();
            }
            case "obey", "finish" -> {
                try {
                    Thread.sleep(LIMIT);
                } catch (InterruptedException e) {
                    print.accept("stopped", name);
                    if (action.equals("obey")) {
                        throw e;
                    }
                }
                gate.join();
            }
            default -> {}
        }
        byte[] result = "x".repeat(Integer.parseInt(words[2])).getBytes(StandardCharsets.UTF_8);
        // The types leave no other way to a result that cannot be sent.
        job.setResult(JobOutput.of(result, action.equals("odd") ? "x".repeat(257) : ""));
        if (action.equals("ack")) {
            job.acknowledge();
        }
        print.accept("done", name);
    }

    private void printState(Supplier<String> state) {
        try {
            print.accept("state", state.get());
        } catch (NexusdException e) {
            print.accept("state", describe(e));
        }
    }

    private void printResult(CompletionStage<JobOutput> result) {
        try {
            print.accept("result", result.toCompletableFuture().join().payload().length);
        } catch (CompletionException e) {
            print.accept("result", describe(e.getCause()));
        }
    }

    private static String describe(JobState state) {
        return stageOf(state)
                + (state.isStopping() ? " stopping" : "")
                + state.progress()
                        .map(progress -> " " + progress.text() + " " + progress.contentType())
                        .orElse("")
                + state.result().map(result -> " " + result.payload().length).orElse("");
    }

    private static String describe(Throwable failure) {
        return failure instanceof JobException ended
                ? (stageOf(ended.state()) + " " + ended.state().error()).strip()
                : failure.getMessage();
    }

    private static String stageOf(JobState state) {
        return state.stage() == JobState.Stage.NOT_FOUND
                ? NOT_FOUND
                : state.stage().name().toLowerCase(Locale.ROOT);
    }
}
