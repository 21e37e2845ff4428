package io.nexusd.frontend.grpc;

import io.nexusd.core.session.EndReason;
import io.nexusd.core.session.Notice;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.SubscribeOptions;
import io.nexusd.core.session.SubscriberEvent;
import io.nexusd.core.session.SubscriberSink;
import io.nexusd.frontend.SessionStatus;
import io.nexusd.security.Caller;
import io.nexusd.transport.grpc.ServerCall;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.grpc.common.GrpcStatus;
import java.util.List;
import java.util.function.BiConsumer;

/** The gRPC call of one subscriber, to which its session writes. Lives on the event loop of the sessions. */
final class GrpcSink implements SubscriberSink {
    /** A message above this size has an event of its own, since with others it may exceed what clients read. */
    private static final int LARGE_MESSAGE_BYTES = 64 * 1024;

    private final ServerCall call;
    private final EventBatchEncoder encoder;
    private final BiConsumer<Caller, String> renewal;
    private boolean batches;
    private Future<Void> lastWrite = Future.succeededFuture();

    /** Creates a sink that passes each renewed caller with the id of the subscription to {@code renewal}. */
    GrpcSink(ServerCall call, EventBatchEncoder encoder, BiConsumer<Caller, String> renewal) {
        this.renewal = renewal;
        this.call = call;
        this.encoder = encoder;
    }

    @Override
    public void open(SubscribeOptions options, Listener listener) {
        batches = options.batches();
        call.onClosed(reason -> listener.onClosed());
        call.onWritable(listener::onWritable);
        if (call.isOver()) {
            // It ended while the session was looked up on other nodes.
            Vertx.currentContext().runOnContext(v -> listener.onClosed());
        }
    }

    @Override
    public boolean writable() {
        return call.writable();
    }

    @Override
    public void write(List<QueuedMessage> messages) {
        int last = messages.size() - 1;
        if (batches && last > 0 && messages.get(last).bytes() > LARGE_MESSAGE_BYTES) {
            send(encoder.write(messages.subList(0, last), true));
            send(encoder.write(messages.subList(last, last + 1), true));
        } else {
            send(encoder.write(messages, batches));
        }
    }

    private void send(Buffer frames) {
        lastWrite = call.write(frames);
        encoder.onWrite(frames, lastWrite);
    }

    @Override
    public Future<?> lastWrite() {
        return lastWrite;
    }

    @Override
    public void onSignOfLife() {
        call.onSignOfLife();
    }

    @Override
    public void abort(Abort reason) {
        call.abort(reason == Abort.NO_MEMORY);
    }

    @Override
    public void writeBacklog(List<SubscriberEvent> events) {
        Buffer frames = Buffer.buffer();
        for (SubscriberEvent event : events) {
            if (event instanceof QueuedMessage message && message.isLarge()) {
                if (frames.length() > 0) {
                    call.write(frames);
                    frames = Buffer.buffer();
                }
                lastWrite = call.write(EventBatchEncoder.frames(List.of(message)));
            } else {
                frames.appendBuffer(
                        event instanceof QueuedMessage message
                                ? EventBatchEncoder.frames(List.of(message))
                                : NoticeEncoder.frame((Notice) event));
            }
        }
        if (frames.length() > 0) {
            lastWrite = call.write(frames);
        }
    }

    @Override
    public void notice(Notice notice) {
        call.write(NoticeEncoder.frame(notice));
        if (notice instanceof Notice.SubscriptionInfo info) {
            String id = info.id();
            // An earlier renewal may end the stream, which must not happen within the session.
            Vertx.currentContext().runOnContext(v -> call.onRenewed(caller -> renewal.accept(caller, id)));
        }
    }

    @Override
    public Future<Void> end(EndReason reason, String detail) {
        SessionStatus.of(reason, detail).ifPresentOrElse(call::end, () -> call.end(GrpcStatus.OK, ""));
        return call.flushed();
    }

    @Override
    public boolean hasLeft() {
        return call.isCancelled();
    }
}
