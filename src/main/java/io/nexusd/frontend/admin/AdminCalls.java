package io.nexusd.frontend.admin;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Lifecycle.ReadinessChanged;
import io.nexusd.frontend.admin.inspect.Inspector;
import io.nexusd.frontend.admin.operation.BacklogCalls;
import io.nexusd.frontend.admin.operation.Operations;
import io.nexusd.frontend.admin.operation.OwnDurables;
import io.nexusd.proto.admin.WatchRequest;
import io.nexusd.security.Access;
import io.nexusd.security.Audit;
import io.nexusd.security.Requirement;
import io.nexusd.telemetry.Meters;
import io.nexusd.transport.grpc.GrpcMethod;
import io.nexusd.transport.grpc.GrpcService;
import io.nexusd.transport.grpc.GrpcService.Loop;
import io.nexusd.transport.grpc.ServiceNames;
import io.vertx.core.Vertx;
import io.vertx.grpc.common.GrpcStatus;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The methods of the AdminService on the application port. The unary methods have no state and run on the event loop of their connection;
 * the calls that watch messages live on the event loop of the sessions.
 */
public final class AdminCalls {
    private static final int MAX_REQUEST_BYTES = 1024 * 1024;

    private final Vertx vertx;
    private final Bus bus;
    private final Meters meters;
    private final Supplier<Access> access;
    private final Watchers watchers;
    private final Audit audit;

    /**
     * Creates the methods of one node.
     *
     * @param meters those of this node
     * @param access the access rules, which may change; called on any event loop
     */
    public AdminCalls(Vertx vertx, Bus bus, Meters meters, Supplier<Access> access, Audit audit) {
        this.access = access;
        this.vertx = vertx;
        this.bus = bus;
        this.meters = meters;
        this.audit = audit;
        this.watchers = new Watchers(bus, access, audit);
    }

    /**
     * The unary methods, and those of the SidecarService that count or purge jobs, for one event loop.
     *
     * @param readiness the readiness as that event loop knows it
     */
    public List<GrpcMethod> unary(Supplier<ReadinessChanged> readiness) {
        Inspector inspector = new Inspector(vertx, bus, meters, readiness);

        GrpcService admin = new GrpcService(ServiceNames.ADMIN, Loop.CONNECTION, settings -> MAX_REQUEST_BYTES, false);
        Stream<GrpcMethod> operations =
                new Operations(inspector, audit).methods().stream().map(operation -> operation.in(admin, access));
        return Stream.of(
                        operations,
                        new BacklogCalls(bus, access, audit).methods().stream(),
                        Stream.of(new OwnDurables(bus).method()))
                .flatMap(methods -> methods)
                .toList();
    }

    /** The method that streams messages. */
    public GrpcMethod watch() {
        return new GrpcService(ServiceNames.ADMIN, Loop.VERTICLE, settings -> MAX_REQUEST_BYTES, false)
                .serverStream("Watch", Requirement.WATCH, WatchRequest.parser(), watchers::watch);
    }

    /** Ends the calls whose filters the changed access rules do not allow. */
    public void applyAccess() {
        watchers.applyAccess();
    }

    /** Ends all calls that watch messages. */
    public void endAll(GrpcStatus status, String text) {
        watchers.endAll(status, text);
    }
}
