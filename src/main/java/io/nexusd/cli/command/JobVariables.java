package io.nexusd.cli.command;

import io.nexusd.client.ReceivedMessage;
import io.nexusd.client.UnreadableMessageException;
import io.nexusd.model.JobHeaders;
import io.nexusd.telemetry.SafeText;
import io.vertx.core.json.JsonObject;
import java.nio.charset.Charset;
import java.nio.charset.CharsetEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The environment variables that describe a job to the program of {@link Work}. */
final class JobVariables {
    /** Of one variable, such as that with all headers. With much more, the operating system would refuse to start the program. */
    static final int MAX_VALUE_BYTES = 100 * 1024;

    private static final String HEADERS = "NEXUSD_HEADERS";
    private static final String HEADER_PREFIX = "NEXUSD_HEADER_";

    /** OpenTelemetry reads these headers from variables with their names in capitals. */
    private static final List<String> TRACE_HEADERS = List.of("traceparent", "tracestate", "baggage");

    private JobVariables() {}

    /**
     * Sets the variables of a job, and removes inherited ones that would pass for them.
     *
     * @throws UnreadableMessageException if a variable would lack its value or have another one, so that no attempt can succeed
     */
    static void set(ReceivedMessage job, Map<String, String> environment) {
        environment.keySet().removeIf(name -> name.equals(HEADERS) || name.startsWith(HEADER_PREFIX));
        // bin/nexusd-cli has changed the locale for this process alone.
        String formerLocale = environment.remove("NEXUSD_FORMER_LC_ALL");
        if (formerLocale != null) {
            environment.compute("LC_ALL", (name, own) -> formerLocale.isEmpty() ? null : formerLocale);
        }
        Map<String, String> headers = new TreeMap<>(job.headers());
        Map<String, String> variables = new TreeMap<>(Map.of(
                "NEXUSD_TOPIC", job.topic(),
                "NEXUSD_MESSAGE_ID", job.id(),
                "NEXUSD_ATTEMPT", String.valueOf(job.deliveryCount()),
                "NEXUSD_CONTENT_TYPE", job.contentType(),
                "NEXUSD_CORRELATION_ID", job.correlationId(),
                "NEXUSD_ORDER_KEY", headers.getOrDefault(JobHeaders.ORDER_KEY, ""),
                "NEXUSD_DEDUP_ID", headers.getOrDefault(JobHeaders.DEDUP_ID, "")));
        Map<String, String> headerByVariable = new TreeMap<>();
        headers.forEach((name, value) -> {
            String variable = HEADER_PREFIX + variableName(name);
            String other = headerByVariable.put(variable, name);
            if (other != null && !headers.get(other).equals(value)) {
                throw new UnreadableMessageException("the headers '" + SafeText.excerpt(other) + "' and '"
                        + SafeText.excerpt(name) + "' differ, and share the variable " + SafeText.excerpt(variable)
                        + "; rename one of them");
            }
            variables.put(variable, value);
        });
        variables.put(HEADERS, new JsonObject(new TreeMap<String, Object>(headers)).encode());
        for (String name : TRACE_HEADERS) {
            environment.remove(variableName(name));
            if (headers.containsKey(name)) {
                variables.put(variableName(name), headers.get(name));
            }
        }
        variables.forEach(JobVariables::check);
        environment.putAll(variables);
    }

    private static void check(String variable, String value) {
        int bytes = value.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > MAX_VALUE_BYTES) {
            throw new UnreadableMessageException("the variable " + SafeText.excerpt(variable) + " would have " + bytes
                    + " bytes; at most " + MAX_VALUE_BYTES + " are possible; put large values into the payload");
        }
        if (value.indexOf('\0') >= 0) {
            throw new UnreadableMessageException("the variable " + SafeText.excerpt(variable)
                    + " would have a NUL character, which no variable can have; put such values into the payload");
        }
    }

    /** Whether the JVM would replace characters of the topic or of a header, because its locale lacks them. */
    static boolean wouldGarble(ReceivedMessage job, Charset ofLocale) {
        CharsetEncoder encoder = ofLocale.newEncoder();
        return !Stream.concat(
                        Stream.of(job.topic(), job.contentType(), job.correlationId()), job.headers().values().stream())
                .allMatch(encoder::canEncode);
    }

    private static String variableName(String header) {
        return header.replaceAll("[^A-Za-z0-9]", "_").toUpperCase(Locale.ROOT);
    }
}
