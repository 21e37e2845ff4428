package io.nexusd.codec;

import io.nexusd.model.Durations;
import io.nexusd.model.Sizes;
import java.math.BigInteger;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** The converters of options that are a time or a size. Each is named after the unit of a plain number, and commands check the range. */
public final class Amounts {
    /** Ends the description of an option in milliseconds. */
    public static final String TIME = "milliseconds, or a number with s, m, h or d.";

    private Amounts() {}

    /** For a field of the type long. */
    public static final class Millis implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return within(Long.MAX_VALUE, text, time(TimeUnit.MILLISECONDS, text), "milliseconds");
        }
    }

    /** For a field of the type int. */
    public static final class IntMillis implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String text) {
            return (int) within(Integer.MAX_VALUE, text, time(TimeUnit.MILLISECONDS, text), "milliseconds");
        }
    }

    /** Keeps fractions. */
    public static final class Seconds implements ITypeConverter<Double> {
        @Override
        public Double convert(String text) {
            try {
                return Durations.hasUnit(text)
                        ? Durations.millis(text, TimeUnit.SECONDS).orElseThrow().doubleValue() / 1000
                        : Double.parseDouble(text);
            } catch (NumberFormatException e) {
                throw noTime(text);
            }
        }
    }

    /** Rounds up to whole days. */
    public static final class Days implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String text) {
            return (int) within(Integer.MAX_VALUE, text, time(TimeUnit.DAYS, text), "days");
        }
    }

    /** K, M, G and T are powers of 1024. */
    public static final class Bytes implements ITypeConverter<Integer> {
        @Override
        public Integer convert(String text) {
            BigInteger bytes = plain(text)
                    .or(() -> Sizes.bytes(text))
                    .orElseThrow(() ->
                            new TypeConversionException("'" + text + "' is not a size; write it as 512, 64K or 4M"));
            return (int) within(Integer.MAX_VALUE, text, bytes, "bytes");
        }
    }

    private static Optional<BigInteger> plain(String text) {
        return text.matches("[+-]?\\d{1,30}") ? Optional.of(new BigInteger(text)) : Optional.empty();
    }

    private static BigInteger time(TimeUnit unit, String text) {
        return plain(text).or(() -> Durations.in(unit, text)).orElseThrow(() -> noTime(text));
    }

    private static TypeConversionException noTime(String text) {
        return new TypeConversionException("'" + text + "' is not a time; write it as " + Durations.EXAMPLES);
    }

    private static long within(long max, String text, BigInteger value, String unit) {
        if (value.abs().compareTo(BigInteger.valueOf(max)) > 0) {
            throw new TypeConversionException("'" + text + "' is out of range; it must be at most " + max + " " + unit);
        }
        return value.longValue();
    }
}
