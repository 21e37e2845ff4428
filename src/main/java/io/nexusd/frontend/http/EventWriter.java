package io.nexusd.frontend.http;

import io.nexusd.codec.GrpcStatusException;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;

/** The stream of one subscriber in the encoding of its protocol. Runs on the event loop of its connection. */
interface EventWriter {
    /** Sets the handler for the end of the stream. It runs once, at once if the stream has ended already. */
    void onClosed(Runnable handler);

    /** Writes events in order. Completes when they have left this process, or fails with the stream. */
    Future<Void> write(List<StreamEvent> events);

    /** The form in which its subscriber wants payloads. May be called on any thread. */
    JsonMessages.Payload payloadForm();

    /** Breaks the stream off, and discards what was not sent. */
    void abort(boolean isForMemory);

    /** Ends the stream after everything that was written, with the reason if it is an error. Further calls have no effect. */
    Future<Void> end(Optional<GrpcStatusException> reason);
}
