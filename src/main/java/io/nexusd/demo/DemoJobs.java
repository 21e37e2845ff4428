package io.nexusd.demo;

import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.NexusdException;
import io.nexusd.client.Receipt;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.client.Subscribe;
import io.nexusd.client.Subscription;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** The step of the demo that kills a node with waiting jobs, and then finds and retries a failed job. Blocks its thread. */
final class DemoJobs {
    private static final int JOBS = 100;
    private static final String BAD_JOB = "mail 13";
    private static final String BUG = "no template for this customer";
    private static final int POLL_MS = 100;
    private static final int MAX_ATTEMPTS = 20;
    private static final Subscribe WORKERS = Subscribe.to("demo/mail")
            .group("mailers")
            .acknowledged()
            .giveUpAfter(3, "")
            .awaitInterest(DemoMesh.INTEREST_TIMEOUT);

    private final DemoMesh mesh;
    private final DemoTools tools;
    private final Consumer<String> output;
    private final Set<String> done = ConcurrentHashMap.newKeySet();
    private final Process node;
    private volatile boolean isFixed;

    /** Starts the node that {@link #run} kills, so that it can join the mesh during other steps. */
    DemoJobs(DemoMesh mesh, DemoTools tools, Consumer<String> output) throws IOException {
        this.mesh = mesh;
        this.tools = tools;
        this.output = output;
        output.accept("starting node 4 in a process of its own, to be killed later");
        this.node = tools.spawn(mesh.flagsOfGuest());
    }

    /** Returns when every job is done. */
    void run() throws IOException, InterruptedException, TimeoutException {
        // The group outlasts its first worker.
        mesh.client(2)
                .subscribe(WORKERS, this::work)
                .closeAsync()
                .toCompletableFuture()
                .join();
        publishAndKill();
        output.accept("a worker starts at node 2; the replicas take over when node 4 has been silent for five seconds");
        Subscription worker = mesh.client(2).subscribe(WORKERS, this::work);
        await("the jobs of the killed node did not arrive", () -> done.size() == JOBS - 1);
        output.accept(done.size() + " jobs are done, and the worker fails on one; an operator looks for it");
        operate("JOBS LIST mailers --state failed", BUG);
        isFixed = true;
        output.accept("the worker is fixed");
        operate("JOBS RETRY mailers --all", "");
        await("the retried job did not arrive", () -> done.size() == JOBS);
        worker.closeAsync().toCompletableFuture().join();
        output.accept("across the kill: " + JOBS + " jobs confirmed, " + done.size() + " done, " + (JOBS - done.size())
                + " lost");
    }

    private void publishAndKill() throws IOException, InterruptedException, TimeoutException {

        int replicated = 0;
        try (BufferedReader lines = node.inputReader(StandardCharsets.UTF_8)) {
            String port = lines.lines()
                    .filter(line -> line.matches("\\d+"))
                    .findFirst()
                    .orElseThrow(() -> new IOException("node 4 did not start"));
            try (NexusdClient publisher = NexusdClient.connect("127.0.0.1:" + port)) {
                await("node 4 did not join the mesh", () -> hasJoined(publisher));
                List<CompletableFuture<Receipt>> receipts = IntStream.rangeClosed(1, JOBS)
                        .mapToObj(number ->
                                Message.of("demo/mail", "mail " + number).requireJob())
                        .map(job -> publisher.publishAsync(job).toCompletableFuture())
                        .toList();
                for (CompletableFuture<Receipt> receipt : receipts) {
                    replicated += receipt.join().copies() - 1;
                }
            }
            output.accept(
                    "node 4 has confirmed " + JOBS + " jobs, " + replicated + " with a replica; no worker is running");
        } finally {
            node.destroyForcibly().waitFor();
        }
        output.accept("killed node 4 (kill -9 " + node.pid() + ")");
    }

    /** On a busy machine, a node may accept clients before it has met its peers and learned their groups. */
    private static boolean hasJoined(NexusdClient client) {
        try {
            return client.publish(Message.of("demo/mail", "").requireJob().expiresAfter(Duration.ofMillis(1)))
                            .copies()
                    > 1;
        } catch (NexusdException e) {
            if (e.isTemporary()) {
                return false;
            }
            throw e;
        }
    }

    private void work(ReceivedMessage job) {
        if (job.text().equals(BAD_JOB) && !isFixed) {
            job.reject(Duration.ZERO, BUG);
        } else {
            done.add(job.text());
        }
    }

    /** Repeats a command until it succeeds with the expected text, and shows that run. */
    private void operate(String command, String expected) throws IOException, InterruptedException, TimeoutException {
        output.accept("$ nexusd-cli " + command);
        List<String> arguments = List.of(("-h 127.0.0.1 -p " + mesh.node(2).appPort() + " " + command).split(" ", -1));
        for (int attempt = 1; ; attempt++) {
            Process client = tools.cli(arguments);
            String shown = new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (client.waitFor() == 0 && shown.contains(expected)) {
                shown.lines().forEach(line -> output.accept("   " + line));
                return;
            }
            if (attempt == MAX_ATTEMPTS) {
                throw new TimeoutException(command + " did not succeed: " + shown);
            }
        }
    }

    private static void await(String failure, BooleanSupplier condition) throws InterruptedException, TimeoutException {
        long startNs = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - startNs > TimeUnit.MILLISECONDS.toNanos(Demo.STEP_TIMEOUT_MS)) {
                throw new TimeoutException(failure + " within " + Demo.STEP_TIMEOUT_MS + " ms");
            }
            Thread.sleep(POLL_MS);
        }
    }
}
