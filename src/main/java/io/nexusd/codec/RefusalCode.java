package io.nexusd.codec;

import java.util.Optional;
import java.util.stream.Stream;

/** Tells a client what a refusal means for its call. It travels in the trailer {@value #TRAILER}, beside a status and a text for people. */
public enum RefusalCode {
    /** The node has answered all that it accepted. The rest had no effect. */
    DRAINING("draining"),
    /** The node cannot judge the caller yet, so the call had no effect. */
    NOT_READY("not-ready"),
    /** The message is not published, and the application may repeat it. The connection is in order. */
    POSTPONED("postponed"),
    /** The subscription cannot be resumed from its position. */
    POSITION("position"),
    /** A later subscription has taken the name of a durable subscription. */
    NAME_TAKEN("name-taken");

    public static final String TRAILER = "nexusd-refusal";

    private final String text;

    RefusalCode(String text) {
        this.text = text;
    }

    public String text() {
        return text;
    }

    /** Reads the value of the trailer, which is null if there is none. The code of a later release means that the call had no effect. */
    public static Optional<RefusalCode> parse(String value) {
        return Optional.ofNullable(value)
                .map(stated -> Stream.of(values())
                        .filter(code -> code.text.equals(stated))
                        .findFirst()
                        .orElse(NOT_READY));
    }
}
