package io.nexusd.client;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The texts with which rejections state their reasons. */
final class ErrorTexts {
    private static final int MAX_BYTES = 1024;
    private static final int MAX_CAUSES = 4;

    private ErrorTexts() {}

    /** The class and message of a failure and of its causes. */
    static String of(Throwable failure) {
        try {
            return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                    .limit(1 + MAX_CAUSES)
                    .map(Throwable::toString)
                    .collect(Collectors.joining("; caused by "));
        } catch (RuntimeException | StackOverflowError e) {
            // The message is rejected even if its failure cannot describe itself.
            return failure.getClass().getName();
        }
    }

    /** The whole characters of a text that fit into the limit in UTF-8. */
    static String cut(String text) {
        CharBuffer characters = CharBuffer.wrap(text);
        StandardCharsets.UTF_8
                .newEncoder()
                .onMalformedInput(CodingErrorAction.REPLACE)
                .encode(characters, ByteBuffer.allocate(MAX_BYTES), true);
        return text.substring(0, characters.position());
    }
}
