package io.nexusd.mesh.link;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.nexusd.telemetry.MeterId;
import io.nexusd.telemetry.Meters;
import io.nexusd.transport.grpc.CallEndHandler;
import io.nexusd.transport.grpc.CallObserver;
import io.nexusd.transport.grpc.GrpcMethod;
import io.vertx.grpc.common.GrpcStatus;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Counters and timers of the calls of other nodes. Batches and queries within a link are measured like calls, because the link
 * itself is a call that lasts as long as the connection. All methods are registered at the start. Runs on meshapi's event loop.
 */
final class RpcMeters implements CallObserver {
    /** A batch of messages over a link, until it is routed. */
    static final String LINK_BATCH = "Link/Batch";

    /** A query for the members of this node over a link. */
    static final String LINK_MEMBERS = "Link/Members";

    /** All methods that MeshService does not have. */
    static final String UNKNOWN = "unknown";

    private final MeterRegistry registry;
    private final Map<String, Map<GrpcStatus, Counter>> requests = new HashMap<>();
    private final Map<String, Timer> durations = new HashMap<>();

    RpcMeters(MeterRegistry registry, List<String> methods) {
        this.registry = registry;
        methods.forEach(this::register);
        List.of(LINK_BATCH, LINK_MEMBERS, UNKNOWN).forEach(this::register);
    }

    @Override
    public CallEndHandler onCall(GrpcMethod method) {
        long startedNs = System.nanoTime();
        return (status, text) -> ended(method.name(), status, startedNs);
    }

    @Override
    public void onUnknownMethod(String path, GrpcStatus status) {
        ended(UNKNOWN, status, System.nanoTime());
    }

    /**
     * Records the end of a call.
     *
     * @param startedNs when it started, monotonic nanoseconds
     */
    void ended(String method, GrpcStatus status, long startedNs) {
        requests.get(method)
                .computeIfAbsent(status, first -> counter(method, first))
                .increment();
        durations.get(method).record(System.nanoTime() - startedNs, TimeUnit.NANOSECONDS);
    }

    private void register(String method) {
        Map<GrpcStatus, Counter> byStatus = new EnumMap<>(GrpcStatus.class);
        GrpcStatus usual = method.equals(UNKNOWN) ? GrpcStatus.UNIMPLEMENTED : GrpcStatus.OK;
        byStatus.put(usual, counter(method, usual));
        requests.put(method, byStatus);
        durations.put(
                method, Meters.exchangeTimer(MeterId.MESH_RPC_DURATION, method).register(registry));
    }

    private Counter counter(String method, GrpcStatus status) {
        return MeterId.MESH_RPC_REQUESTS.counter(registry, method, status.name());
    }
}
