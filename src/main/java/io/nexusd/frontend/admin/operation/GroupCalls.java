package io.nexusd.frontend.admin.operation;

import static io.nexusd.security.Requirement.ADMINISTER;
import static io.nexusd.security.Requirement.INSPECT;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Jobs;
import io.nexusd.bus.Jobs.CountGroups;
import io.nexusd.bus.Jobs.GroupTotals;
import io.nexusd.bus.Membership;
import io.nexusd.codec.GroupFigures;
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
import io.nexusd.proto.notes.Wire.Figures;
import io.nexusd.proto.survey.SurveyWire.Subject;
import io.nexusd.security.Audit;
import io.nexusd.security.Caller;
import io.vertx.core.Future;
import io.vertx.grpc.common.GrpcStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The operations on acknowledged groups. A group that the access rules hide from a caller does not exist for it. */
record GroupCalls(Bus bus, Audit audit) {
    /** If a list is cut, it keeps the groups that need attention. */
    private static final Comparator<JobGroup> FULLEST_FIRST = Comparator.comparingLong(
                    (JobGroup group) -> group.getBacklog() + group.getFailed())
            .thenComparingInt(JobGroup::getWorkers)
            .reversed();

    void declare(Operations all) {
        all.add(
                "GetGroups",
                INSPECT,
                GetGroupsRequest.getDefaultInstance(),
                (call, request) -> list(call, count(), groups -> groups));
        all.add("PurgeGroup", ADMINISTER, PurgeGroupRequest.getDefaultInstance(), this::purge);
        all.add("DeleteGroup", ADMINISTER, DeleteGroupRequest.getDefaultInstance(), this::delete);
        CachedAnswer<GroupTotals> cached = new CachedAnswer<>(this::count);
        all.page(
                "/api/v1/groups",
                INSPECT,
                "JobGroups",
                (call, request) -> list(call, cached.get(), groups -> groups.sorted(FULLEST_FIRST)));
    }

    private Future<GroupTotals> count() {
        return bus.request(Membership.PEERS)
                .compose(own -> own.canCallEach(MeshCalls.MAX_ASKED)
                        ? bus.request(Jobs.CENSUS, new CountGroups("", "", Action.NONE))
                        : MeshCalls.survey(bus, Subject.SUBJECT_GROUPS).map(SurveyResults::groups));
    }

    private static Future<GetGroupsResponse> list(
            Call call, Future<GroupTotals> counted, UnaryOperator<Stream<JobGroup>> order) {
        return counted.map(call.visible()::ofGroups)
                .map(totals -> GetGroupsResponse.newBuilder()
                        .addAllGroups(order.apply(render(totals).stream()).toList())
                        .addAllSilentNodes(totals.silent())
                        .build());
    }

    private Future<PurgeGroupResponse> purge(Call call, PurgeGroupRequest request) {
        return change(call, new CountGroups(request.getName(), request.getFilter(), Action.PURGE))
                .map(totals -> PurgeGroupResponse.newBuilder()
                        .addAllGroups(render(totals))
                        .addAllSilentNodes(totals.silent())
                        .build());
    }

    private Future<DeleteGroupResponse> delete(Call call, DeleteGroupRequest request) {
        return change(call, new CountGroups(request.getName(), request.getFilter(), Action.DELETE))
                .map(totals -> DeleteGroupResponse.newBuilder()
                        .addAllGroups(render(totals))
                        .addAllSilentNodes(totals.silent())
                        .build());
    }

    private Future<GroupTotals> change(Call call, CountGroups order) {
        // An empty name would select every group.
        GrpcStatusException.refuseIf(SharedFilter.problemWithGroup(order.name()));
        if (!order.filter().isEmpty()) {
            GrpcStatusException.refuseIf(Topic.problemWithFilter(order.filter()));
        }
        Future<GroupTotals> changed = call.access().rights(call.caller()).isEmpty()
                ? apply(call.caller(), order)
                : applyToVisible(call.caller(), order, call.visible());
        return changed.compose(totals -> totals.groups().isEmpty()
                ? Future.failedFuture(unknown(order, totals.silent()))
                : Future.succeededFuture(totals));
    }

    /** Other nodes do not know the rights of the caller, so each visible filter gets an order of its own. */
    private Future<GroupTotals> applyToVisible(Caller caller, CountGroups order, VisibleTopics visible) {
        return bus.request(Jobs.CENSUS, new CountGroups(order.name(), order.filter(), Action.NONE))
                .compose(found -> {
                    List<Future<GroupTotals>> each = visible.ofGroups(found).groups().stream()
                            .map(group -> apply(
                                    caller,
                                    new CountGroups(
                                            order.name(), SharedFilter.filterOf(group.getGroup()), order.action())))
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

    private Future<GroupTotals> apply(Caller caller, CountGroups order) {
        return bus.request(Jobs.CENSUS, order).onSuccess(totals -> {
            for (Figures group : totals.groups()) {
                long jobs = group.getWaiting()
                        + (order.action() == Action.DELETE ? group.getRunning() + group.getFailed() : 0);
                audit.droppedJobs(
                        caller,
                        order.action().name().toLowerCase(Locale.ROOT),
                        order.name(),
                        SharedFilter.filterOf(group.getGroup()),
                        jobs);
            }
        });
    }

    private static GrpcStatusException unknown(CountGroups order, List<String> silent) {
        return new GrpcStatusException(
                GrpcStatus.NOT_FOUND,
                "there is no acknowledged group '" + order.name() + "'"
                        + (order.filter().isEmpty() ? "" : " with the filter '" + order.filter() + "'")
                        + (silent.isEmpty() ? "" : " (no answer from " + String.join(", ", silent) + ")")
                        + "; GROUPS lists the names and filters");
    }

    private static List<JobGroup> render(GroupTotals totals) {
        return totals.groups().stream()
                .map(group -> render(group, totals.warnings(group)))
                .toList();
    }

    private static JobGroup render(Figures figures, List<String> warnings) {
        SharedFilter shared = SharedFilter.of(figures.getGroup()).orElseThrow();
        return JobGroup.newBuilder()
                .setName(shared.group())
                .setFilter(shared.filter())
                .setBacklog(figures.getWaiting())
                .setWaiting(GroupFigures.waiting(figures))
                .setDelayed(figures.getDelayed())
                .setFailed(figures.getFailed())
                .setDone(figures.getDone())
                .addAllWarnings(warnings)
                .setPausedMs(figures.getPausedMs())
                .setOldestAgeMs(figures.getOldestAgeMs())
                .setRunning(figures.getRunning())
                .setRedelivered(figures.getRedelivered())
                .setDeadLetters(figures.getDeadLetters())
                .setWorkers(figures.getWorkers())
                .setBytes(figures.getBytes())
                .setSingleCopy(figures.getSingleCopy())
                .setDeclared(figures.getDeclared())
                .build();
    }
}
