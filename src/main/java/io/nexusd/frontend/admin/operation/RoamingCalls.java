package io.nexusd.frontend.admin.operation;

import static io.nexusd.security.Requirement.ADMINISTER;
import static io.nexusd.security.Requirement.INSPECT;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Roaming;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.model.ClientIdPattern;
import io.nexusd.proto.admin.DeleteDurablesRequest;
import io.nexusd.proto.admin.DeleteDurablesResponse;
import io.nexusd.proto.admin.EndMqttClientsRequest;
import io.nexusd.proto.admin.EndMqttClientsResponse;
import io.nexusd.proto.admin.GetDurablesRequest;
import io.nexusd.proto.admin.GetDurablesResponse;
import io.nexusd.proto.admin.GetMqttClientsRequest;
import io.nexusd.proto.admin.GetMqttClientsResponse;
import io.nexusd.proto.notes.Wire.RollCall;
import io.nexusd.security.Audit;
import io.nexusd.telemetry.SafeText;
import io.vertx.core.Future;
import io.vertx.grpc.common.GrpcStatus;

/**
 * The operations on the MQTT sessions and durable subscriptions of the mesh. An empty pattern lists all, but ends none, so that an unset
 * variable of a script does no harm.
 */
record RoamingCalls(Bus bus, Audit audit) {
    void declare(Operations all) {
        all.add("GetMqttClients", INSPECT, GetMqttClientsRequest.getDefaultInstance(), this::listClients)
                .alias(
                        "/api/v1/mqtt",
                        "MqttClients",
                        query -> GetMqttClientsRequest.newBuilder()
                                .setPattern(query.text("pattern", ""))
                                .setAwayOnly(query.flag("away", false))
                                .setAfter(query.text("after", "")));
        all.add("EndMqttClients", ADMINISTER, EndMqttClientsRequest.getDefaultInstance(), this::endClients)
                .alias("/api/v1/mqtt", "MqttTotals", RoamingCalls::endRequest);
        all.add("GetDurables", INSPECT, GetDurablesRequest.getDefaultInstance(), this::listDurables)
                .alias(
                        "/api/v1/durables",
                        "DurableList",
                        query -> GetDurablesRequest.newBuilder()
                                .setPattern(query.text("pattern", ""))
                                .setPrincipal(query.text("principal", ""))
                                .setAwayOnly(query.flag("away", false))
                                .setAfter(query.text("after", ""))
                                .setAfterPrincipal(query.text("after_principal", "")));
        all.add("DeleteDurables", ADMINISTER, DeleteDurablesRequest.getDefaultInstance(), this::deleteDurables)
                .alias("/api/v1/durables", "MqttTotals", RoamingCalls::deleteRequest);
    }

    private static EndMqttClientsRequest.Builder endRequest(ApiRequest query) {
        query.allowOnly("pattern", "away");
        return EndMqttClientsRequest.newBuilder()
                .setPattern(query.required("pattern", "?pattern=sensor-7"))
                .setAwayOnly(query.flag("away", false));
    }

    private static DeleteDurablesRequest.Builder deleteRequest(ApiRequest query) {
        query.allowOnly("pattern", "principal", "away");
        return DeleteDurablesRequest.newBuilder()
                .setPattern(query.required("pattern", "?pattern=billing"))
                .setPrincipal(query.text("principal", ""))
                .setAwayOnly(query.flag("away", false));
    }

    private Future<GetMqttClientsResponse> listClients(Call call, GetMqttClientsRequest request) {
        RollCall.Builder selection = clients(orAll(request.getPattern()));
        return bus.request(Roaming.CENSUS, page(selection, request.getAwayOnly(), request.getAfter()));
    }

    private Future<EndMqttClientsResponse> endClients(Call call, EndMqttClientsRequest request) {
        return end(
                        clients(request.getPattern()),
                        request.getAwayOnly(),
                        "MQTT session",
                        "MQTT LIST shows the client ids")
                .map(ended -> {
                    audit.endedSessions(call.caller(), request.getPattern(), ended.getConnected() + ended.getAway());
                    return EndMqttClientsResponse.newBuilder()
                            .setConnected(ended.getConnected())
                            .setAway(ended.getAway())
                            .addAllSilentNodes(ended.getSilentNodesList())
                            .build();
                });
    }

    private Future<GetDurablesResponse> listDurables(Call call, GetDurablesRequest request) {
        RollCall.Builder selection = names(orAll(request.getPattern()), request.getPrincipal());
        selection.setAfterPrincipal(request.getAfterPrincipal());
        return bus.request(Roaming.DURABLES, page(selection, request.getAwayOnly(), request.getAfter()));
    }

    private Future<DeleteDurablesResponse> deleteDurables(Call call, DeleteDurablesRequest request) {
        RollCall.Builder selection = names(request.getPattern(), request.getPrincipal());
        return end(selection, request.getAwayOnly(), "name", "DURABLES LIST shows the names")
                .map(ended -> {
                    audit.deletedNames(call.caller(), request.getPattern(), ended.getConnected() + ended.getAway());
                    return DeleteDurablesResponse.newBuilder()
                            .setConnected(ended.getConnected())
                            .setAway(ended.getAway())
                            .addAllSilentNodes(ended.getSilentNodesList())
                            .build();
                });
    }

    private static String orAll(String pattern) {
        return pattern.isEmpty() ? "*" : pattern;
    }

    private static RollCall.Builder clients(String pattern) {
        GrpcStatusException.refuseIf(ClientIdPattern.problemWith(pattern));
        return RollCall.newBuilder().setPattern(pattern);
    }

    private static RollCall.Builder names(String pattern, String principal) {
        GrpcStatusException.refuseIf(ClientIdPattern.problemWith(pattern, "a name"));
        return RollCall.newBuilder().setNamePattern(pattern).setPrincipal(principal);
    }

    private static RollCall page(RollCall.Builder selection, boolean isAwayOnly, String after) {
        selection.setAwayOnly(isAwayOnly).setAfter(SafeText.excerpt(after)).setLimit(Roaming.MAX_LISTED);
        return selection.build();
    }

    private Future<GetMqttClientsResponse> end(
            RollCall.Builder selection, boolean isAwayOnly, String noun, String remedy) {
        RollCall order = selection.setAwayOnly(isAwayOnly).setEnds(true).build();
        return bus.request(Roaming.CENSUS, order).map(ended -> {
            if (ended.getConnected() + ended.getAway() == 0 && ended.getSilentNodesCount() == 0) {
                throw new GrpcStatusException(
                        GrpcStatus.NOT_FOUND,
                        "no " + noun + (isAwayOnly ? " without a connection" : "") + " matches '"
                                + SafeText.excerpt(order.getPattern() + order.getNamePattern()) + "'; " + remedy);
            }
            return ended;
        });
    }
}
