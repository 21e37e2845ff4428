package io.nexusd.frontend.grpc;

import io.nexusd.codec.GrpcStatusException;
import io.nexusd.security.Caller;
import io.nexusd.security.Requirement;
import io.nexusd.telemetry.SafeText;
import io.nexusd.transport.grpc.ControlCall;
import io.nexusd.transport.grpc.GrpcMethod;
import io.nexusd.transport.grpc.GrpcMethod.Shape;
import io.nexusd.transport.grpc.GrpcService;
import io.nexusd.transport.grpc.GrpcService.Loop;
import io.nexusd.transport.grpc.ServiceNames;
import io.vertx.core.Future;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.health.v1.HealthCheckRequest;
import io.vertx.grpc.health.v1.HealthCheckResponse;
import io.vertx.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.vertx.grpc.health.v1.HealthListRequest;
import io.vertx.grpc.health.v1.HealthListResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The gRPC health service, with the same status as {@code /readyz} for the node as a whole and for each service. (The health service of
 * vertx-grpc always reports the node as a whole as serving.) Owns the calls that watch. Runs on the event loop of the sessions.
 */
final class HealthService {
    private static final int MAX_REQUEST_BYTES = 64 * 1024;
    private static final int MAX_WATCHERS = 10_000;

    private final Set<String> services;
    /** The watching calls, with the service that each watches. */
    private final Map<ControlCall, String> watchers = new LinkedHashMap<>();

    private boolean serving;

    /**
     * Creates the service; its status is not serving at first.
     *
     * @param services full names; the empty name stands for the node as a whole
     */
    HealthService(Set<String> services) {
        this.services = Set.copyOf(services);
    }

    /** The methods of the service. */
    List<GrpcMethod> methods() {
        GrpcService health = new GrpcService(ServiceNames.HEALTH, Loop.VERTICLE, settings -> MAX_REQUEST_BYTES, false);
        return List.of(
                health.unary("Check", Requirement.NONE, HealthCheckRequest.parser(), this::check),
                health.unary("List", Requirement.NONE, HealthListRequest.parser(), this::list),
                health.control(
                        "Watch", Shape.SERVER_STREAM, Requirement.NONE, HealthCheckRequest.parser(), this::watch));
    }

    /** Changes the status, and notifies the watching calls if it differs. */
    void setServing(boolean nowServing) {
        if (serving != nowServing) {
            serving = nowServing;
            // A copy, because a write that fails removes its call.
            new LinkedHashMap<>(watchers).forEach((call, service) -> {
                if (services.contains(service)) {
                    call.send(response(service));
                }
            });
        }
    }

    /** Ends the watching calls. */
    void endAll(GrpcStatus status, String text) {
        Set.copyOf(watchers.keySet()).forEach(call -> call.end(status, text));
        watchers.clear();
    }

    private Future<HealthCheckResponse> check(Caller caller, HealthCheckRequest request) {
        if (!services.contains(request.getService())) {
            return Future.failedFuture(new GrpcStatusException(
                    GrpcStatus.NOT_FOUND,
                    "no service is called '" + SafeText.excerpt(request.getService()) + "' here; there are "
                            + services));
        }
        return Future.succeededFuture(response(request.getService()));
    }

    private void watch(Caller caller, HealthCheckRequest request, ControlCall call) {
        if (watchers.size() >= MAX_WATCHERS) {
            throw new GrpcStatusException(
                    GrpcStatus.RESOURCE_EXHAUSTED, "the limit of " + MAX_WATCHERS + " watching calls is reached");
        }
        watchers.put(call, request.getService());
        call.onOver(() -> watchers.remove(call));
        call.send(response(request.getService()));
    }

    private Future<HealthListResponse> list(Caller caller, HealthListRequest request) {
        HealthListResponse.Builder list = HealthListResponse.newBuilder();
        services.forEach(service -> list.putStatuses(service, response(service)));
        return Future.succeededFuture(list.build());
    }

    private HealthCheckResponse response(String service) {
        ServingStatus status = !services.contains(service)
                ? ServingStatus.SERVICE_UNKNOWN
                : serving ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
        return HealthCheckResponse.newBuilder().setStatus(status).build();
    }
}
