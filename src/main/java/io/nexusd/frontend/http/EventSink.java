package io.nexusd.frontend.http;

import io.nexusd.core.session.EndReason;
import io.nexusd.core.session.Notice;
import io.nexusd.core.session.Notice.SubscriptionInfo;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.SubscribeOptions;
import io.nexusd.core.session.SubscriberEvent;
import io.nexusd.core.session.SubscriberSink;
import io.nexusd.frontend.SessionStatus;
import io.nexusd.model.Bytes;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * The sink of a subscriber over HTTP. Gives each event its id, and passes the events to the event loop of the connection, as many as the client reads. Lives on
 * the event loop of the sessions.
 */
final class EventSink implements SubscriberSink {
    /** The largest size of the events that the connection has not sent. One write may exceed it. */
    private static final int WINDOW_BYTES = 64 * 1024;

    /** The size of an event without a message, about. */
    private static final int NOTICE_BYTES = 256;

    /** JSON takes more than protobuf: for escapes, for the names of fields and the id of the event, and for buffers that grow in steps. */
    private static final int JSON_FACTOR = 3;

    private final Executor sessionLoop;
    private final Executor connectionLoop;
    private final EventWriter writer;

    private final EventPosition anywhere = new EventPosition();
    private Listener listener;

    private String subscription = "";
    private long unsentBytes;
    private Future<Void> lastWrite = Future.succeededFuture();
    private boolean isOver;

    EventSink(Executor sessionLoop, Executor connectionLoop, EventWriter writer) {
        this.sessionLoop = sessionLoop;
        this.connectionLoop = connectionLoop;
        this.writer = writer;
    }

    @Override
    public void open(SubscribeOptions options, Listener newListener) {
        listener = newListener;
        connectionLoop.execute(() -> writer.onClosed(() -> sessionLoop.execute(this::closed)));
    }

    private void closed() {
        isOver = true;
        listener.onClosed();
    }

    @Override
    public boolean writable() {
        return !isOver && unsentBytes < WINDOW_BYTES;
    }

    @Override
    public void write(List<QueuedMessage> messages) {
        writeBacklog(List.copyOf(messages));
    }

    @Override
    public void writeBacklog(List<SubscriberEvent> events) {
        List<StreamEvent> out = new ArrayList<>(events.size());
        int bytes = 0;
        for (SubscriberEvent event : events) {
            if (event instanceof QueuedMessage message) {
                out.add(identified(message));
                bytes += message.bytes();
            } else {
                out.add(new StreamEvent.Other("", (Notice) event));
                bytes += NOTICE_BYTES;
            }
        }
        send(out, bytes);
    }

    private StreamEvent identified(QueuedMessage message) {
        anywhere.onWritten(message);
        return new StreamEvent.Message(
                id(),
                message.envelope(),
                message.kind(),
                message.deliveryId(),
                message.deliveries(),
                payloadField(message));
    }

    private Bytes payloadField(QueuedMessage message) {
        JsonMessages.Payload form = writer.payloadForm();
        return !message.isLarge() || form == JsonMessages.Payload.SEPARATE
                ? Bytes.EMPTY
                : message.payloadAs(form, payload -> JsonPayload.field(payload, form == JsonMessages.Payload.AUTO));
    }

    @Override
    public Future<?> lastWrite() {
        return lastWrite;
    }

    @Override
    public int copiedBytes(QueuedMessage message) {
        return JSON_FACTOR * SubscriberSink.super.copiedBytes(message) + NOTICE_BYTES;
    }

    @Override
    public void abort(Abort reason) {
        isOver = true;
        connectionLoop.execute(() -> writer.abort(reason == Abort.NO_MEMORY));
    }

    @Override
    public void notice(Notice notice) {
        if (notice instanceof Notice.Checkpoint checkpoint) {
            anywhere.set(Optional.of(checkpoint.position()));
        } else if (notice instanceof SubscriptionInfo info) {
            anywhere.set(info.position());
            subscription = info.id();
            send(List.of(new StreamEvent.Other(id(), info.at(Optional.empty(), info.node()))), NOTICE_BYTES);
        } else {
            send(List.of(new StreamEvent.Other(notice instanceof Notice.Heartbeat ? id() : "", notice)), NOTICE_BYTES);
        }
    }

    private String id() {
        return new EventId(subscription, anywhere.text()).toString();
    }

    private void send(List<StreamEvent> events, int bytes) {
        if (isOver) {
            return;
        }
        unsentBytes += bytes;
        Promise<Void> written = Promise.promise();
        lastWrite = written.future();
        connectionLoop.execute(() -> writer.write(events)
                .onComplete(sent -> sessionLoop.execute(() -> {
                    written.handle(sent);
                    if (sent.succeeded()) {
                        sent(bytes);
                    } else {
                        abort(Abort.WRITE_FAILED);
                    }
                })));
    }

    private void sent(int bytes) {
        boolean wasFull = unsentBytes >= WINDOW_BYTES;
        unsentBytes -= bytes;
        if (wasFull && writable()) {
            listener.onWritable();
        }
    }

    @Override
    public Future<Void> end(EndReason reason, String detail) {
        Promise<Void> sent = Promise.promise();
        isOver = true;
        connectionLoop.execute(() -> writer.end(SessionStatus.of(reason, detail))
                .onComplete(result -> sessionLoop.execute(sent::tryComplete)));
        return sent.future();
    }
}
