package io.nexusd.core.session;

import io.nexusd.core.session.QueuedMessage.Kind;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A subscriber in memory. It accepts everything, unless it is slow or breaks. */
public final class MemorySink implements SubscriberSink {
    public final List<QueuedMessage> messages = new ArrayList<>();
    public final List<Notice> notices = new ArrayList<>();
    public Optional<EndReason> ended = Optional.empty();
    public boolean slow;
    public boolean breaksInWrite;
    private Listener listener;
    private boolean closed;

    @Override
    public void open(SubscribeOptions options, Listener newListener) {
        listener = newListener;
    }

    @Override
    public boolean writable() {
        return !slow && !closed && ended.isEmpty();
    }

    @Override
    public void write(List<QueuedMessage> batch) {
        messages.addAll(batch);
        if (breaksInWrite) {
            close();
        }
    }

    @Override
    public void notice(Notice notice) {
        notices.add(notice);
        if (breaksInWrite) {
            close();
        }
    }

    @Override
    public Future<Void> end(EndReason reason, String detail) {
        ended = ended.or(() -> Optional.of(reason));
        return Future.succeededFuture();
    }

    /** Resumes accepting messages. */
    public void resume() {
        slow = false;
        listener.onWritable();
    }

    /** Closes the stream, as a subscriber does. */
    public void close() {
        if (!closed) {
            closed = true;
            listener.onClosed();
        }
    }

    /** The messages of one kind, as {@code topic=id}. */
    public List<String> received(Kind kind) {
        return messages.stream()
                .filter(message -> message.kind() == kind)
                .map(message -> message.topic() + "=" + message.envelope().messageId())
                .toList();
    }
}
