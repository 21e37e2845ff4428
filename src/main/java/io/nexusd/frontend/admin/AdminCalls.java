package io.nexusd.frontend.admin;

import static io.nexusd.security.Requirement.ADMINISTER;
import static io.nexusd.security.Requirement.INSPECT;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Lifecycle.ReadinessChanged;
import io.nexusd.frontend.admin.inspect.Durables;
import io.nexusd.frontend.admin.inspect.Inspector;
import io.nexusd.frontend.admin.inspect.MqttSessions;
import io.nexusd.frontend.admin.operation.JobCalls;
import io.nexusd.frontend.admin.operation.Operation;
import io.nexusd.proto.admin.DeleteDurablesRequest;
import io.nexusd.proto.admin.DeleteGroupRequest;
import io.nexusd.proto.admin.EndMqttClientsRequest;
import io.nexusd.proto.admin.ExplainRequest;
import io.nexusd.proto.admin.GetClientsRequest;
import io.nexusd.proto.admin.GetConfigRequest;
import io.nexusd.proto.admin.GetDurablesRequest;
import io.nexusd.proto.admin.GetGroupsRequest;
import io.nexusd.proto.admin.GetInfoRequest;
import io.nexusd.proto.admin.GetMemoryRequest;
import io.nexusd.proto.admin.GetMeshConfigRequest;
import io.nexusd.proto.admin.GetMeshHealthRequest;
import io.nexusd.proto.admin.GetMeshRequest;
import io.nexusd.proto.admin.GetMqttClientsRequest;
import io.nexusd.proto.admin.GetObjectRequest;
import io.nexusd.proto.admin.GetPeersRequest;
import io.nexusd.proto.admin.GetRetainedRequest;
import io.nexusd.proto.admin.GetStatsRequest;
import io.nexusd.proto.admin.GetTopicsRequest;
import io.nexusd.proto.admin.GetTrafficRequest;
import io.nexusd.proto.admin.LogLevelRequest;
import io.nexusd.proto.admin.PurgeGroupRequest;
import io.nexusd.proto.admin.RetireRequest;
import io.nexusd.proto.admin.SleepRequest;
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
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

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
     * The unary methods, for one event loop.
     *
     * @param readiness the readiness as that event loop knows it
     */
    public List<GrpcMethod> unary(Supplier<ReadinessChanged> readiness) {
        Inspector inspector = new Inspector(vertx, bus, meters, readiness);
        AdminService queries = new AdminService(vertx, bus, inspector, access);
        GroupCalls groups = new GroupCalls(bus, inspector, access, audit);
        MqttCalls mqtt = new MqttCalls(new MqttSessions(bus, audit));
        DurableCalls durables = new DurableCalls(new Durables(bus, audit));
        GrpcService admin = new GrpcService(ServiceNames.ADMIN, Loop.CONNECTION, settings -> MAX_REQUEST_BYTES, false);
        List<GrpcMethod> methods = new ArrayList<>(List.of(
                admin.unary("GetInfo", INSPECT, GetInfoRequest.parser(), queries::getInfo),
                admin.unary("GetStats", INSPECT, GetStatsRequest.parser(), queries::getStats),
                admin.unary("GetMemory", INSPECT, GetMemoryRequest.parser(), queries::getMemory),
                admin.unary("GetConfig", INSPECT, GetConfigRequest.parser(), queries::getConfig),
                admin.unary("LogLevel", ADMINISTER, LogLevelRequest.parser(), queries::logLevel),
                admin.unary("Sleep", ADMINISTER, SleepRequest.parser(), queries::sleep),
                admin.unary("GetPeers", INSPECT, GetPeersRequest.parser(), queries::getPeers),
                admin.unary("GetMesh", INSPECT, GetMeshRequest.parser(), queries::getMesh),
                admin.unary("GetMeshHealth", INSPECT, GetMeshHealthRequest.parser(), queries::getMeshHealth),
                admin.unary("GetMeshConfig", INSPECT, GetMeshConfigRequest.parser(), queries::getMeshConfig),
                admin.unary("GetClients", INSPECT, GetClientsRequest.parser(), queries::getClients),
                admin.unary("GetTopics", INSPECT, GetTopicsRequest.parser(), queries::getTopics),
                admin.unary("GetRetained", INSPECT, GetRetainedRequest.parser(), queries::getRetained),
                admin.unary("Explain", INSPECT, ExplainRequest.parser(), queries::explain),
                admin.unary("GetTraffic", INSPECT, GetTrafficRequest.parser(), queries::getTraffic),
                admin.unary("GetGroups", INSPECT, GetGroupsRequest.parser(), groups::list),
                admin.unary("PurgeGroup", ADMINISTER, PurgeGroupRequest.parser(), groups::purge),
                admin.unary("DeleteGroup", ADMINISTER, DeleteGroupRequest.parser(), groups::delete),
                admin.unary("GetMqttClients", INSPECT, GetMqttClientsRequest.parser(), mqtt::list),
                admin.unary("EndMqttClients", ADMINISTER, EndMqttClientsRequest.parser(), mqtt::end),
                admin.unary("GetDurables", INSPECT, GetDurablesRequest.parser(), durables::list),
                admin.unary("DeleteDurables", ADMINISTER, DeleteDurablesRequest.parser(), durables::delete),
                admin.unary("Retire", ADMINISTER, RetireRequest.parser(), new RetireCall(bus, audit)::retire),
                admin.unary("GetObject", INSPECT, GetObjectRequest.parser(), queries::getObject)));
        for (Operation<?> operation : new JobCalls(bus, audit).operations()) {
            methods.add(admin.unary(
                    operation.method(),
                    operation.requirement(),
                    operation.request().getParserForType(),
                    (caller, request) ->
                            AdminService.render(operation.call(caller, access.get(), request), response -> response)));
        }
        return methods;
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
