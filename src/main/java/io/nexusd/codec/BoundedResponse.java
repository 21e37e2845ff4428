package io.nexusd.codec;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.List;
import java.util.Map;

/**
 * Cuts a response to the size that gRPC clients read by default. Elements of repeated fields are omitted from the end. Elements that
 * contain lists themselves, such as members with topics, each keep an equal share. The field {@code omitted} of the response counts the
 * omitted elements.
 */
public final class BoundedResponse {
    /** The largest message that gRPC clients read unless they are configured otherwise. */
    public static final int CLIENT_MESSAGE_BYTES = 4 * 1024 * 1024;

    /** The name of that field, in each response that may be large. */
    public static final String OMITTED = "omitted";

    private static final int OMITTED_BYTES = 16;
    /** The largest size of tag and length of an element. */
    private static final int ELEMENT_BYTES = 8;

    private long omitted;

    private BoundedResponse() {}

    /** Returns the response, cut if it exceeds the size. */
    public static <T extends Message> T fit(T response, int maxBytes) {
        // The descriptor is read only if the size requires it: its first use loads it, which would slow the start.
        FieldDescriptor field = response.getSerializedSize() <= maxBytes
                ? null
                : response.getDescriptorForType().findFieldByName(OMITTED);
        if (field == null) {
            return response;
        }
        BoundedResponse cut = new BoundedResponse();
        Message.Builder fitting = cut.cut(response, maxBytes - OMITTED_BYTES).toBuilder();
        @SuppressWarnings("unchecked") // A builder builds the type of its message.
        T result = (T) fitting.setField(field, cut.omitted).build();
        return result;
    }

    private Message cut(Message whole, long maxBytes) {
        Message.Builder kept = whole.newBuilderForType();
        whole.getAllFields().forEach((field, value) -> {
            if (!field.isRepeated()) {
                kept.setField(field, value);
            }
        });
        long left = maxBytes - kept.buildPartial().getSerializedSize();
        for (Map.Entry<FieldDescriptor, Object> entry : whole.getAllFields().entrySet()) {
            if (entry.getKey().isRepeated()) {
                left -= keep(kept, entry.getKey(), (List<?>) entry.getValue(), left);
            }
        }
        return kept.build();
    }

    /** Adds the elements that fit; returns their size. */
    private long keep(Message.Builder target, FieldDescriptor field, List<?> elements, long maxBytes) {
        long share = maxBytes / elements.size() - ELEMENT_BYTES;
        long used = 0;
        for (int i = 0; i < elements.size(); i++) {
            Object element = elements.get(i);
            if (share > 0 && isDivisible(field, element) && bytes(element) > share) {
                element = cut((Message) element, share);
            }
            long size = bytes(element) + ELEMENT_BYTES;
            if (used + size > maxBytes) {
                omitted += elements.size() - i;
                break;
            }
            target.addRepeatedField(field, element);
            used += size;
        }
        return used;
    }

    private static boolean isDivisible(FieldDescriptor field, Object element) {
        return !field.isMapField()
                && element instanceof Message message
                && message.getAllFields().keySet().stream().anyMatch(FieldDescriptor::isRepeated);
    }

    private static long bytes(Object element) {
        if (element instanceof Message message) {
            return message.getSerializedSize();
        }
        return element instanceof String text ? CodedOutputStream.computeStringSizeNoTag(text) : ELEMENT_BYTES + 2;
    }
}
