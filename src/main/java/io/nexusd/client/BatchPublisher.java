package io.nexusd.client;

import io.nexusd.client.NexusdException.Reason;
import io.nexusd.codec.MessageSlice;
import io.nexusd.codec.RefusalCode;
import io.nexusd.transport.grpc.ClientCall;
import io.nexusd.transport.grpc.GrpcFrames;
import io.vertx.grpc.common.GrpcStatus;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The sender of the messages in the outbox, in batches on one stream. A batch has what is there; it never waits for more, except that a small
 * one waits for a response while many are unanswered. Lives on the event loop of its client.
 */
final class BatchPublisher implements Link.CallHandler {
    private static final int WINDOW_MESSAGES = 8192;
    private static final long WINDOW_BYTES = 4 * 1024 * 1024;
    /** The number of unanswered batches from which small ones wait. */
    private static final int EAGER_BATCHES = 4;

    /** The largest number of messages in calls of their own. */
    private static final int MAX_CALLS = 500;

    private static final long FINISH_CHECK_MS = 5;

    private final ClientLoop loop;
    private final Connections connections;
    private final Outbox outbox;
    private final ReceiptDecoder receipts;
    private final boolean resends;
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final ArrayDeque<OutgoingBatch> unanswered = new ArrayDeque<>();
    private int unansweredMessages;
    private long unansweredBytes;
    /** The number of messages in calls of their own. */
    private int calls;
    /** Whether the next message is a large one, before which all others have to be answered, or which has to be answered. */
    private boolean exclusive;

    /** Whether nothing is sent any more. */
    private boolean finished;

    private boolean waitsForStages;
    private boolean opening;
    /** The connection of the stream. */
    private Link link;
    /** Null while there is no stream. */
    private ClientCall stream;

    private Optional<String> streamToken = Optional.empty();
    /** Whether the daemon has answered on the stream, so that it did not refuse it as a whole. */
    private boolean served;

    BatchPublisher(ClientLoop loop, Connections connections, Outbox outbox, ClientCounters counters, boolean resends) {
        this.loop = loop;
        this.connections = connections;
        this.outbox = outbox;
        this.resends = resends;
        receipts = new ReceiptDecoder(counters, loop.stages(), new MissedGroups(loop.callbacks()));
    }

    void start() {
        loop.runAfter(Outbox.CHECK_INTERVAL_MS, this::expire);
    }

