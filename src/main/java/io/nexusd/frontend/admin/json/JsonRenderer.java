package io.nexusd.frontend.admin.json;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.nexusd.codec.Shape;
import io.nexusd.transport.http.ProtoJson;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/** Renders one message in a {@link Shape}. */
public final class JsonRenderer {
    static final Map<String, Shape> SHAPES = Shape.load(JsonRenderer.class);

    private int entriesLeft;

    private JsonRenderer(int maxEntries) {
        entriesLeft = maxEntries;
    }

    public static JsonObject render(String shape, Message message) {
        return render(shape, message, Integer.MAX_VALUE);
    }

    /** Renders a message, with a limit for the entries of all its limited lists together. */
    public static JsonObject render(String shape, Message message, int maxEntries) {
        return new JsonRenderer(maxEntries).object(shape, message);
    }

    private JsonObject object(String shape, Message message) {
        JsonObject json = new JsonObject();
        for (Shape.Member member : SHAPES.get(shape).members()) {
            Object value = member.read(message);
            if (value instanceof Map<?, ?> map) {
                putEntries(json, member, List.copyOf(map.entrySet()), true);
            } else if (value instanceof List<?> list) {
                putEntries(json, member, list, false);
            } else if (value != null) {
                putSingle(json, member, value);
            }
        }
        return json;
    }

    private void putSingle(JsonObject json, Shape.Member member, Object value) {
        if (member.name().equals(Shape.INLINE)) {
            json.mergeIn(object(member.shape(), (Message) value));
        } else {
            json.put(member.name(), value(member, value));
        }
    }

    private void putEntries(JsonObject json, Shape.Member member, List<?> all, boolean isMap) {
        int shown = all.size();
        if (member.max() > 0) {
            shown = Math.min(shown, Math.min(member.max(), entriesLeft));
            entriesLeft -= shown;
        }
        JsonObject map = new JsonObject();
        JsonArray list = new JsonArray();
        for (Object one : all.subList(0, shown)) {
            if (one instanceof Map.Entry<?, ?> entry) {
                map.put(entry.getKey().toString(), value(member, entry.getValue()));
            } else {
                list.add(value(member, one));
            }
        }
        json.put(member.name(), isMap ? map : list);
        if (shown < all.size()) {
            json.put(member.name() + "_not_shown", all.size() - shown);
        }
    }

    private Object value(Shape.Member member, Object value) {
        if (value instanceof Message message) {
            return member.shape().isEmpty() ? ProtoJson.write(message) : object(member.shape(), message);
        }
        return value instanceof ByteString bytes ? Base64.getEncoder().encodeToString(bytes.toByteArray()) : value;
    }
}
