package io.nexusd.testkit;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;

/** Protobuf messages from their text format. */
public final class Messages {
    private Messages() {}

    public static <M extends Message> M parse(Class<M> type, String text) {
        try {
            return TextFormat.parse(text, type);
        } catch (TextFormat.ParseException e) {
            throw new IllegalArgumentException(e);
        }
    }
}
