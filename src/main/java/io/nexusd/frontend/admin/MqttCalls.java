package io.nexusd.frontend.admin;

import io.nexusd.frontend.admin.inspect.MqttSessions;
import io.nexusd.model.MqttClients;
import io.nexusd.proto.admin.EndMqttClientsRequest;
import io.nexusd.proto.admin.EndMqttClientsResponse;
import io.nexusd.proto.admin.GetMqttClientsRequest;
import io.nexusd.proto.admin.GetMqttClientsResponse;
import io.nexusd.proto.admin.MqttClient;
import io.nexusd.security.Caller;
import io.vertx.core.Future;

/** The methods of the AdminService on MQTT sessions. */
final class MqttCalls {
    private final MqttSessions sessions;

    MqttCalls(MqttSessions sessions) {
        this.sessions = sessions;
    }

    Future<GetMqttClientsResponse> list(Caller caller, GetMqttClientsRequest request) {
        return AdminService.render(
                sessions.list(request.getPattern(), request.getAwayOnly(), request.getAfter()),
                census -> GetMqttClientsResponse.newBuilder()
                        .addAllClients(census.clients().first().stream()
                                .map(MqttCalls::render)
                                .toList())
                        .setConnected(census.clients().connected())
                        .setAway(census.clients().away())
                        .addAllSilentNodes(census.silent())
                        .build());
    }

    Future<EndMqttClientsResponse> end(Caller caller, EndMqttClientsRequest request) {
        return AdminService.render(
                sessions.end(caller, request.getPattern(), request.getAwayOnly()),
                census -> EndMqttClientsResponse.newBuilder()
                        .setConnected(census.clients().connected())
                        .setAway(census.clients().away())
                        .addAllSilentNodes(census.silent())
                        .build());
    }

    private static MqttClient render(MqttClients.Client client) {
        return MqttClient.newBuilder()
                .setClientId(client.id())
                .setNode(client.node())
                .setPrincipal(client.principal())
                .setAddress(client.address())
                .setConnected(client.isConnected())
                .setVersion(client.version())
                .setFilters(client.filters())
                .setQueued(client.queued())
                .setPublished(client.published())
                .setSinceMs(client.sinceMs())
                .setExpiresInMs(client.expiresInMs())
                .build();
    }
}
