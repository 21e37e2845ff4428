package io.nexusd.bridge.route;

import io.nexusd.bridge.engine.Engine;
import io.nexusd.bridge.mapping.MeshLimits;
import io.nexusd.bridge.mapping.SourceMapper;
import io.nexusd.bridge.model.BridgeSettings;
import io.nexusd.bridge.model.BridgeSettings.RouteSettings;
import io.nexusd.bridge.model.SourceGroups;
import io.nexusd.client.NexusdClient;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A route from an engine to the mesh. */
public final class SourceRoute implements Route {
    private final RouteSettings settings;
    private final RouteThread thread;
    private final Ledger ledger = new Ledger();
    private final RouteHealth health;
    private final NexusdClient client;
    private final MeshIdentity mesh;
    private final RecordReader reader;

    /** Starts the route. */
    public SourceRoute(BridgeSettings bridge, RouteSettings settings, Engine engine, MeshIdentity mesh) {
        this.mesh = mesh;
        this.settings = settings;
        String name = bridge.bridge().name() + "/" + settings.name();
        thread = RouteThread.start(settings.name());
        health = new RouteHealth(settings.name());
        client = MeshClients.connect(bridge.daemon(), name, settings.windowMessages(), thread);
        reader = new RecordReader(
                settings,
                new SourceMapper(bridge.bridge(), mesh.ids(), settings),
                new MeshLimits(bridge.daemon().maxPayloadBytes()),
                engine,
                this::groups,
                () -> client.newChain()::publishAsync,
                mesh::isRead,
                settings.deadLetter().isEmpty()
                        ? Optional.empty()
                        : Optional.of(new EngineDeadLetters(name, settings, engine)),
                ledger,
                health);
        if (settings.group().isEmpty()) {
            var _ = mesh.claim();
        }
        thread.execute(reader::run);
    }

    /** Empty while the mesh has no id. Under a name without the id, the route would share its records with other meshes. */
    private Optional<SourceGroups> groups() {
        return settings.group().isEmpty()
                ? Optional.of(mesh.names())
                        .filter(names -> !names.isEmpty())
                        .map(names -> SourceGroups.ofMesh(settings.name(), names))
                : Optional.of(SourceGroups.named(settings.group()));
    }

    @Override
    public RouteStatus status() {
        boolean isWaiting =
                (!mesh.isRead() || groups().isEmpty()) && client.connection().isConnected();
        RouteHealth.State state = isWaiting
                ? new RouteHealth.State(
                        RouteStatus.Phase.CONNECTING,
                        "waits for the id of the mesh"
                                + mesh.refusal().map(refusal -> ": " + refusal).orElse(""))
                : health.state();
        return RouteStatus.of(settings, state, client.connection(), ledger.balance());
    }

    @Override
    public CompletionStage<Void> close(Duration limit) {
        reader.finish(limit);
        // The thread is free when the reader has ended.
        return thread.endAfter(CompletableFuture.runAsync(() -> {}, thread), client);
    }
}
