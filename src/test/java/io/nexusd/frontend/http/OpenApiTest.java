package io.nexusd.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.nexusd.core.session.QueuedMessage.Kind;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.proto.sidecar.GetPeersResponse;
import io.nexusd.proto.sidecar.GetTopicsResponse;
import io.nexusd.proto.sidecar.NodeReceipt;
import io.nexusd.proto.sidecar.PeerInfo;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.proto.sidecar.TrackedJob;
import io.nexusd.transport.http.Problem;
import io.nexusd.transport.http.Router.Route;
import io.vertx.core.json.JsonObject;
import io.vertx.grpc.common.GrpcStatus;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Compares the OpenAPI document with the code. */
class OpenApiTest {
    private JsonObject description;

    @BeforeEach
    void read() throws IOException {
        description = HttpRoutes.description();
    }

    @Test
    void shouldDescribeExactlyTheRoutesThatAreServed() {
        Set<String> described = new TreeSet<>();
        description
                .getJsonObject("paths")
                .forEach(path -> ((JsonObject) path.getValue())
                        .fieldNames()
                        .forEach(method -> described.add(method.toUpperCase(Locale.ROOT) + " " + path.getKey())));
        List<Route<HttpRoutes.Handler>> routes = new HttpRoutes(null, null, null, null, null)
                .with(
                        new WebSockets(null, null, null, null, null),
                        new WorkerRoutes(null, null, null, null),
                        new JobRoutes(null, null, null),
                        new StateRoutes(null, null, null, null))
                .routes();
        assertThat(routes.stream().map(route -> route.method() + " " + route.path()))
                .containsExactlyInAnyOrderElementsOf(described);
        assertThat(routes).allMatch(route -> route.requirement() != null);
    }

    private Set<String> parameters(String path, String method, String in) {
        return description
                .getJsonObject("paths")
                .getJsonObject(path)
                .getJsonObject(method)
                .getJsonArray("parameters")
                .stream()
                .map(JsonObject.class::cast)
                .filter(parameter -> parameter.getString("in").equals(in))
                .map(parameter -> parameter.getString("name"))
                .collect(Collectors.toSet());
    }

    @Test
    void shouldDescribeTheParametersAndHeadersThatAreAccepted() {
        assertThat(parameters("/v1/subscribe", "get", "query")).isEqualTo(HttpRoutes.SUBSCRIBE_PARAMETERS);
        assertThat(parameters("/v1/publish/{topic}", "post", "query")).isEqualTo(PublishQuery.PARAMETERS);
        assertThat(parameters("/v1/retained", "get", "query")).isEqualTo(StateRoutes.LIST_PARAMETERS);
        assertThat(parameters("/v1/watch", "get", "query")).isEqualTo(StateRoutes.WATCH_PARAMETERS);
        assertThat(parameters("/v1/presence/{topic}", "put", "query")).isEqualTo(StateRoutes.ANNOUNCE_PARAMETERS);
        assertThat(parameters("/v1/presence/{topic}", "delete", "query")).isEqualTo(StateRoutes.WITHDRAW_PARAMETERS);
        assertThat(parameters("/v1/jobs/{id}", "get", "query")).isEqualTo(JobRoutes.GET_PARAMETERS);
        assertThat(parameters("/v1/jobs/{id}", "delete", "query")).isEqualTo(JobRoutes.CANCEL_PARAMETERS);
        assertThat(parameters("/v1/jobs/take", "post", "query")).isEqualTo(WorkerRoutes.TAKE_PARAMETERS);
        assertThat(parameters("/v1/leases/{lease}/extend", "post", "query")).isEqualTo(WorkerRoutes.EXTEND_PARAMETERS);
        assertThat(parameters("/v1/leases/{lease}/reject", "post", "query")).isEqualTo(WorkerRoutes.REJECT_PARAMETERS);
        for (String header : parameters("/v1/publish/{topic}", "post", "header")) {
            String value = header.equals("Nexusd-Wait-For") ? "delivered" : header.endsWith("-Ms") ? "1" : "true";
            assertThat(MessageHeaders.publish(
                            "a", Bytes.EMPTY, Map.of(header, value).entrySet()))
                    .as(header)
                    .isNotEqualTo(MessageHeaders.publish("a", Bytes.EMPTY, List.of()));
        }
    }

    private Set<String> properties(String schema) {
        return description
                .getJsonObject("components")
                .getJsonObject("schemas")
                .getJsonObject(schema)
                .getJsonObject("properties")
                .fieldNames();
    }

    private static Set<String> fields(Descriptor message) {
        return message.getFields().stream().map(FieldDescriptor::getName).collect(Collectors.toSet());
    }

    @Test
    void shouldDescribeTheResponses() {
        Set<String> published = fields(PublishResponse.getDescriptor());
        // A refused publish is a problem document.
        published.remove("error_message");
        published.remove("error_code");
        published.remove("unconfirmed");
        assertThat(properties("Published")).isEqualTo(published);
        assertThat(properties("TrackedJob")).isEqualTo(fields(TrackedJob.getDescriptor()));
        assertThat(properties("Receipt")).isEqualTo(fields(NodeReceipt.getDescriptor()));
        assertThat(properties("Topics")).isEqualTo(fields(GetTopicsResponse.getDescriptor()));
        assertThat(properties("Peers")).isEqualTo(fields(GetPeersResponse.getDescriptor()));
        assertThat(properties("Peer")).isEqualTo(fields(PeerInfo.getDescriptor()));
        assertThat(properties("Problem"))
                .isEqualTo(Problem.of(GrpcStatus.NOT_FOUND, "x").toJson().fieldNames());
    }

    @Test
    void shouldDescribeMessages() {
        Envelope envelope = new Envelope(
                "m", "t", Bytes.utf8("p"), "text/plain", 1, "n", false, "c", 0, Map.of("k", "v"), Envelope.NEVER);
        StreamEvent.Message message = new StreamEvent.Message("id", envelope, Kind.LIVE, 4, 1);
        Set<String> fields = new TreeSet<>(
                new JsonObject(new JsonMessages().encode(message, JsonMessages.Payload.AUTO)).fieldNames());
        fields.add("payload_base64");
        assertThat(properties("Message")).isEqualTo(fields);
    }
}
