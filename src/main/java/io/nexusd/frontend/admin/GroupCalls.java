package io.nexusd.frontend.admin;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Jobs;
import io.nexusd.bus.Jobs.CountGroups;
import io.nexusd.bus.Jobs.GroupTotals;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.frontend.admin.inspect.Inspector;
import io.nexusd.frontend.admin.inspect.VisibleTopics;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.Topic;
import io.nexusd.model.note.JobNote.Action;
import io.nexusd.model.note.JobNote.Figures;
import io.nexusd.proto.admin.DeleteGroupRequest;
import io.nexusd.proto.admin.DeleteGroupResponse;
import io.nexusd.proto.admin.GetGroupsRequest;
import io.nexusd.proto.admin.GetGroupsResponse;
import io.nexusd.proto.admin.JobGroup;
import io.nexusd.proto.admin.PurgeGroupRequest;
import io.nexusd.proto.admin.PurgeGroupResponse;
import io.nexusd.security.Access;
import io.nexusd.security.Audit;
import io.nexusd.security.Caller;
import io.vertx.core.Future;
import io.vertx.grpc.common.GrpcStatus;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;

/** The methods of the AdminService on acknowledged groups. A group that the access rules hide from a caller does not exist for it. */
final class GroupCalls {
    private final Bus bus;
    private final Inspector inspector;
    private final Supplier<Access> access;
    private final Audit audit;

    GroupCalls(Bus bus, Inspector inspector, Supplier<Access> access, Audit audit) {
        this.bus = bus;
        this.inspector = inspector;
        this.access = access;
        this.audit = audit;
    }

    Future<GetGroupsResponse> list(Caller caller, GetGroupsRequest request) {
        return AdminService.seenBy(inspector, access.get(), caller)
                .groups()
                .map(totals -> GetGroupsResponse.newBuilder()
                        .addAllGroups(render(totals))
                        .addAllSilentNodes(totals.silent())
                        .build());
    }

    Future<PurgeGroupResponse> purge(Caller caller, PurgeGroupRequest request) {
        return change(caller, new CountGroups(request.getName(), request.getFilter(), Action.PURGE))
                .map(totals -> PurgeGroupResponse.newBuilder()
                        .addAllGroups(render(totals))
                        .addAllSilentNodes(totals.silent())
                        .build());
    }

    Future<DeleteGroupResponse> delete(Caller caller, DeleteGroupRequest request) {
        return change(caller, new CountGroups(request.getName(), request.getFilter(), Action.DELETE))
                .map(totals -> DeleteGroupResponse.newBuilder()
                        .addAllGroups(render(totals))
                        .addAllSilentNodes(totals.silent())
                        .build());
    }

    private Future<GroupTotals> change(Caller caller, CountGroups order) {
        // An empty name would select every group.
        Optional<String> problem = SharedFilter.problemWithGroup(order.name())
                .or(() -> order.filter().isEmpty() ? Optional.empty() : Topic.problemWithFilter(order.filter()));
        if (problem.isPresent()) {
            return Future.failedFuture(new GrpcStatusException(GrpcStatus.INVALID_ARGUMENT, problem.get()));
        }
        Access rules = access.get();
        Future<GroupTotals> changed = rules.rights(caller).isEmpty()
                ? apply(caller, order)
                : applyToVisible(caller, order, VisibleTopics.to(caller, rules));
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
                                            order.name(), SharedFilter.filterOf(group.group()), order.action())))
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
                long jobs = group.backlog() + (order.action() == Action.DELETE ? group.running() + group.failed() : 0);
                audit.droppedJobs(
                        caller,
                        order.action().name().toLowerCase(Locale.ROOT),
                        order.name(),
                        SharedFilter.filterOf(group.group()),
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
        SharedFilter shared = SharedFilter.of(figures.group()).orElseThrow();
        return JobGroup.newBuilder()
                .setName(shared.group())
                .setFilter(shared.filter())
                .setBacklog(figures.backlog())
                .setWaiting(figures.waiting())
                .setDelayed(figures.delayed())
                .setFailed(figures.failed())
                .setDone(figures.done())
                .addAllWarnings(warnings)
                .setPausedMs(figures.pausedMs())
                .setOldestAgeMs(figures.oldestAgeMs())
                .setRunning(figures.running())
                .setRedelivered(figures.redelivered())
                .setDeadLetters(figures.deadLetters())
                .setWorkers(figures.workers())
                .setBytes(figures.bytes())
                .setSingleCopy(figures.singleCopy())
                .setDeclared(figures.isDeclared())
                .build();
    }
}
