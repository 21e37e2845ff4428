package io.nexusd.model;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The first place of a message that a later process publishes again, because stored sessions may lack it. No other subscription gets it then. */
public record Repetition(String origin, long number) {
    /** Has the origin, a slash and the number. Only the daemon sets it. */
    public static final String HEADER = "nexusd-repeats";

    private static final Pattern VALUE = Pattern.compile("(.+)/(\\d{1,19})");

    /** A numbered message as another process publishes it again. */
    public static Envelope by(NodeId process, Envelope first) {
        return first.with(HEADER, first.source() + "/" + first.number()).from(process.value());
    }

    /** Empty for a message that is published for the first time. */
    public static Optional<Repetition> of(Envelope message) {
        return Optional.ofNullable(message.headers().get(HEADER))
                .map(VALUE::matcher)
                .filter(Matcher::matches)
                .map(value -> new Repetition(value.group(1), Long.parseUnsignedLong(value.group(2))));
    }
}
