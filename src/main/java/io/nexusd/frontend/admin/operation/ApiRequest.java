package io.nexusd.frontend.admin.operation;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.nexusd.codec.GrpcStatusException;
import io.nexusd.codec.JsonElements;
import io.nexusd.security.Access;
import io.nexusd.security.Caller;
import io.nexusd.telemetry.SafeText;
import io.nexusd.transport.http.ProtoJson;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.function.Supplier;

/**
 * A request to the API whose caller may use the method.
 *
 * @param access the access rules in force when the request came
 * @param query decodes the parameters
 * @param body empty for methods without one
 */
public record ApiRequest(Caller caller, Access access, Supplier<MultiMap> query, Buffer body) {
    public MultiMap parameters() {
        try {
            return query.get();
        } catch (IllegalArgumentException e) {
            throw GrpcStatusException.invalid("the query has an invalid percent-encoding");
        }
    }

    Call call() {
        return new Call(caller, access);
    }

    public String text(String name, String fallback) {
        String value = parameters().get(name);
        return value == null ? fallback : value;
    }

    /** The value of a parameter without a default. */
    public String required(String name, String example) {
        String value = parameters().get(name);
        if (value == null) {
            throw GrpcStatusException.invalid("the parameter " + name + " is missing, as in " + example);
        }
        return value;
    }

    /** Refuses a parameter that is unknown, empty or repeated. An action that ignored it would affect too much. */
    void allowOnly(String... known) {
        for (String name : parameters().names()) {
            if (!List.of(known).contains(name)) {
                throw GrpcStatusException.invalid("the parameter '" + SafeText.excerpt(name)
                        + "' is unknown; there are " + String.join(", ", known));
            }
            if (all(name).size() > 1 || text(name, "").isEmpty()) {
                throw GrpcStatusException.invalid("the parameter " + name + " is empty or repeated; give it one value");
            }
        }
    }

    public List<String> all(String name) {
        return parameters().getAll(name);
    }

    public int number(String name, int min, int max, int fallback) {
        String value = parameters().get(name);
        if (value == null) {
            return fallback;
        }
        // More digits are more than any maximum.
        int number = value.matches("[0-9]{1,9}") ? Integer.parseInt(value) : -1;
        if (number < min || number > max) {
            throw GrpcStatusException.invalid(
                    name + " is '" + SafeText.of(value) + "'; it must be a number from " + min + " to " + max);
        }
        return number;
    }

    /** The value of a parameter that is true or false. */
    public boolean flag(String name, boolean fallback) {
        String value = parameters().get(name);
        if (value != null && !value.equals("true") && !value.equals("false")) {
            throw GrpcStatusException.invalid(name + " is '" + SafeText.of(value) + "'; it must be true or false");
        }
        return value == null ? fallback : value.equals("true");
    }

    /** Reads the request of a query from the parameters, and that of an action from the body. */
    Message read(Message.Builder message, boolean isAction) {
        if (isAction && !parameters().isEmpty()) {
            throw GrpcStatusException.invalid("an action has no parameters; put its fields into the JSON body");
        }
        try {
            if ((isAction ? Json.decodeValue(JsonElements.checked(body)) : fields(message))
                    instanceof JsonObject fields) {
                return ProtoJson.read(fields, message).build();
            }
            throw GrpcStatusException.invalid("the body must be a JSON object");
        } catch (DecodeException e) {
            throw GrpcStatusException.invalid("the body is not valid JSON; send an object");
        }
    }

    private JsonObject fields(Message.Builder message) {
        JsonObject fields = new JsonObject();
        for (String name : parameters().names()) {
            FieldDescriptor field = message.getDescriptorForType().findFieldByName(name);
            fields.put(
                    name,
                    switch (field == null ? FieldDescriptor.JavaType.STRING : field.getJavaType()) {
                        case INT, LONG -> number(name, 0, 999_999_999, 0);
                        case BOOLEAN -> flag(name, false);
                        default -> text(name, "");
                    });
        }
        return fields;
    }
}
