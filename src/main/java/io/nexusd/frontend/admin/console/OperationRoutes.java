package io.nexusd.frontend.admin.console;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.frontend.admin.operation.Operation;
import io.nexusd.transport.http.ProtoJson;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.util.List;

/** Serves declared operations in the admin API, with the JSON form of their messages. */
final class OperationRoutes {
    private OperationRoutes() {}

    static void add(ApiRoutes routes, List<Operation<?>> operations) {
        for (Operation<?> operation : operations) {
            routes.answer(
                    operation.isAction() ? "POST" : "GET",
                    operation.path(),
                    operation.requirement(),
                    request -> operation
                            .call(request.caller(), request.access(), read(operation, request))
                            .map(ProtoJson::write));
        }
    }

    private static Message read(Operation<?> operation, ApiRequest request) {
        Message.Builder message = operation.request().newBuilderForType();
        if (operation.isAction() && !request.parameters().isEmpty()) {
            throw ApiException.invalid("an action has no parameters; put its fields into the JSON body");
        }
        try {
            Object stated = operation.isAction() ? Json.decodeValue(request.body()) : parameters(message, request);
            if (stated instanceof JsonObject fields) {
                return ProtoJson.read(fields, message).build();
            }
            throw ApiException.invalid("the body must be a JSON object");
        } catch (DecodeException e) {
            throw ApiException.invalid("the body is not valid JSON; send an object");
        } catch (GrpcStatusException e) {
            throw ApiException.invalid(e.getMessage());
        }
    }

    private static JsonObject parameters(Message.Builder message, ApiRequest request) {
        JsonObject fields = new JsonObject();
        for (String name : request.parameters().names()) {
            FieldDescriptor field = message.getDescriptorForType().findFieldByName(name);
            fields.put(
                    name,
                    switch (field == null ? FieldDescriptor.JavaType.STRING : field.getJavaType()) {
                        case INT, LONG -> request.number(name, 0, 999_999_999, 0);
                        case BOOLEAN -> request.flag(name, false);
                        default -> request.text(name, "");
                    });
        }
        return fields;
    }
}
