package io.nexusd.frontend.admin;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Configuration.Effective;
import io.nexusd.bus.Inspection.Holdings;
import io.nexusd.bus.LogControl;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.frontend.admin.inspect.InspectionException;
import io.nexusd.frontend.admin.inspect.Inspector;
import io.nexusd.frontend.admin.inspect.NodeStatus;
import io.nexusd.frontend.admin.inspect.VisibleTopics;
import io.nexusd.model.MonotonicClock;
import io.nexusd.model.Settings.Level;
import io.nexusd.proto.admin.ExplainRequest;
import io.nexusd.proto.admin.ExplainResponse;
import io.nexusd.proto.admin.GetClientsRequest;
import io.nexusd.proto.admin.GetClientsResponse;
import io.nexusd.proto.admin.GetConfigRequest;
import io.nexusd.proto.admin.GetConfigResponse;
import io.nexusd.proto.admin.GetInfoRequest;
import io.nexusd.proto.admin.GetInfoResponse;
import io.nexusd.proto.admin.GetMemoryRequest;
import io.nexusd.proto.admin.GetMemoryResponse;
import io.nexusd.proto.admin.GetMeshConfigRequest;
import io.nexusd.proto.admin.GetMeshConfigResponse;
import io.nexusd.proto.admin.GetMeshHealthRequest;
import io.nexusd.proto.admin.GetMeshHealthResponse;
import io.nexusd.proto.admin.GetMeshRequest;
import io.nexusd.proto.admin.GetMeshResponse;
import io.nexusd.proto.admin.GetObjectRequest;
import io.nexusd.proto.admin.GetObjectResponse;
import io.nexusd.proto.admin.GetPeersRequest;
import io.nexusd.proto.admin.GetPeersResponse;
import io.nexusd.proto.admin.GetRetainedRequest;
import io.nexusd.proto.admin.GetRetainedResponse;
import io.nexusd.proto.admin.GetStatsRequest;
import io.nexusd.proto.admin.GetStatsResponse;
import io.nexusd.proto.admin.GetTopicsRequest;
import io.nexusd.proto.admin.GetTopicsResponse;
import io.nexusd.proto.admin.GetTrafficRequest;
import io.nexusd.proto.admin.GetTrafficResponse;
import io.nexusd.proto.admin.LogLevelRequest;
import io.nexusd.proto.admin.LogLevelResponse;
import io.nexusd.proto.admin.SleepRequest;
import io.nexusd.proto.admin.SleepResponse;
import io.nexusd.security.Access;
import io.nexusd.security.Caller;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.grpc.common.GrpcStatus;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The unary methods of the AdminService. Each renders an answer of the {@link Inspector}; only the log level and the sleep are not part
 * of the read model. A future that fails with anything but a {@link GrpcStatusException} means that a component did not reply.
 */
final class AdminService {
    private static final long MAX_SLEEP_MS = 600_000;
    private static final int MAX_SHOWN_LEVEL = 20;

    private final Vertx vertx;
    private final Bus bus;
    private final Inspector inspector;
    private final Supplier<Access> access;

    AdminService(Vertx vertx, Bus bus, Inspector inspector, Supplier<Access> access) {
        this.access = access;
        this.vertx = vertx;
        this.bus = bus;
        this.inspector = inspector;
    }

    Future<GetInfoResponse> getInfo(Caller caller, GetInfoRequest request) {
        Future<NodeStatus> node = inspector.node();
        Future<Holdings> holdings = inspector.holdings();
        Future<Effective> configuration = inspector.configuration();
        return Future.all(node, holdings, configuration)
                .map(all -> AdminMessages.info(
                        node.result(), holdings.result(), configuration.result(), inspector.delivery()));
    }

    Future<GetStatsResponse> getStats(Caller caller, GetStatsRequest request) {
        return seenBy(caller).meters().map(AdminMessages::stats);
    }

    Future<GetMemoryResponse> getMemory(Caller caller, GetMemoryRequest request) {
        return inspector.memory().map(AdminMessages::memory);
    }

    Future<GetConfigResponse> getConfig(Caller caller, GetConfigRequest request) {
        return inspector.configuration().map(AdminMessages::config);
    }

    Future<GetPeersResponse> getPeers(Caller caller, GetPeersRequest request) {
        return seenBy(caller).peers().map(AdminMessages::peers);
    }

    Future<GetMeshResponse> getMesh(Caller caller, GetMeshRequest request) {
        return seenBy(caller).mesh().map(AdminMessages::mesh);
    }

