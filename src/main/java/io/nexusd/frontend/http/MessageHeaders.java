package io.nexusd.frontend.http;

import static io.nexusd.codec.GrpcStatusException.invalid;

import io.nexusd.codec.GrpcStatusException;
import io.nexusd.core.publish.PlainPublication;
import io.nexusd.model.AppliedOptions;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobHeaders;
import io.nexusd.telemetry.SafeText;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/** Translates between the properties of messages and HTTP headers. */
final class MessageHeaders {
    private static final String PREFIX = "nexusd-";
    private static final String HEADER = "nexusd-header-";
    private static final String CONTENT_TYPE = "content-type";
    private static final Set<String> TRACE_CONTEXT = Set.of("traceparent", "tracestate", "baggage");

    /** The characters of a header name in HTTP. */
    private static final Pattern NAME = Pattern.compile("[!#$%&'*+.^_`|~0-9A-Za-z-]+");

    private MessageHeaders() {}

    /**
     * Returns the message of a request. Names of headers have no case in HTTP, so those of the message are in lower case.
     *
     * @throws GrpcStatusException INVALID_ARGUMENT if a header of this API is unknown or has an invalid value, or two values
     */
    static HttpPublish publish(String topic, Bytes payload, Iterable<Map.Entry<String, String>> headers) {
        Map<String, String> stated = new HashMap<>();
        for (Map.Entry<String, String> header : headers) {
            String name = header.getKey().toLowerCase(Locale.ROOT);
            if (isCondition(name, header.getValue())) {
                throw invalid("the header " + name
                        + " is not supported, since a publish has no conditions and no parts; remove it");
            }
            if (name.startsWith(PREFIX) || name.equals(CONTENT_TYPE) || isPassedOn(name)) {
                String sent = HttpExchange.utf8(name, header.getValue());
                String value = name.startsWith(CloudEventHeaders.PREFIX) ? CloudEventHeaders.decode(sent) : sent;
                String full = isPassedOn(name) ? HEADER + name : name;
                stated.merge(full, value, (first, second) -> combined(full, first, second));
            }
        }
        Properties message = new Properties();
        stated.forEach((name, value) -> read(name, value, message));
        message.options.forEach((name, value) -> AppliedOptions.set(message.headers, name, value));
        return new HttpPublish(
                new PlainPublication(
                        topic,
                        payload,
                        message.contentType,
                        message.retain,
                        message.correlationId,
                        message.ttlMs,
                        message.headers),
                message.awaitsReceipts,
                message.waitTimeoutMs);
    }

    /** Whether a header limits what a request may replace. No message has an entity tag, so a list of them to avoid is always met. */
    private static boolean isCondition(String name, String value) {
        return name.equals("if-match")
                || name.equals("content-range")
                || (name.equals("if-none-match") && value.equals("*"));
    }

    private static boolean isPassedOn(String name) {
        return TRACE_CONTEXT.contains(name) || name.startsWith(CloudEventHeaders.PREFIX);
    }

    /** In HTTP, a repeated header is the same as one with a list. */
    private static String combined(String name, String first, String second) {
        if (name.equals(HEADER + "traceparent")) {
            // Instrumentation often adds its own to that of the application, and a list would end the trace.
            return second;
        }
        if (name.startsWith(HEADER) && !name.startsWith(HEADER + CloudEventHeaders.PREFIX)) {
            return first + ", " + second;
        }
        if (!first.equals(second)) {
            throw invalid(SafeText.excerpt(name.replace(HEADER, "")) + " is given as '" + SafeText.excerpt(first)
                    + "' and as '" + SafeText.excerpt(second) + "'; give it once");
        }
        return first;
    }

    /** The properties that the headers of a request state. */
    private static final class Properties {
        private final Map<String, String> headers = new LinkedHashMap<>();
        private final Map<String, String> options = new HashMap<>();
        private String contentType = "";
        private String correlationId = "";
        private boolean retain;
        private long ttlMs;
        private boolean awaitsReceipts;
        private int waitTimeoutMs;
    }

    private static void read(String name, String value, Properties message) {
        switch (name) {
            case CONTENT_TYPE -> message.contentType = value;
            case "nexusd-retain" -> message.retain = Parameters.flag(name, value);
            case "nexusd-ttl-ms" -> message.ttlMs = Parameters.number(name, value, Long.MAX_VALUE);
            case "nexusd-correlation-id" -> message.correlationId = value;
            case JobHeaders.REQUIRE_JOB -> message.headers.put(name, String.valueOf(Parameters.flag(name, value)));
            case JobHeaders.DELAY_MS,
                    JobHeaders.DELIVER_AT,
                    JobHeaders.DEDUP_ID,
                    JobHeaders.ORDER_KEY,
                    JobHeaders.KEEP_MS,
                    JobHeaders.KEEP_GROUP -> message.options.put(name, value);
            case "nexusd-wait-for" -> message.awaitsReceipts = awaitsReceipts(value);
            case "nexusd-wait-timeout-ms" ->
                message.waitTimeoutMs = (int) Parameters.number(name, value, Integer.MAX_VALUE);
            default -> {
                if (name.startsWith(HEADER) && name.length() > HEADER.length()) {
                    message.headers.put(name.substring(HEADER.length()), value);
                } else {
                    throw invalid(
                            "the header " + SafeText.excerpt(name)
                                    + " is unknown; there are nexusd-retain, nexusd-ttl-ms, nexusd-correlation-id, nexusd-wait-for,"
                                    + " nexusd-wait-timeout-ms, nexusd-require-job, nexusd-delay-ms, nexusd-deliver-at,"
                                    + " nexusd-dedup-id, nexusd-order-key, nexusd-keep-ms, nexusd-keep-group and nexusd-header-<name>");
                }
            }
        }
    }

    private static boolean awaitsReceipts(String value) {
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "accepted" -> false;
            case "delivered" -> true;
            default ->
                throw invalid("nexusd-wait-for must be accepted or delivered, not '" + SafeText.excerpt(value) + "'");
        };
    }

    /** Passes on the properties of a message, without headers whose names are not valid in HTTP. */
    static void write(Envelope message, BiConsumer<String, String> headers) {
        headers.accept("nexusd-message-id", HttpExchange.latin1(message.messageId()));
        headers.accept("nexusd-timestamp-ms", Long.toString(message.timestampMs()));
        if (!message.correlationId().isEmpty()) {
            headers.accept("nexusd-correlation-id", HttpExchange.latin1(message.correlationId()));
        }
        message.headers().forEach((name, value) -> {
            if (NAME.matcher(name).matches()) {
                headers.accept(HEADER + name, HttpExchange.latin1(value));
                if (name.startsWith(CloudEventHeaders.PREFIX)) {
                    headers.accept(name, CloudEventHeaders.encode(value));
                }
            }
        });
    }
}
