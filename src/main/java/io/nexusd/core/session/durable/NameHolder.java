package io.nexusd.core.session.durable;

import io.nexusd.core.session.SubscribeOptions;
import io.nexusd.core.session.SubscriberSink;
import io.nexusd.model.Position;
import io.nexusd.security.Caller;
import java.util.Optional;

/**
 * An application that asks for a name, and its stream. The stream is opened before the name is found, so that nothing is written to one that
 * has been closed meanwhile. Lives on the event loop of the sessions.
 */
public final class NameHolder implements SubscriberSink.Listener {

    private final Caller caller;
    private final String id;
    private final SubscribeOptions options;
    private final Optional<Position> position;
    private final SubscriberSink stream;
    private Runnable onWritable = () -> {};
    private Runnable onClosed = () -> {};
    private boolean isClosed;

    /**
     * Creates a holder.
     *
     * @param id its subscription id, which it keeps when it resumes
     * @param position what it has received, if it resumes
     */
    public NameHolder(
            Caller caller, String id, SubscribeOptions options, Optional<Position> position, SubscriberSink stream) {
        this.caller = caller;
        this.id = id;
        this.options = options;
        this.position = position;
        this.stream = stream;
    }

    /** Passes on the later events of the stream. */
    void listen(Runnable writable, Runnable closed) {
        onWritable = writable;
        onClosed = closed;
    }

    @Override
    public void onWritable() {
        onWritable.run();
    }

    @Override
    public void onClosed() {
        isClosed = true;
        onClosed.run();
    }

    boolean isClosed() {
        return isClosed;
    }

    Caller caller() {
        return caller;
    }

    String id() {
        return id;
    }

    SubscribeOptions options() {
        return options;
    }

    Optional<Position> position() {
        return position;
    }

    SubscriberSink stream() {
        return stream;
    }
}
