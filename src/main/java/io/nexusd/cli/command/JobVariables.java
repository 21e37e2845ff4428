package io.nexusd.cli.command;

import io.nexusd.client.ReceivedMessage;
import io.nexusd.model.JobHeaders;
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
    /** Of all headers as JSON. With much more, the operating system would refuse to start the program. */
    static final int MAX_HEADER_BYTES = 32 * 1024;

    private static final String HEADERS = "NEXUSD_HEADERS";
    private static final String HEADER_PREFIX = "NEXUSD_HEADER_";

    /** OpenTelemetry reads these headers from variables with their names in capitals. */
    private static final List<String> TRACE_HEADERS = List.of("traceparent", "tracestate", "baggage");

    private JobVariables() {}

    /** Sets the variables of a job, and removes inherited ones that would pass for them. Returns false if its headers are too large to be set. */
    static boolean set(ReceivedMessage job, Map<String, String> environment) {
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
        String json = new JsonObject(new TreeMap<String, Object>(headers)).encode();
        boolean fits = json.getBytes(StandardCharsets.UTF_8).length <= MAX_HEADER_BYTES;
        if (fits) {
            variables.put(HEADERS, json);
            headers.forEach((name, value) -> variables.put(HEADER_PREFIX + variableName(name), value));
        }
        for (String name : TRACE_HEADERS) {
            environment.remove(variableName(name));
            if (headers.containsKey(name) && headers.get(name).length() <= MAX_HEADER_BYTES) {
                variables.put(variableName(name), headers.get(name));
            }
        }
        variables.forEach((name, value) -> environment.put(name, value.replace('\0', ' ')));
        return fits;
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
