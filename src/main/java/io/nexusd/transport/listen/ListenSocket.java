package io.nexusd.transport.listen;

import io.nexusd.bus.Lifecycle.ListenerRole;
import io.nexusd.transport.EventLoops;
import io.nexusd.transport.http2.ZonedAuthorities;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One listening socket and the event loops that serve its connections: at first one loop, later all of them. Owns a server on each
 * of these loops. Out: each accepted connection, on its loop. Runs on the first loop.
 */
final class ListenSocket implements BoundSocket {
    private static final Logger LOG = LoggerFactory.getLogger(ListenSocket.class);

    /** Calls over a closed socket may last as long as applications need them; this is some twenty days. */
    private static final long CALLS_END_WITHIN_MS = Integer.MAX_VALUE;

    /** The servers of a listener, and the receiver of their connections. */
    record Service(Vertx vertx, ListenerRole listener, List<ServerLoop> loops, ConnectionHandler connections) {}

    /** Receives accepted connections, on the event loop that serves them. */
    interface ConnectionHandler {
        void onConnection(HttpConnection connection, ListenSocket socket);
    }

    private final Service service;
    /** Runs actions on the first loop. */
    private final Executor home;

    private final String host;
    private final int port;
    /** The servers on the other loops. They last as long as the socket: shutting one down drops the connections that it is opening. */
    private final List<HttpServer> others = new ArrayList<>();

    private HttpServer first;
    private boolean usesAllLoops;
    private boolean retired;

    private ListenSocket(Service service, String host, int port) {
        this.service = service;
        this.home = EventLoops.on(service.loops().get(0).context());
        this.host = host;
        this.port = port;
    }

    /**
     * Opens a socket.
     *
     * @param port 0 for any free port, served by the first loop alone; a negative number for any free port that all loops can share,
     *     different for each socket that is open at the same time
     */
    static Future<BoundSocket> open(Service service, String host, int port) {
        ListenSocket socket = new ListenSocket(service, host, port);
        return socket.serve(service.loops().get(0)).map(server -> {
            socket.first = server;
            return socket;
        });
    }

    @Override
    public int port() {
        return first.actualPort();
    }

    @Override
    public void useAllLoops() {
        if (retired || usesAllLoops) {
            return;
        }
        usesAllLoops = true;
        for (ServerLoop loop : service.loops().subList(1, service.loops().size())) {
            serve(loop)
                    .onSuccess(server -> {
                        if (!retired) {
                            others.add(server);
                        } else {
                            retire(server);
                        }
                    })
                    .onFailure(e -> LOG.warn("event loop accepts no connections error={}", e.getMessage()));
        }
    }

    @Override
    public void retire() {
        retired = true;
        retire(first);
        others.forEach(ListenSocket::retire);
    }

    @Override
    public Future<Void> close() {
        retired = true;
        List<Future<Void>> closed = new ArrayList<>(List.of(first.close()));
        others.forEach(server -> closed.add(server.close()));
        return Future.join(closed).mapEmpty();
    }

    private static void retire(HttpServer server) {
        server.shutdown(CALLS_END_WITHIN_MS, TimeUnit.MILLISECONDS);
    }

    /** HttpServers on different loops share the socket because they listen on equal addresses. */
    private Future<HttpServer> serve(ServerLoop loop) {
        Promise<HttpServer> listening = Promise.promise();
        loop.context().runOnContext(v -> {
            HttpServer server = HttpServers.create(service.vertx(), service.listener(), loop.requests());
            server.connectionHandler(connection -> {
                ZonedAuthorities.accept(connection);
                service.connections().onConnection(connection, this);
            });
            server.listen(port, host).onComplete(result -> home.execute(() -> listening.handle(result)));
        });
        return listening.future();
    }
}
