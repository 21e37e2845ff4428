package io.nexusd.frontend.admin.operation;

import static io.nexusd.security.Requirement.INSPECT;
import static io.nexusd.security.Requirement.SUBSCRIBE;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Jobs;
import io.nexusd.bus.Jobs.GroupTotals;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.codec.RefusalStatus;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.Topic;
import io.nexusd.proto.notes.Wire.Action;
import io.nexusd.proto.notes.Wire.Census;
import io.nexusd.proto.notes.Wire.Figures;
import io.nexusd.proto.sidecar.BacklogRequest;
import io.nexusd.proto.sidecar.BacklogResponse;
import io.nexusd.security.Access;
import io.nexusd.security.Audit;
import io.nexusd.security.Caller;
import io.nexusd.transport.grpc.GrpcMethod;
import io.nexusd.transport.grpc.GrpcService;
import io.nexusd.transport.grpc.ServiceNames;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Supplier;

/**
 * The methods with which an application counts or purges the jobs of its own group. They need only the right of a worker, which could take
 * and acknowledge the same jobs one by one.
 */
public final class BacklogCalls {
    private static final int MAX_REQUEST_BYTES = 64 * 1024;
    static final GrpcService SERVICE =
            new GrpcService(ServiceNames.SIDECAR, GrpcService.Loop.CONNECTION, settings -> MAX_REQUEST_BYTES, true);

    private final Bus bus;
    private final Supplier<Access> access;
    private final Audit audit;

    public BacklogCalls(Bus bus, Supplier<Access> access, Audit audit) {
        this.bus = bus;
        this.access = access;
        this.audit = audit;
    }

    public List<GrpcMethod> methods() {
        return List.of(
                SERVICE.unary("GetBacklog", SUBSCRIBE, BacklogRequest.parser(), this::count),
                SERVICE.unary("PurgeBacklog", SUBSCRIBE, BacklogRequest.parser(), this::purge));
    }

    private Future<BacklogResponse> count(Caller caller, BacklogRequest request) {
        return Future.succeededFuture(request)
                .compose(stated -> bus.request(Jobs.CENSUS, admitted(caller, stated, Action.NONE)))
                .map(BacklogCalls::response);
    }

    private Future<BacklogResponse> purge(Caller caller, BacklogRequest request) {
        return Future.succeededFuture(request)
                .compose(stated -> new GroupCalls(bus, audit).apply(caller, admitted(caller, stated, Action.PURGE)))
                .map(BacklogCalls::response);
    }

    /** An empty name or filter would select other groups too. */
    private Census admitted(Caller caller, BacklogRequest request, Action action) {
        GrpcStatusException.refuseIf(SharedFilter.problemWithGroup(request.getGroup()));
        GrpcStatusException.refuseIf(Topic.problemWithFilter(request.getFilter()));
        Access now = access.get();
        now.subscription(caller, List.of(request.getFilter()), request.getGroup())
                // The servers take no census from a node with a sidecar certificate.
                .or(() -> now.ownPrincipal().flatMap(sidecar -> now.refusal(caller, INSPECT)))
                .ifPresent(refusal -> {
                    audit.refused(caller, refusal);
                    throw RefusalStatus.of(refusal);
                });
        return GroupCalls.census(request.getGroup(), request.getFilter(), action);
    }

    private static BacklogResponse response(GroupTotals totals) {
        Figures group = totals.groups().stream().findFirst().orElse(Figures.getDefaultInstance());
        return BacklogResponse.newBuilder()
                .setWaiting(group.getWaiting() - group.getDelayed())
                .setDelayed(group.getDelayed())
                .setRunning(group.getRunning())
                .setFailed(group.getFailed())
                .setWorkers(group.getWorkers())
                .setPartial(!totals.silent().isEmpty())
                .build();
    }
}
