package io.nexusd.bridge;

import io.nexusd.bridge.engine.Engine;
import io.nexusd.bridge.model.BridgeSettings;
import io.nexusd.bridge.model.BridgeSettings.RouteSettings;
import io.nexusd.bridge.route.MeshIdentity;
import io.nexusd.bridge.route.RetainedRoute;
import io.nexusd.bridge.route.Route;
import io.nexusd.bridge.route.RouteStatus;
import io.nexusd.bridge.route.SinkRoute;
import io.nexusd.bridge.route.SourceRoute;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** The owner of all routes. Starts, replaces and ends them on a thread of its own, so callers never wait. Thread-safe. */
public final class Bridge {
    private record Running(BridgeSettings settings, RouteSettings route, Route work) {
        /** Whether the route would run with the same settings. */
        boolean fits(BridgeSettings next) {
            return route.equals(next.routes().get(route.name()))
                    && hasMeshOf(next)
                    && settings.engines()
                            .get(route.engine())
                            .equals(next.engines().get(route.engine()));
        }

        boolean hasMeshOf(BridgeSettings next) {
            return settings.bridge().equals(next.bridge()) && settings.daemon().equals(next.daemon());
        }
    }

    private final ExecutorService thread = Executors.newSingleThreadExecutor(task -> {
        Thread owner = new Thread(task, "routes");
        owner.setDaemon(true);
        return owner;
    });

    /** Null while there is no route. Used on the thread. */
    private MeshIdentity mesh;

    /** Replaced on the thread, read by any. */
    private volatile Map<String, Running> running = Map.of();

    /**
     * Applies settings: ends the routes that are removed or changed, and starts the new ones. Others are not disturbed.
     *
     * @return completes when the new routes have started; they connect in the background
     */
    public CompletionStage<Void> apply(BridgeSettings settings) {
        return CompletableFuture.runAsync(() -> replace(settings), thread);
    }

    /** The state of the routes that have been started, by name. */
    public List<RouteStatus> routes() {
        return running.values().stream().map(route -> route.work().status()).toList();
    }

    /**
     * The state of the routes that the settings contain, by name. A route that has not been started with these settings is connecting, so the
     * result is also complete before and while they are applied.
     */
    public List<RouteStatus> routes(BridgeSettings settings) {
        Map<String, Running> started = running;
        List<RouteStatus> states = new ArrayList<>();
        new TreeMap<>(settings.routes()).forEach((name, route) -> {
            Running found = started.get(name);
            states.add(found != null && found.fits(settings) ? found.work().status() : RouteStatus.notStarted(route));
        });
        return states;
    }

    /** Ends all routes within a time limit. */
    public CompletionStage<Void> close(Duration limit) {
        return CompletableFuture.runAsync(
                () -> {
                    end(List.copyOf(running.values()), limit);
                    running = Map.of();
                    leaveMesh();
                    thread.shutdown();
                },
                thread);
    }

    private void replace(BridgeSettings settings) {
        Map<String, Running> next = new TreeMap<>();
        List<Running> ended = new ArrayList<>();
        running.forEach((name, route) -> {
            if (route.fits(settings)) {
                next.put(name, route);
            } else {
                ended.add(route);
            }
        });
        end(ended, Duration.ofMillis(settings.bridge().drainTimeoutMs()));
        if (settings.routes().isEmpty() || ended.stream().anyMatch(route -> !route.hasMeshOf(settings))) {
            leaveMesh();
        }
        settings.routes().forEach((name, route) -> {
            if (!next.containsKey(name)) {
                mesh = mesh == null ? MeshIdentity.of(settings) : mesh;
                Engine engine = Engines.create(settings.engines().get(route.engine()));
                Route work =
                        switch (route.direction()) {
                            case SINK -> new SinkRoute(settings, route, engine, mesh);
                            case SOURCE -> new SourceRoute(settings, route, engine, mesh);
                            case RETAINED -> new RetainedRoute(settings, route, engine, mesh);
                        };
                next.put(name, new Running(settings, route, work));
            }
        });
        running = Collections.unmodifiableMap(next);
    }

    private void leaveMesh() {
        if (mesh != null) {
            mesh.close().toCompletableFuture().join();
            mesh = null;
        }
    }

    private static void end(List<Running> routes, Duration limit) {
        CompletableFuture.allOf(routes.stream()
                        .map(route -> route.work().close(limit).toCompletableFuture())
                        .toArray(CompletableFuture[]::new))
                .join();
    }
}
