package io.nexusd.frontend.admin.operation;

import static io.nexusd.security.Requirement.ADMINISTER;
import static io.nexusd.security.Requirement.INSPECT;
import static io.nexusd.security.Requirement.VIEW;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Configuration;
import io.nexusd.bus.Inspection;
import io.nexusd.bus.Membership;
import io.nexusd.bus.Membership.PeerView;
import io.nexusd.bus.Membership.Peers;
import io.nexusd.bus.Surveys;
import io.nexusd.bus.Surveys.Result;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.frontend.admin.inspect.ConfigComparison;
import io.nexusd.frontend.admin.inspect.Inspector;
import io.nexusd.frontend.admin.inspect.MemberViews;
import io.nexusd.frontend.admin.inspect.MeshComparison;
import io.nexusd.frontend.admin.inspect.MeshHealth;
import io.nexusd.frontend.admin.inspect.SurveyResults;
import io.nexusd.frontend.admin.inspect.VisibleTopics;
import io.nexusd.proto.admin.DismissNodeRequest;
import io.nexusd.proto.admin.DismissNodeResponse;
import io.nexusd.proto.admin.GetMeshConfigRequest;
import io.nexusd.proto.admin.GetMeshConfigResponse;
import io.nexusd.proto.admin.GetMeshHealthRequest;
import io.nexusd.proto.admin.GetMeshHealthResponse;
import io.nexusd.proto.admin.GetMeshRequest;
import io.nexusd.proto.admin.GetMeshResponse;
import io.nexusd.proto.admin.GetPeersRequest;
import io.nexusd.proto.admin.GetPeersResponse;
import io.nexusd.proto.admin.Peer;
import io.nexusd.proto.admin.View;
import io.nexusd.proto.survey.SurveyWire.Answer;
import io.nexusd.proto.survey.SurveyWire.Config;
import io.nexusd.proto.survey.SurveyWire.Question;
import io.nexusd.proto.survey.SurveyWire.Report;
import io.nexusd.proto.survey.SurveyWire.Subject;
import io.nexusd.proto.views.MeshReport;
import io.nexusd.telemetry.SafeText;
import io.vertx.core.Future;
import io.vertx.grpc.common.GrpcStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The operations on members and their links. A small mesh is asked member by member, and any other by a survey. */
record MeshCalls(Inspector inspector, Bus bus) {
    /** The most members that are asked one by one. */
    static final int MAX_ASKED = 256;

    private static final int MAX_LISTED = 10_000;

    void declare(Operations all) {
        all.add("GetPeers", INSPECT, GetPeersRequest.getDefaultInstance(), this::peers);
        all.add("GetMesh", INSPECT, GetMeshRequest.getDefaultInstance(), this::mesh)
                .alias("/meshz", "Meshz", query -> GetMeshRequest.newBuilder());
        all.add("GetMeshHealth", INSPECT, GetMeshHealthRequest.getDefaultInstance(), this::health)
                .alias(
                        "/api/v1/health",
                        "Health",
                        query -> GetMeshHealthRequest.newBuilder()
                                .setLimit(query.number("limit", 0, MAX_LISTED, MAX_LISTED)));
        all.add("GetMeshConfig", INSPECT, GetMeshConfigRequest.getDefaultInstance(), (call, request) -> differences());
        Function<DismissNodeRequest, Future<Operations.Joined<DismissNodeResponse>>> dismiss = all.addSurvey(
                "DismissNode",
                DismissNodeRequest.getDefaultInstance(),
                DismissNodeResponse.getDefaultInstance(),
                request -> bus.request(Surveys.DISMISS, request));
        all.add(
                        "DismissNode",
                        ADMINISTER,
                        DismissNodeRequest.getDefaultInstance(),
                        (call, request) -> dismiss.apply(request).map(found -> dismissed(request, found)))
                .at("/nodes/dismiss");
        all.page("/peerz", VIEW, "Peerz", (call, request) -> inspector.peers(call.visible()));

        // Consoles share these answers, which have no topics.
        CachedAnswer<MeshReport> report =
                all.cache(() -> views(VisibleTopics.NONE).map(MeshComparison::of));
        CachedAnswer<GetMeshConfigResponse> differences = all.cache(this::differences);
        all.page(
                "/api/v1/mesh",
                INSPECT,
                "Mesh",
                (call, request) -> request.flag("views", true)
                        ? report.get()
                        : report.get()
                                .map(whole -> whole.toBuilder().clearViews().build()));
        all.page("/api/v1/config/differences", INSPECT, "ConfigDifferences", (call, request) -> differences.get());
    }

