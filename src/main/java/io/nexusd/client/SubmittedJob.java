package io.nexusd.client;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** A tracked job that the daemon has confirmed. Its methods are those of the client for its {@link #id}. Thread-safe. */
public final class SubmittedJob {
    private final NexusdClient client;
    private final Receipt receipt;

    SubmittedJob(NexusdClient client, Receipt receipt) {
        this.client = client;
        this.receipt = receipt;
    }

    /** The id by which any process of the same principal finds the job. */
    public String id() {
        return receipt.messageId();
    }

    public Receipt receipt() {
        return receipt;
    }

    /** As {@link NexusdClient#job}. */
    public Optional<JobState> state() {
        return client.job(id());
    }

    /** As {@link NexusdClient#result}. */
    public JobOutput result(Duration timeout) {
        return client.result(id(), timeout);
    }

    /** As {@link NexusdClient#resultAsync}. */
    public CompletionStage<JobOutput> resultAsync(Duration timeout) {
        return client.resultAsync(id(), timeout);
    }

    /** As {@link NexusdClient#watchJob}. */
    public JobWatch watch(Consumer<JobState> listener) {
        return client.watchJob(id(), listener);
    }

    /** As {@link NexusdClient#cancel}. */
    public JobState cancel() {
        return client.cancel(id());
    }

    @Override
    public String toString() {
        return "SubmittedJob[" + id() + "]";
    }
}
