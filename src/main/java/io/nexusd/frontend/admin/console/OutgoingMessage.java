package io.nexusd.frontend.admin.console;

import static io.nexusd.codec.GrpcStatusException.invalid;

import io.nexusd.codec.JsonElements;
import io.nexusd.model.Bytes;
import io.nexusd.proto.views.PublishBody;
import io.nexusd.transport.http.ProtoJson;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.util.Base64;

/** Reads the message in the body of a request. A refusal names the field that breaks a rule. */
final class OutgoingMessage {
    private static final int MAX_HEADERS = 10_000;
    private static final int MAX_WAIT_MS = 60_000;

    private OutgoingMessage() {}

    static PublishBody of(Buffer body) {
        JsonObject json;
        try {
            json = new JsonObject(JsonElements.checked(body));
        } catch (DecodeException | ClassCastException e) {
            throw invalid("the body is not a JSON object");
        }
        if (json.getValue("headers") instanceof JsonObject headers) {
            checkRange("the number of headers", headers.size(), MAX_HEADERS);
            headers.getMap().replaceAll((name, value) -> value == null ? "" : value);
        }
        PublishBody message = ProtoJson.read(json, PublishBody.newBuilder()).build();
        if (!message.hasTopic()) {
            throw invalid("the body has no topic");
        }
        if (json.containsKey("text") && json.containsKey("payload")) {
            throw invalid("the body has both text and payload; send one of them");
        }
        checkRange("ttl_ms", message.getTtlMs(), Long.MAX_VALUE);
        checkRange("wait_ms", message.getWaitMs(), MAX_WAIT_MS);
        return message;
    }

    static Bytes payload(PublishBody message) {
        try {
            return message.hasPayload()
                    ? Bytes.wrap(Base64.getDecoder().decode(message.getPayload()))
                    : Bytes.utf8(message.getText());
        } catch (IllegalArgumentException e) {
            throw invalid("payload is not in Base64: " + e.getMessage());
        }
    }

    private static void checkRange(String name, long value, long max) {
        if (value < 0 || value > max) {
            throw invalid(name + " is " + value + "; it must be a whole number from 0 to " + max);
        }
    }
}
