package io.nexusd.measure.bridge;

import io.nexusd.client.NexusdClient;
import io.nexusd.measure.Launch;
import io.nexusd.testkit.TestBridge;
import io.nexusd.testkit.TestDaemon;
import io.vertx.core.json.JsonObject;

/** A daemon with a client, and a bridge that writes the messages on {@code out/+} to an engine. Closing it ends the engine too. */
final class SinkRoute implements AutoCloseable {
    final StoringEngine engine;
    final TestDaemon daemon;
    final NexusdClient client;
    final TestDaemon bridge;

    /**
     * Starts the daemon and the bridge.
     *
     * @param options further keys of the route, each on a line
     */
    SinkRoute(StoringEngine engine, String name, String options, String... javaOptions) {
        this.engine = engine;
        daemon = TestDaemon.onLoopback(name).javaOptions("-Xmx512m").start().awaitServing();
        client = NexusdClient.connect(daemon.address() + ":" + daemon.appPort());
        bridge = new TestBridge(Launch.directory("bridge"), name, daemon, "default")
                .javaOptions(javaOptions)
                .configure("""
                        %sroutes:
                          out:
                            topics: [%s]
                            %s
                        """.formatted(engine.settings(), engine.sinkRule(), options))
                .start()
                .awaitReady();
    }

    JsonObject ledger() {
        return TestBridge.ledger(bridge, "out");
    }

    @Override
    public void close() {
        client.closeAsync();
        bridge.close();
        daemon.close();
        engine.close();
    }
}
