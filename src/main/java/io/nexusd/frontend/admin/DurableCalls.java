package io.nexusd.frontend.admin;

import io.nexusd.frontend.admin.inspect.Durables;
import io.nexusd.model.MqttClients;
import io.nexusd.proto.admin.DeleteDurablesRequest;
import io.nexusd.proto.admin.DeleteDurablesResponse;
import io.nexusd.proto.admin.Durable;
import io.nexusd.proto.admin.GetDurablesRequest;
import io.nexusd.proto.admin.GetDurablesResponse;
import io.nexusd.security.Caller;
import io.vertx.core.Future;

/** The methods of the AdminService on subscriptions with a name. */
final class DurableCalls {
    private final Durables durables;

    DurableCalls(Durables durables) {
        this.durables = durables;
    }

    Future<GetDurablesResponse> list(Caller caller, GetDurablesRequest request) {
        return AdminService.render(
                durables.list(request.getPattern(), request.getPrincipal(), request.getAwayOnly(), request.getAfter()),
                census -> GetDurablesResponse.newBuilder()
                        .addAllDurables(census.clients().first().stream()
                                .map(DurableCalls::render)
                                .toList())
                        .setConnected(census.clients().connected())
                        .setAway(census.clients().away())
                        .addAllSilentNodes(census.silent())
                        .build());
    }

    Future<DeleteDurablesResponse> delete(Caller caller, DeleteDurablesRequest request) {
        return AdminService.render(
                durables.delete(caller, request.getPattern(), request.getPrincipal(), request.getAwayOnly()),
                census -> DeleteDurablesResponse.newBuilder()
                        .setConnected(census.clients().connected())
                        .setAway(census.clients().away())
                        .addAllSilentNodes(census.silent())
                        .build());
    }

    private static Durable render(MqttClients.Client named) {
        return Durable.newBuilder()
                .setName(named.id())
                .setNode(named.node())
                .setPrincipal(named.principal())
                .setAddress(named.address())
                .setConnected(named.isConnected())
                .setFilters(named.filters())
                .setQueued(named.queued())
                .setSinceMs(named.sinceMs())
                .setExpiresInMs(named.expiresInMs())
                .build();
    }
}