    /** Sends what is in the outbox. May be called on any thread. */
    void wake() {
        if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
            loop.run(() -> {
                scheduled.set(false);
                send();
            });
        }
    }

    /** Waits until everything is answered, for a limited time. */
    void flush(long withinMs, Runnable then) {
        boolean done = unanswered.isEmpty() && calls == 0 && outbox.size() == 0;
        if (done || withinMs <= 0) {
            then.run();
        } else {
            loop.runAfter(FINISH_CHECK_MS, () -> flush(withinMs - FINISH_CHECK_MS, then));
        }
    }

    /** Ends the stream. */
    void finish() {
        finished = true;
        if (stream != null) {
            stream.halfClose();
        }
    }

    /** Fails everything that was not sent. */
    void close(Reason reason, String text) {
        for (OutgoingBatch rest = outbox.take(true); rest != null; rest = outbox.take(true)) {
            failAll(rest.publishes(), reason, text);
        }
    }

    private void send() {
        if (finished) {
            return;
        }
        if (stream == null) {
            open();
            return;
        }
        // A daemon that revokes the previous token would cut the stream off.
        if (link.isLeaving() || !link.token().equals(streamToken)) {
            // The next stream begins when this one has answered everything, which keeps the order.
            if (unanswered.isEmpty() && calls == 0) {
                stream.cancel();
            }
            return;
        }
        while (stream != null && stream.writable() && hasWindow() && hasRoomForStages()) {
            OutgoingBatch batch = outbox.take(unanswered.size() < EAGER_BATCHES);
            if (batch == null) {
                return;
            }
            sendBatch(batch);
        }
    }

    private boolean hasRoomForStages() {
        waitsForStages = loop.stages().isFull();
        return !waitsForStages;
    }

    private boolean hasWindow() {
        if (exclusive) {
            return unanswered.isEmpty() && calls == 0;
        }
        return unansweredMessages < WINDOW_MESSAGES && unansweredBytes < WINDOW_BYTES && calls < MAX_CALLS;
    }

    private void sendBatch(OutgoingBatch batch) {
        // It neither overtakes other messages nor is overtaken.
        exclusive = batch.peek().isTooLargeForStream();
        if (exclusive && !hasWindow()) {
            outbox.putBack(List.of(batch));
            return;
        }
        List<PendingPublish> alone = batch.removeCalls();
        if (batch.size() > 0) {
            unanswered.add(batch);
            unansweredMessages += batch.size();
            unansweredBytes += batch.bytes();
            stream.write(batch.frame()).onSuccess(v -> batch.onWritten());
        }
        // Last, since a call that fails at once can end the stream.
        alone.forEach(this::sendAlone);
    }

    private void sendAlone(PendingPublish publish) {
        calls++;
        link.call(
                "Publish",
                GrpcFrames.wrap(publish.frame()),
                response -> {
                    calls--;
                    receipts.complete(publish, response);
                    wake();
                },
                (status, text, code) -> {
                    calls--;
                    if (code.equals(Optional.of(RefusalCode.POSTPONED))) {
                        receipts.fail(publish, NexusdException.postponed(text));
                    } else {
                        settle(List.of(OutgoingBatch.of(publish)), status, text, code);
                    }
                    wake();
                });
    }

    private void open() {
        if (!opening && outbox.size() > 0) {
            opening = true;
            connections.whenConnected(connected -> {
                link = connected;
                streamToken = link.token();
                served = false;
                link.open("PublishBatchStream", this);
            });
        }
    }

    @Override
    public void onOpen(ClientCall call) {
        opening = false;
        stream = call;
        call.reuseMemory();
        call.onWritable(this::send);
        send();
    }

    @Override
    public void onMessages(List<MessageSlice> messages) {
        served = true;
        for (MessageSlice message : messages) {
            OutgoingBatch batch = unanswered.poll();
            if (batch != null) {
                unansweredMessages -= batch.size();
                unansweredBytes -= batch.bytes();
                receipts.complete(batch.publishes(), message);
                byte[] frame = batch.spareFrame();
                if (frame != null) {
                    outbox.reuse(frame);
                }
            }
        }
        send();
    }

    @Override
    public void onEnd(GrpcStatus status, String text, Optional<RefusalCode> code) {
        opening = false;
        stream = null;
        List<OutgoingBatch> sent = List.copyOf(unanswered);
        unanswered.clear();
        unansweredMessages = 0;
        unansweredBytes = 0;
        // Whatever ends a stream that was served, its unanswered messages may be published.
        settle(sent, served ? GrpcStatus.UNAVAILABLE : status, text, code);
        wake();
    }

    /** Fails messages whose call has ended without a response, or sends them again. */
    private void settle(List<OutgoingBatch> sent, GrpcStatus status, String text, Optional<RefusalCode> code) {
        if (status == GrpcStatus.UNAVAILABLE) {
            // With a code, the daemon has answered everything that it has accepted.
            if (code.isPresent()) {
                outbox.putBack(sent);
            } else if (resends) {
                sent.forEach(batch -> batch.publishes().forEach(PendingPublish::markAsInDoubt));
                outbox.putBack(sent);
            } else {
                failBatches(
                        sent,
                        Reason.UNCONFIRMED,
                        "the connection broke before the daemon answered (" + text + "); the message may be published");
            }
        } else if (!Failures.isRefusal(status)) {
            // Not sent again: the connection stays, so the time limit of a proxy would end each attempt alike.
            failBatches(
                    sent,
                    Reason.UNCONFIRMED,
                    "the call ended with " + status + " (" + text + "); the message may be published");
        } else {
            NexusdException refusal = Failures.of(status, text);
            sent.forEach(batch -> batch.publishes().forEach(publish -> receipts.fail(publish, refusal)));
        }
    }

    private void expire() {
        loop.stages().check();
        if (waitsForStages) {
            send();
        }
        List<PendingPublish> expired = outbox.removeExpired();
        if (!expired.isEmpty()) {
            ConnectionState state = connections.state();
            failAll(
                    expired,
                    Reason.UNAVAILABLE,
                    state.isConnected()
                            ? "the message was not sent in time; the daemon at " + state.daemon() + " does not keep up"
                            : "the message was not sent in time; no connection to " + state.daemon() + ": "
                                    + state.reason());
        }
        loop.runAfter(Outbox.CHECK_INTERVAL_MS, this::expire);
    }

    private void failBatches(List<OutgoingBatch> batches, Reason reason, String text) {
        batches.forEach(batch -> failAll(batch.publishes(), reason, text));
    }

    private void failAll(List<PendingPublish> publishes, Reason reason, String text) {
        if (!publishes.isEmpty()) {
            NexusdException failure = new NexusdException(reason, text);
            publishes.forEach(publish -> receipts.fail(publish, failure));
        }
    }
}