    static Future<Result> survey(Bus bus, Subject subject) {
        return bus.request(
                Surveys.TAKE, Question.newBuilder().setSubject(subject).build());
    }

    private static DismissNodeResponse dismissed(
            DismissNodeRequest request, Operations.Joined<DismissNodeResponse> all) {
        if (!all.response().getFound() && all.silentNodes().isEmpty()) {
            throw new GrpcStatusException(
                    GrpcStatus.NOT_FOUND,
                    "no dead node has the name '" + SafeText.excerpt(request.getName())
                            + "'; MESH HEALTH lists the dead ones");
        }
        return all.response().toBuilder().addAllSilentNodes(all.silentNodes()).build();
    }

    private Future<GetPeersResponse> peers(Call call, GetPeersRequest request) {
        return inspector.peers(call.visible());
    }

    private Future<GetMeshResponse> mesh(Call call, GetMeshRequest request) {
        return views(call.visible())
                .map(views -> GetMeshResponse.newBuilder().addAllViews(views).build());
    }

    private Future<GetMeshHealthResponse> health(Call call, GetMeshHealthRequest request) {
        long limit = request.hasLimit() ? Integer.toUnsignedLong(request.getLimit()) : Long.MAX_VALUE;
        return survey(bus, Subject.SUBJECT_SUMMARY).map(survey -> MeshHealth.of(survey, call.visible(), limit));
    }

    /** The membership tables of this node, which is the first, and of the other members. In a sparse mesh these are partial. */
    private Future<List<View>> views(VisibleTopics visible) {
        return bus.request(Membership.PEERS).compose(own -> {
            if (!own.canCallEach(MAX_ASKED)) {
                return survey(bus, Subject.SUBJECT_SUMMARY).map(survey -> SurveyResults.views(survey, visible));
            }
            List<Future<View>> views = new ArrayList<>();
            views.add(Future.succeededFuture(MemberViews.table(own, visible)));
            own.peers().forEach(member -> views.add(fetchView(member, visible)));
            return Future.all(views).map(all -> all.<View>list());
        });
    }

    /** A problem is part of the view, and fails nothing. */
    private Future<View> fetchView(PeerView member, VisibleTopics visible) {
        Peer node = MemberViews.identity(member.peer());
        if (!member.linked()) {
            return Future.succeededFuture(MemberViews.failed(node, "there is no link to it"));
        }
        return bus.request(Inspection.FETCH_VIEW, member.peer().id())
                .map(table -> MemberViews.table(new Peers(member.peer(), table.peers()), visible))
                .otherwise(e -> MemberViews.failed(node, "fetching its view failed: " + e.getMessage()));
    }

    private Future<GetMeshConfigResponse> differences() {
        return bus.request(Membership.PEERS)
                .compose(own -> own.canCallEach(MAX_ASKED)
                        ? compare(own, Answer.getDefaultInstance())
                        : survey(bus, Subject.SUBJECT_CONFIG)
                                .compose(survey -> compare(survey.members(), survey.answer())));
    }

    /** Compares the configurations in a survey, and asks each member that is not in it. */
    private Future<GetMeshConfigResponse> compare(Peers members, Answer surveyed) {
        Map<String, Future<Config>> known = new HashMap<>();
        surveyed.getFailuresMap().forEach((id, reason) -> known.put(id, Future.failedFuture(reason)));
        surveyed.getReportsList().stream()
                .filter(Report::hasConfig)
                .forEach(one -> known.put(one.getNode(), Future.succeededFuture(surveyed.getConfigs(one.getConfig()))));
        for (PeerView member : members.peers()) {
            if (!known.containsKey(member.peer().id().value())) {
                known.put(
                        member.peer().id().value(),
                        bus.request(Inspection.FETCH_CONFIG, member.peer().id()));
            }
        }
        return Future.join(List.copyOf(known.values()))
                .transform(all -> bus.request(Configuration.SHARED))
                .map(own -> {
                    ConfigComparison comparison = new ConfigComparison();
                    comparison.add(members.self().name(), members.self().isSidecar(), Future.succeededFuture(own));
                    members.peers().stream()
                            .map(PeerView::peer)
                            .forEach(node -> comparison.add(
                                    node.name(),
                                    node.isSidecar(),
                                    known.get(node.id().value())));
                    return comparison.result();
                });
    }
}
