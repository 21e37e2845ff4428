package io.nexusd.frontend.admin.console;

import io.nexusd.bus.Roaming.Census;
import io.nexusd.frontend.admin.inspect.MqttSessions;
import io.nexusd.model.MqttClients;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;

/** The requests of the API on the MQTT sessions of the mesh. */
final class MqttQueries {
    private final MqttSessions sessions;

    MqttQueries(MqttSessions sessions) {
        this.sessions = sessions;
    }

    Future<JsonObject> list(ApiRequest request) {
        return sessions.list(request.text("pattern", ""), request.flag("away", false), request.text("after", ""))
                .map(census -> totals(census)
                        .put(
                                "clients",
                                new JsonArray(census.clients().first().stream()
                                        .map(MqttQueries::client)
                                        .toList())));
    }

    Future<JsonObject> end(ApiRequest request) {
        return sessions.end(
                        request.caller(), request.required("pattern", "?pattern=sensor-7"), request.flag("away", false))
                .map(MqttQueries::totals);
    }

    static JsonObject totals(Census census) {
        return new JsonObject()
                .put("connected", census.clients().connected())
                .put("away", census.clients().away())
                .put("silent_nodes", new JsonArray(census.silent()));
    }

    private static JsonObject client(MqttClients.Client client) {
        return new JsonObject()
                .put("client_id", client.id())
                .put("node", client.node())
                .put("principal", client.principal())
                .put("address", client.address())
                .put("connected", client.isConnected())
                .put("version", client.version())
                .put("filters", client.filters())
                .put("queued", client.queued())
                .put("published", client.published())
                .put("since_ms", client.sinceMs())
                .put("expires_in_ms", client.expiresInMs());
    }
}
