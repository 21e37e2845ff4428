package io.nexusd.bridge.route;

import io.nexusd.bridge.model.BridgeSettings.Daemon;
import io.nexusd.client.ClientBuilder;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.WhenFull;
import io.nexusd.model.Endpoint;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executor;

/** Connects routes to the mesh. Each route has a client of its own, so that none waits for another. */
final class MeshClients {
    /** A route never gives up a message because the daemon is not available. */
    private static final Duration FOREVER = Duration.ofMillis(Integer.MAX_VALUE);

    /** A restarted daemon has no subscription for a sink until its route is connected again, so this is short. */
    private static final Duration MAX_BACKOFF = Duration.ofMillis(500);

    private static final long OUTBOX_BYTES = 1L << 30;

    private MeshClients() {}

    /**
     * Creates the client of a route, which connects in the background.
     *
     * @param window the limit of the messages that the route publishes without a receipt
     * @param deliveries runs the handlers of subscriptions
     */
    static NexusdClient connect(Daemon daemon, String clientId, int window, Executor deliveries) {
        ClientBuilder builder = NexusdClient.builder(
                        daemon.addresses().stream().map(Endpoint::toString).toArray(String[]::new))
                .clientId(clientId)
                .timeout(FOREVER)
                .maxBackoff(MAX_BACKOFF)
                .resendUnconfirmed()
                .outbox(window + 1, OUTBOX_BYTES, WhenFull.BLOCK)
                .handlerExecutor(deliveries);
        if (daemon.tls() && daemon.ca().isEmpty()) {
            builder.tls();
        } else if (!daemon.ca().isEmpty()) {
            builder.tls(Path.of(daemon.ca()));
        }
        if (!daemon.cert().isEmpty()) {
            builder.certificate(Path.of(daemon.cert()), Path.of(daemon.key()));
        }
        if (!daemon.tokenFile().isEmpty()) {
            builder.tokenFile(Path.of(daemon.tokenFile()));
        }
        return builder.connect();
    }
}
