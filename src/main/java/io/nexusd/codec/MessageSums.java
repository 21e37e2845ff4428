package io.nexusd.codec;

import com.google.protobuf.Message;

/** Adds up the figures of nodes. */
public final class MessageSums {
    private MessageSums() {}

    /** Adds each number of a message to that of another. Of its other fields, those that are set replace the present ones. */
    public static void add(Message.Builder sum, Message part) {
        part.getAllFields().forEach((field, value) -> {
            if (value instanceof Integer number) {
                sum.setField(field, (int) sum.getField(field) + number);
            } else if (value instanceof Long number) {
                sum.setField(field, (long) sum.getField(field) + number);
            } else {
                sum.setField(field, value);
            }
        });
    }
}
