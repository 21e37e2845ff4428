package io.nexusd.model;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Lengths of time as users write them in flags and keys, such as {@code 30s} or {@code 1.5h}. */
public final class Durations {
    /** Completes "write it as". */
    public static final String EXAMPLES = "500ms, 30s, 10m, 2h or 7d";

    /** The number of digits is limited to bound the cost of the arithmetic. */
    private static final Pattern FORM =
            Pattern.compile("(-?\\d{1,20}(?:\\.\\d{1,20})?(?:[eE][+-]?\\d{1,2})?) ?(ms|[smhd]|)");

    private static final Map<String, TimeUnit> UNITS = Map.of(
            "ms", TimeUnit.MILLISECONDS,
            "s", TimeUnit.SECONDS,
            "m", TimeUnit.MINUTES,
            "h", TimeUnit.HOURS,
            "d", TimeUnit.DAYS);

    private Durations() {}

    /**
     * Returns a time as a number of the given unit, which is also the unit of a plain number; empty if the text is no time. The number is
     * rounded away from 0, because 0 often means "no limit".
     */
    public static Optional<BigInteger> in(TimeUnit unit, String text) {
        return millis(text, unit)
                .map(ms -> ms.divide(BigDecimal.valueOf(unit.toMillis(1)), 0, RoundingMode.UP)
                        .toBigInteger());
    }

    /** Returns the exact milliseconds of a time; empty if the text is no time. */
    public static Optional<BigDecimal> millis(String text, TimeUnit unitOfPlainNumber) {
        Matcher parts = FORM.matcher(text);
        if (!parts.matches()) {
            return Optional.empty();
        }
        TimeUnit unit = UNITS.getOrDefault(parts.group(2), unitOfPlainNumber);
        return Optional.of(new BigDecimal(parts.group(1)).multiply(BigDecimal.valueOf(unit.toMillis(1))));
    }

    /** Whether the text is a time that names its unit. */
    public static boolean hasUnit(String text) {
        Matcher parts = FORM.matcher(text);
        return parts.matches() && !parts.group(2).isEmpty();
    }
}
