package io.nexusd.transport.listen;

import io.vertx.core.Context;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpServerRequest;

/**
 * An event loop that serves connections of a listener.
 *
 * @param context a context on that event loop
 * @param requests receives the requests, on that event loop
 */
public record ServerLoop(Context context, Handler<HttpServerRequest> requests) {}
