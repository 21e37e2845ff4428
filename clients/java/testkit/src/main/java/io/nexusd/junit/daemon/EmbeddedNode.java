package io.nexusd.junit.daemon;

import io.nexusd.bus.Lifecycle.ListenerRole;
import io.nexusd.config.ConfigLoader;
import io.nexusd.config.LoadResult;
import io.nexusd.launch.Node;
import io.vertx.core.impl.transports.TransportInternal;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A daemon that uses a {@link CuttableTransport}. Created by reflection, with the classes of the daemon's jar. */
public final class EmbeddedNode implements MeshNode {
    private static final int START_SECONDS = 60;

    private final CuttableTransport transport = new CuttableTransport();
    private final Node node;

    /**
     * Starts a daemon and waits until it accepts applications.
     *
     * @throws IllegalStateException if the configuration is invalid or a port cannot be opened
     */
    public EmbeddedNode(String... flags) throws InterruptedException, TimeoutException {
        LoadResult result = ConfigLoader.parse(flags, Map.of(), Path.of(""));
        if (!(result instanceof LoadResult.Loaded loaded)) {
            throw new IllegalStateException(
                    result instanceof LoadResult.ShowAndExit refused ? refused.stderr() : String.valueOf(result));
        }
        try {
            node = Node.start(loaded.config(), new TransportInternal("cuttable", true, null, transport))
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get(START_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new IllegalStateException(
                    "the daemon cannot start: " + e.getCause().getMessage(), e.getCause());
        }
    }

    @Override
    public int appPort() {
        return node.listeners().get(ListenerRole.APP).port();
    }

    @Override
    public int meshPort() {
        return node.listeners().get(ListenerRole.MESH).port();
    }

    @Override
    public void cut(int port) {
        transport.cut(port);
    }

    @Override
    public void heal() {
        transport.heal();
    }

    @Override
    public CompletionStage<Void> stop() {
        return node.stop().toCompletionStage();
    }
}
