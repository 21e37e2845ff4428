package io.nexusd.client;

import io.nexusd.codec.MessageSlice;
import io.nexusd.codec.RefusalCode;
import io.nexusd.proto.sidecar.AckRequest;
import io.nexusd.proto.sidecar.JobClaim;
import io.nexusd.transport.grpc.ClientCall;
import io.nexusd.transport.grpc.GrpcFrames;
import io.vertx.grpc.common.GrpcStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;

/**
 * The reports about the deliveries of one stream, on an AcknowledgeStream of their own. Any thread adds them, and the event loop sends them
 * in its next turn. After the end of the call they have no effect, since the daemon delivers the messages again.
 */
final class Acknowledgements implements Acknowledger, Link.CallHandler {
    /** A request takes no further result or progress beyond this size. The daemon accepts 1 MiB. */
    private static final int FULL_REQUEST_BYTES = 512 * 1024;

    /** What an output adds to a request besides its payload, at most: its content type in UTF-8, ids and lengths. */
    private static final int OUTPUT_BYTES = 3 * JobOutput.MAX_CONTENT_TYPE_CHARS + 48;

    private final ClientLoop loop;
    private final String subscriptionId;
    /** Gets a message and its result, which is null for none. */
    private final BiConsumer<ReceivedMessage, JobOutput> onAcknowledged;

    private final Link.CallFailure onBroken;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** The unsent reports. These six fields are guarded by this object. */
    private final AckRequest.Builder unsent = AckRequest.newBuilder();

    private final List<AckRequest.Builder> unsentWithTimes = new ArrayList<>();
    private final List<AckRequest.Builder> unsentWithOutputs = new ArrayList<>();
    private int lastRequestBytes;
    private boolean hasUnsent;
    private boolean ending;
    /** Null until the call is open. */
    private ClientCall call;

    private long sent;
    private long answers;
    /** Completes when the number of answers has reached {@link #due}. */
    private final CompletableFuture<Void> answered = new CompletableFuture<>();

    private long due = Long.MAX_VALUE;

    /**
     * Creates the handler of the call.
     *
     * @param onBroken runs when the call ends by itself, so that reports may be lost
     */
    Acknowledgements(
            ClientLoop loop,
            String subscriptionId,
            BiConsumer<ReceivedMessage, JobOutput> onAcknowledged,
            Link.CallFailure onBroken) {
        this.loop = loop;
        this.subscriptionId = subscriptionId;
        this.onAcknowledged = onAcknowledged;
        this.onBroken = onBroken;
    }

    @Override
    public void acknowledge(ReceivedMessage message) {
        onAcknowledged.accept(message, null);
        report(() -> unsent.addDeliveryIds(message.deliveryId()));
    }

    @Override
    public void acknowledge(ReceivedMessage message, JobOutput result) {
        onAcknowledged.accept(message, result);
        long id = message.deliveryId();
        report(() -> requestFor(result).addDeliveryIds(id).addResults(result.toWire(id)));
    }

    @Override
    public void progress(ReceivedMessage message, JobOutput progress) {
        report(() -> requestFor(progress).addProgress(progress.toWire(message.deliveryId())));
    }

    private AckRequest.Builder requestFor(JobOutput output) {
        if (unsentWithOutputs.isEmpty() || lastRequestBytes >= FULL_REQUEST_BYTES) {
            unsentWithOutputs.add(AckRequest.newBuilder());
            lastRequestBytes = 0;
        }
        lastRequestBytes += OUTPUT_BYTES + output.size();
        return unsentWithOutputs.getLast();
    }

    @Override
    public void reject(ReceivedMessage message, long delayMs, String error) {
        report(() -> unsentWithTimes.add(AckRequest.newBuilder()
                .addRejected(message.deliveryId())
                .setRedeliveryDelayMs(delayMs)
                .setError(ErrorTexts.cut(error))));
    }

    @Override
    public void giveUp(ReceivedMessage message, long delayMs, String error) {
        report(() -> unsentWithTimes.add(AckRequest.newBuilder()
                .addRejected(message.deliveryId())
                .setRedeliveryDelayMs(delayMs)
                .setError(ErrorTexts.cut(error))
                .setGiveUp(true)));
    }

