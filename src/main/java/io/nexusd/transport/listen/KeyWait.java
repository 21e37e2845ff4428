package io.nexusd.transport.listen;

import io.nexusd.security.Access;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Holds back a request whose token has an unknown key until the keys of the identity provider have been fetched again, so that the first token
 * of a new key is accepted too. Runs on one event loop.
 */
public final class KeyWait implements Handler<HttpServerRequest> {
    /** The limit for the bodies that may arrive meanwhile. Further requests are judged by the keys in force. */
    private static final int MAX_WAITING_BYTES = 16 << 20;

    /** A paused connection of HTTP/1 is not read any further. */
    private static final int HTTP1_BYTES = 64 << 10;

    private final Supplier<Access> access;
    private final Function<String, Future<Void>> refresh;
    private final Handler<HttpServerRequest> next;
    private int waitingBytes;

    /**
     * Creates the handler.
     *
     * @param refresh fetches the keys of an issuer; completes on any thread, once the change is in force on this event loop or is queued there
     */
    public KeyWait(Supplier<Access> access, Function<String, Future<Void>> refresh, Handler<HttpServerRequest> next) {
        this.access = access;
        this.refresh = refresh;
        this.next = next;
    }

    @Override
    public void handle(HttpServerRequest request) {
        Optional<String> issuer =
                waitingBytes >= MAX_WAITING_BYTES ? Optional.empty() : issuerToAsk(request, access.get());
        if (issuer.isEmpty()) {
            next.handle(request);
            return;
        }
        int bytes = request.version() == HttpVersion.HTTP_2 ? HttpServers.STREAM_WINDOW_BYTES : HTTP1_BYTES;
        waitingBytes += bytes;
        request.pause();
        Context context = Vertx.currentContext();
        refresh.apply(issuer.get())
                .onComplete(refreshed -> context.runOnContext(v -> {
                    waitingBytes -= bytes;
                    // The body follows in a later turn, unless the handler pauses the request again.
                    request.resume();
                    if (!request.response().closed()) {
                        next.handle(request);
                    }
                }));
    }

    private static Optional<String> issuerToAsk(HttpServerRequest request, Access access) {
        String authorization = access.hasKeyProvider() ? request.getHeader(HttpHeaders.AUTHORIZATION) : null;
        return authorization != null && !Callers.isKnown(request, authorization, access)
                ? access.issuerToAsk(authorization)
                : Optional.empty();
    }
}