    Future<GetMeshHealthResponse> getMeshHealth(Caller caller, GetMeshHealthRequest request) {
        return seenBy(caller).health().map(HealthMessages::of);
    }

    Future<GetMeshConfigResponse> getMeshConfig(Caller caller, GetMeshConfigRequest request) {
        return inspector.configurations().map(AdminMessages::meshConfig);
    }

    Future<GetClientsResponse> getClients(Caller caller, GetClientsRequest request) {
        return seenBy(caller).subscriptions().map(AdminMessages::clients);
    }

    Future<GetTopicsResponse> getTopics(Caller caller, GetTopicsRequest request) {
        return seenBy(caller).interest().map(AdminMessages::topics);
    }

    Future<GetRetainedResponse> getRetained(Caller caller, GetRetainedRequest request) {
        return render(seenBy(caller).retained(request.getFilter(), request.getLimit()), AdminMessages::retained);
    }

    Future<ExplainResponse> explain(Caller caller, ExplainRequest request) {
        return render(seenBy(caller).receivers(request.getTopic()), AdminMessages::explanation);
    }

    Future<GetTrafficResponse> getTraffic(Caller caller, GetTrafficRequest request) {
        return seenBy(caller).traffic().map(traffic -> AdminMessages.traffic(traffic, MonotonicClock.nowMs()));
    }

    Future<GetObjectResponse> getObject(Caller caller, GetObjectRequest request) {
        return render(seenBy(caller).object(request.getKey()), AdminMessages::object);
    }

    Future<LogLevelResponse> logLevel(Caller caller, LogLevelRequest request) {
        String name = request.getLevel();
        Optional<Level> level = Arrays.stream(Level.values())
                .filter(one -> one.name().equals(name.toUpperCase(Locale.ROOT)))
                .findFirst();
        if (!name.isEmpty() && level.isEmpty()) {
            String shown = name.length() > MAX_SHOWN_LEVEL ? name.substring(0, MAX_SHOWN_LEVEL) + "..." : name;
            return invalid("level is '" + shown + "'; it must be one of "
                    + Arrays.stream(Level.values()).map(Enum::name).collect(Collectors.joining(", ")));
        }
        return bus.request(LogControl.LEVEL, new LogControl.ChangeLevel(level)).map(AdminMessages::logLevel);
    }

    /** Replies after a while, for tests of time limits. Nothing else waits for it. */
    Future<SleepResponse> sleep(Caller caller, SleepRequest request) {
        long durationMs = request.getDurationMs();
        if (durationMs < 0 || durationMs > MAX_SLEEP_MS) {
            return invalid("duration_ms is " + durationMs + "; it must be 0 to " + MAX_SLEEP_MS);
        }
        long startedNs = System.nanoTime();
        return vertx.timer(Math.max(1, durationMs), TimeUnit.MILLISECONDS)
                .map(slept -> SleepResponse.newBuilder()
                        .setSleptMs((System.nanoTime() - startedNs) / 1_000_000)
                        .build());
    }

    private Inspector seenBy(Caller caller) {
        return seenBy(inspector, access.get(), caller);
    }

    /** Hides the topics about which a caller may not read. */
    static Inspector seenBy(Inspector inspector, Access access, Caller caller) {
        return inspector.seenBy(VisibleTopics.to(caller, access));
    }

    /** Renders the answer to a query that may be refused. */
    static <T, R> Future<R> render(Future<T> answer, Function<T, R> renderer) {
        return answer.map(renderer)
                .recover(e -> Future.failedFuture(e instanceof InspectionException refusal ? refusal(refusal) : e));
    }

    /** The status of a refusal. */
    static GrpcStatusException refusal(InspectionException refusal) {
        GrpcStatus status =
                switch (refusal.reason()) {
                    case INVALID -> GrpcStatus.INVALID_ARGUMENT;
                    case NOT_FOUND -> GrpcStatus.NOT_FOUND;
                    case EXHAUSTED -> GrpcStatus.RESOURCE_EXHAUSTED;
                    case UNAVAILABLE -> GrpcStatus.UNAVAILABLE;
                    case DENIED -> GrpcStatus.PERMISSION_DENIED;
                };
        return new GrpcStatusException(status, refusal.getMessage());
    }

    private static <T> Future<T> invalid(String text) {
        return Future.failedFuture(new GrpcStatusException(GrpcStatus.INVALID_ARGUMENT, text));
    }
}
