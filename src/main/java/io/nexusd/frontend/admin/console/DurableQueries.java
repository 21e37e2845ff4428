package io.nexusd.frontend.admin.console;

import io.nexusd.frontend.admin.inspect.Durables;
import io.nexusd.model.MqttClients;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;

/** The requests of the API on the durable subscriptions of the mesh. */
record DurableQueries(Durables durables) {
    Future<JsonObject> list(ApiRequest request) {
        return durables.list(
                        request.text("pattern", ""),
                        request.text("principal", ""),
                        request.flag("away", false),
                        request.text("after", ""))
                .map(census -> MqttQueries.totals(census)
                        .put(
                                "durables",
                                new JsonArray(census.clients().first().stream()
                                        .map(DurableQueries::durable)
                                        .toList())));
    }

    Future<JsonObject> delete(ApiRequest request) {
        return durables.delete(
                        request.caller(),
                        request.required("pattern", "?pattern=billing"),
                        request.text("principal", ""),
                        request.flag("away", false))
                .map(MqttQueries::totals);
    }

    private static JsonObject durable(MqttClients.Client named) {
        return new JsonObject()
                .put("name", named.id())
                .put("node", named.node())
                .put("principal", named.principal())
                .put("address", named.address())
                .put("connected", named.isConnected())
                .put("filters", named.filters())
                .put("queued", named.queued())
                .put("since_ms", named.sinceMs())
                .put("expires_in_ms", named.expiresInMs());
    }
}
