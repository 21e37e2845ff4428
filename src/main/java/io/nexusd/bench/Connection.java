package io.nexusd.bench;

import io.nexusd.cli.CliException;
import io.nexusd.model.Endpoint;
import io.nexusd.transport.connect.ClientOptions;
import io.nexusd.transport.connect.Connector;
import io.nexusd.transport.connect.HttpClients;
import io.nexusd.transport.grpc.ClientCall;
import io.nexusd.transport.grpc.ServiceNames;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClientConnection;

/** A connection to a daemon, on the event loop of the verticle that opens it. */
final class Connection {
    private static final int MAX_MESSAGE_BYTES = 64 * 1024 * 1024;

    private final Connector client;
    private final HttpClientConnection connection;
    private final Endpoint daemon;

    private Connection(Connector client, HttpClientConnection connection, Endpoint daemon) {
        // Keep a reference: when the client is garbage collected, its connections are closed.
        this.client = client;
        this.connection = connection;
        this.daemon = daemon;
    }

    static Future<Connection> open(Vertx vertx, Endpoint daemon, ClientOptions options, int timeoutMs) {
        Connector client = HttpClients.load(vertx, timeoutMs, options);
        return client.connectToAny(daemon, timeoutMs)
                .map(connection -> new Connection(client, connection, daemon))
                .recover(e -> Future.failedFuture(CliException.of(e, daemon.toString())));
    }

    Future<ClientCall> call(String method) {
        return ClientCall.open(connection, daemon, ServiceNames.path(ServiceNames.SIDECAR, method), MAX_MESSAGE_BYTES);
    }

    Endpoint daemon() {
        return daemon;
    }

    Future<Void> close() {
        return connection.close().eventually(client::close);
    }
}
