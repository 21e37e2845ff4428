package io.nexusd.frontend.http;

import io.nexusd.codec.GrpcStatusException;
import io.nexusd.frontend.StateStream;
import io.nexusd.security.Requirement;
import io.nexusd.transport.grpc.Admission;
import io.nexusd.transport.http.ServerSentEvents;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import java.util.Optional;

/** The Server-Sent Events of a watch or of an announcement. Runs on the event loop of the connection. */
final class StateEvents implements StateStream {
    /** Proxies close a response that stays silent. */
    private static final long COMMENT_MS = 15_000;

    private final HttpExchange exchange;
    private final Admission admission;
    private final Requirement requirement;
    private final SseWriter writer;

    StateEvents(HttpExchange exchange, Admission admission, Requirement requirement, JsonMessages encoder) {
        this.exchange = exchange;
        this.admission = admission;
        this.requirement = requirement;
        writer = new SseWriter(exchange, encoder, JsonMessages.Payload.AUTO);
    }

    @Override
    public Future<Void> write(Buffer bytes) {
        return writer.writeEncoded(bytes);
    }

    @Override
    public void end(Optional<GrpcStatusException> failure) {
        writer.end(failure);
    }

    @Override
    public void onClosed(Runnable handler) {
        if (writer.isOver() || exchange.isAnswered()) {
            handler.run();
            return;
        }
        Vertx vertx = Vertx.currentContext().owner();
        long comments = vertx.setPeriodic(COMMENT_MS, timer -> {
            if (exchange.isAnswered() && !exchange.request().response().writeQueueFull()) {
                write(Buffer.buffer(ServerSentEvents.COMMENT));
            }
        });
        admission.remember(exchange.caller(), requirement, writer);
        writer.onClosed(() -> {
            vertx.cancelTimer(comments);
            admission.forget(writer);
            handler.run();
        });
    }
}
