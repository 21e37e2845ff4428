package io.nexusd.frontend.http;

import io.nexusd.core.session.EndReason;
import io.nexusd.core.session.EventCursor;
import io.nexusd.core.session.EventCursor.Position;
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
 * The sink of a subscriber over HTTP. Numbers the messages, and passes them to the event loop of the connection, as many as the client reads. Lives on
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
    /** Where a resumed subscription continues; empty for a new one. */
    private final Optional<Position> resumed;

    /** Whether the session has resumed by a position, so that it knows all that is missing. */
    private final boolean isPositioned;

    private final EventPosition anywhere = new EventPosition();
    private Listener listener;
    /** Null for a subscription that acknowledges messages, and so resumes without a position. */
    private EventCursor cursor;

    private boolean isShared;
    private String subscription = "";
    private String lastMessageId;
    private long unsentBytes;
    private Future<Void> lastWrite = Future.succeededFuture();
    private boolean isOver;

    /**
     * Creates a sink.
     *
     * @param lastMessageId the last message that the subscriber has, empty for none
     */
    EventSink(
            Executor sessionLoop,
            Executor connectionLoop,
            EventWriter writer,
            Optional<Position> resumed,
            String lastMessageId,
            boolean isPositioned) {
        this.isPositioned = isPositioned;
        this.sessionLoop = sessionLoop;
        this.connectionLoop = connectionLoop;
        this.writer = writer;
        this.resumed = resumed;
        this.lastMessageId = lastMessageId;
    }

    @Override
    public void open(SubscribeOptions options, Listener newListener) {
        listener = newListener;
        isShared = !options.group().isEmpty();
        if (options.acknowledgement().isEmpty()) {
            cursor = listener.cursor();
            resumed.ifPresent(position -> cursor.returnTo(position.number()));
        }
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
                out.add(numbered(message));
                bytes += message.bytes();
            } else {
                out.add(new StreamEvent.Other("", (Notice) event));
                bytes += NOTICE_BYTES;
            }
        }
        send(out, bytes);
    }

    private StreamEvent numbered(QueuedMessage message) {
        lastMessageId = message.envelope().messageId();
        anywhere.onWritten(message);
        boolean isFromLog = message.sequence() == 0
                && message.envelope().number() != 0
                && message.kind() != QueuedMessage.Kind.RETAINED;
        if (cursor != null && !isFromLog) {
            cursor.written(message.envelope().topic(), message.sequence());
        }
        return new StreamEvent.Message(
                id(),
                message.envelope(),
                message.sequence(),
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
            send(List.of(started(info.at(Optional.empty(), info.node()))), NOTICE_BYTES);
        } else {
            send(List.of(new StreamEvent.Other(notice instanceof Notice.Heartbeat ? id() : "", notice)), NOTICE_BYTES);
        }
    }

    /** The first event: its id resumes where the stream began, with what is missing by then. */
    private StreamEvent started(SubscriptionInfo info) {
        subscription = info.id();
        if (cursor == null || resumed.isEmpty()) {
            return new StreamEvent.Other(id(), info);
        }
        Position position = resumed.get();
        // A group has given what this member did not get to nobody else.
        long lost = isShared ? position.behind() : position.missing();
        boolean isKnown = position.isKnown() && info.missedMessages() != SubscriptionInfo.UNKNOWN;
        long missed = isKnown ? info.missedMessages() + lost : SubscriptionInfo.UNKNOWN;
        missed = isPositioned ? info.missedMessages() : missed;
        cursor.missing(missed);
        return new StreamEvent.Other(id(), info.missing(missed));
    }

    private String id() {
        String position = anywhere.text();
        if (cursor == null) {
            return position.isEmpty() ? subscription : new EventId(subscription, "0", 0, "", position).toString();
        }
        return new EventId(subscription, cursor.session(), cursor.last(), lastMessageId, position).toString();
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
