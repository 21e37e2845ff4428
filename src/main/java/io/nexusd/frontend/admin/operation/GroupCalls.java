package io.nexusd.frontend.admin.operation;

import static io.nexusd.security.Requirement.ADMINISTER;
import static io.nexusd.security.Requirement.INSPECT;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Jobs;
import io.nexusd.bus.Jobs.GroupTotals;
import io.nexusd.bus.Membership;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.frontend.admin.inspect.SurveyResults;
import io.nexusd.frontend.admin.inspect.VisibleTopics;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.Topic;
import io.nexusd.proto.admin.DeleteGroupRequest;
import io.nexusd.proto.admin.DeleteGroupResponse;
import io.nexusd.proto.admin.GetGroupsRequest;
import io.nexusd.proto.admin.GetGroupsResponse;
import io.nexusd.proto.admin.JobGroup;
import io.nexusd.proto.admin.PurgeGroupRequest;
import io.nexusd.proto.admin.PurgeGroupResponse;
import io.nexusd.proto.notes.Wire.Action;
import io.nexusd.proto.notes.Wire.Census;
import io.nexusd.proto.notes.Wire.Figures;
import io.nexusd.proto.survey.SurveyWire.Subject;
import io.nexusd.security.Audit;
import io.nexusd.security.Caller;
import io.vertx.core.Future;
import io.vertx.grpc.common.GrpcStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** The operations on acknowledged groups. A group that the access rules hide from a caller does not exist for it. */
record GroupCalls(Bus bus, Audit audit) {
    /** If a list is cut, it keeps the groups that need attention. */
    private static final Comparator<JobGroup> FULLEST_FIRST = Comparator.comparingLong(
                    (JobGroup group) -> group.getBacklog() + group.getFailed())
            .thenComparingInt(JobGroup::getWorkers)
            .reversed();

    void declare(Operations all) {
        all.add("GetGroups", INSPECT, GetGroupsRequest.getDefaultInstance(), (call, request) -> list(call, count()));
        all.add("PurgeGroup", ADMINISTER, PurgeGroupRequest.getDefaultInstance(), this::purge);
        all.add("DeleteGroup", ADMINISTER, DeleteGroupRequest.getDefaultInstance(), this::delete);
        CachedAnswer<GroupTotals> cached = all.cache(this::count);
        all.page(
                "/api/v1/groups",
                INSPECT,
                "JobGroups",
                (call, request) -> list(call, cached.get()).map(GroupCalls::fullestFirst));
    }

    private Future<GroupTotals> count() {
        return bus.request(Membership.PEERS)
                .compose(own -> own.canCallEach(MeshCalls.MAX_ASKED)
                        ? bus.request(Jobs.CENSUS, Census.getDefaultInstance())
                        : MeshCalls.survey(bus, Subject.SUBJECT_GROUPS).map(SurveyResults::groups));
    }

    static Census census(String name, String filter, Action action) {
        return Census.newBuilder()
                .setName(name)
                .setFilter(filter)
                .setAction(action)
                .build();
    }

    private Future<GetGroupsResponse> list(Call call, Future<GroupTotals> counted) {
        return counted.compose(totals -> bus.request(Jobs.ROWS, call.visible().ofGroups(totals)));
    }

    private static GetGroupsResponse fullestFirst(GetGroupsResponse rows) {
        List<JobGroup> sorted =
                rows.getGroupsList().stream().sorted(FULLEST_FIRST).toList();
        return rows.toBuilder().clearGroups().addAllGroups(sorted).build();
    }

    private Future<PurgeGroupResponse> purge(Call call, PurgeGroupRequest request) {
        return change(call, census(request.getName(), request.getFilter(), Action.PURGE))
                .map(rows -> PurgeGroupResponse.newBuilder()
                        .addAllGroups(rows.getGroupsList())
                        .addAllSilentNodes(rows.getSilentNodesList())
                        .build());
    }

    private Future<DeleteGroupResponse> delete(Call call, DeleteGroupRequest request) {
        return change(call, census(request.getName(), request.getFilter(), Action.DELETE))
                .map(rows -> DeleteGroupResponse.newBuilder()
                        .addAllGroups(rows.getGroupsList())
                        .addAllSilentNodes(rows.getSilentNodesList())
                        .build());
    }

    private Future<GetGroupsResponse> change(Call call, Census order) {
        // An empty name would select every group.
        GrpcStatusException.refuseIf(SharedFilter.problemWithGroup(order.getName()));
        if (!order.getFilter().isEmpty()) {
            GrpcStatusException.refuseIf(Topic.problemWithFilter(order.getFilter()));
        }
        Future<GroupTotals> changed = call.access().rights(call.caller()).isEmpty()
                ? apply(call.caller(), order)
                : applyToVisible(call.caller(), order, call.visible());
        return changed.compose(totals -> totals.groups().isEmpty()
                ? Future.failedFuture(unknown(order, totals.silent()))
                : bus.request(Jobs.ROWS, totals));
    }

    /** Other nodes do not know the rights of the caller, so each visible filter gets an order of its own. */
    private Future<GroupTotals> applyToVisible(Caller caller, Census order, VisibleTopics visible) {
        return bus.request(Jobs.CENSUS, census(order.getName(), order.getFilter(), Action.NONE))
                .compose(found -> {
                    List<Future<GroupTotals>> each = visible.ofGroups(found).groups().stream()
                            .map(group -> apply(
                                    caller,
                                    census(
                                            order.getName(),
                                            SharedFilter.filterOf(group.getGroup()),
                                            order.getAction())))
                            .toList();
                    return Future.all(each)
                            .map(all -> new GroupTotals(
                                    each.stream()
                                            .flatMap(one -> one.result().groups().stream())
                                            .toList(),
                                    each.isEmpty()
                                            ? found.silent()
                                            : each.stream()
                                                    .flatMap(one -> one.result().silent().stream())
                                                    .distinct()
                                                    .toList()));
                });
    }

    Future<GroupTotals> apply(Caller caller, Census order) {
        return bus.request(Jobs.CENSUS, order).onSuccess(totals -> {
            for (Figures group : totals.groups()) {
                long jobs = group.getWaiting()
                        + (order.getAction() == Action.DELETE ? group.getRunning() + group.getFailed() : 0);
                audit.droppedJobs(
                        caller,
                        order.getAction().name().toLowerCase(Locale.ROOT),
                        order.getName(),
                        SharedFilter.filterOf(group.getGroup()),
                        jobs);
            }
        });
    }

    private static GrpcStatusException unknown(Census order, List<String> silent) {
        return new GrpcStatusException(
                GrpcStatus.NOT_FOUND,
                "there is no acknowledged group '" + order.getName() + "'"
                        + (order.getFilter().isEmpty() ? "" : " with the filter '" + order.getFilter() + "'")
                        + (silent.isEmpty() ? "" : " (no answer from " + String.join(", ", silent) + ")")
                        + "; GROUPS lists the names and filters");
    }
}