    @Override
    public void release(ReceivedMessage message, long delayMs) {
        if (delayMs == 0) {
            report(() -> unsent.addReleased(message.deliveryId()));
        } else {
            report(() -> unsentWithTimes.add(
                    AckRequest.newBuilder().addReleased(message.deliveryId()).setReleaseDelayMs(delayMs)));
        }
    }

    @Override
    public void timeOut(ReceivedMessage message, long delayMs, TimeLimits.Timeout timeout, boolean isRunning) {
        report(() -> unsentWithTimes.add(AckRequest.newBuilder()
                .addRejected(message.deliveryId())
                .setRedeliveryDelayMs(delayMs)
                .setError(timeout.reason())
                .setGiveUp(timeout.givesUp())
                .setTimedOut(true)
                .setStillRunning(isRunning)));
    }

    @Override
    public void countOverdue(int handlers) {
        report(() -> unsentWithTimes.add(AckRequest.newBuilder().setOverdueHandlers(handlers)));
    }

    @Override
    public void extend(ReceivedMessage message, long limitMs) {
        report(() -> unsentWithTimes.add(
                AckRequest.newBuilder().addExtended(message.deliveryId()).setExtensionMs(limitMs)));
    }

    @Override
    public void limit(int concurrency, int prefetch, List<Long> released) {
        report(() -> unsent.setConcurrency(concurrency).setPrefetch(prefetch).addAllReleased(released));
    }

    void claim(List<JobClaim> jobs) {
        if (!jobs.isEmpty()) {
            report(() -> unsentWithTimes.add(AckRequest.newBuilder().addAllClaims(jobs)));
        }
    }

    /** A handler on a direct executor keeps the event loop from its next turn. */
    @Override
    public void flush() {
        if (loop.isCurrent() && call != null) {
            send();
            call.flush();
        }
    }

    /** Completes when the daemon has processed the reports so far, or cannot be reached. To be called once, on the event loop. */
    CompletableFuture<?> answered() {
        send();
        due = sent;
        if (answers >= due) {
            answered.complete(null);
        }
        return CompletableFuture.anyOf(answered, ended);
    }

    /** Sends the waiting reports, and ends the call. Completes when the daemon has processed them, or cannot be reached. */
    CompletionStage<Void> end() {
        if (stopReports()) {
            sendLast();
        }
        return ended;
    }

    boolean isEnded() {
        return ended.isDone();
    }

    private synchronized void report(Runnable addition) {
        if (!ending) {
            addition.run();
            if (!hasUnsent) {
                hasUnsent = true;
                loop.run(this::send);
            }
        }
    }

    /** Returns false if they were stopped before. */
    private synchronized boolean stopReports() {
        boolean first = !ending;
        ending = true;
        return first;
    }

    private synchronized List<AckRequest> takeUnsent() {
        List<AckRequest> requests = new ArrayList<>();
        if (unsent.getDeliveryIdsCount() > 0 || unsent.getReleasedCount() > 0 || unsent.hasConcurrency()) {
            requests.add(unsent.setSubscriptionId(subscriptionId).build());
        }
        unsentWithOutputs.forEach(request ->
                requests.add(request.setSubscriptionId(subscriptionId).build()));
        unsentWithTimes.forEach(request ->
                requests.add(request.setSubscriptionId(subscriptionId).build()));
        unsent.clear();
        unsentWithOutputs.clear();
        unsentWithTimes.clear();
        hasUnsent = false;
        return requests;
    }

    private void send() {
        if (call != null) {
            for (AckRequest request : takeUnsent()) {
                sent++;
                call.write(GrpcFrames.frame(request));
            }
        }
    }

    private void sendLast() {
        if (call != null) {
            send();
            call.halfClose();
        }
    }

    @Override
    public void onOpen(ClientCall opened) {
        call = opened;
        loop.exitGuard().add(this);
        // Only this thread changes the field.
        if (ending) {
            sendLast();
        } else {
            send();
        }
    }

    @Override
    public void onMessages(List<MessageSlice> messages) {
        // The daemon delivers the messages of unknown deliveries again.
        answers += messages.size();
        if (answers >= due) {
            answered.complete(null);
        }
    }

    @Override
    public void onEnd(GrpcStatus status, String text, Optional<RefusalCode> code) {
        boolean broken = stopReports();
        loop.exitGuard().remove(this);
        ended.complete(null);
        if (broken) {
            onBroken.accept(status, text);
        }
    }
}
