package io.nexusd.model;

import java.math.BigInteger;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Sizes as users write them, such as {@code 64K} or {@code 1GiB}. The units are powers of 1024. */
public final class Sizes {
    /** The number of digits is limited to bound the cost of the arithmetic. */
    private static final Pattern SIZE =
            Pattern.compile("(-?(?:0|[1-9][0-9]{0,99})) ?(?:([KMGT])(?:I?B|I)?|B)?", Pattern.CASE_INSENSITIVE);

    private static final String UNITS = "KMGT";

    private Sizes() {}

    /** Returns the number of bytes; empty if the text is no size. */
    public static Optional<BigInteger> bytes(String text) {
        Matcher size = SIZE.matcher(text);
        if (!size.matches()) {
            return Optional.empty();
        }
        int power = size.group(2) == null ? 0 : 1 + UNITS.indexOf(size.group(2).toUpperCase(Locale.ROOT));
        return Optional.of(new BigInteger(size.group(1)).shiftLeft(10 * power));
    }
}
