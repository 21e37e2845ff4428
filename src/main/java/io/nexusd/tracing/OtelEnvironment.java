package io.nexusd.tracing;

import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The standard variables of OpenTelemetry. As its specification demands, an invalid one causes a warning and has no effect. Not thread-safe. */
final class OtelEnvironment {
    /** The default of {@code tracing.endpoint}. */
    static final String DEFAULT_ENDPOINT = "http://127.0.0.1:4318/v1/traces";

    private static final String EXPORTER = "OTEL_EXPORTER_OTLP_";
    /** Strict, because {@link #withoutUser} must find the end of a password, and a parser's error would quote it. */
    private static final String URL = "(?!.*%(?!\\p{XDigit}{2}))https?://([\\w.~%!$&'()*+,;=:-]*@)?"
            + "([\\w.-]+|\\[[\\w:.%]+])(:\\d+)?([/?][\\w.~%!$&'()*+,;=:/?-]*)?";

    private static final Pattern HEADER_NAME = Pattern.compile("[!#$%&'*+.^_`|~0-9A-Za-z-]+");

    /** The variables that have not been asked for. */
    private final Map<String, String> unused = new TreeMap<>();

    private final List<String> warnings = new ArrayList<>();

    OtelEnvironment(Map<String, String> environment) {
        environment.forEach((name, value) -> {
            if (name.startsWith("OTEL_") && !value.isBlank()) {
                unused.put(name, value.strip());
            }
        });
    }

    /** Returns the URL of the collector. The key {@code tracing.endpoint} has precedence unless it has its default. */
    String endpoint(String configured) {
        boolean isHttp = option("PROTOCOL", "http/protobuf", "http/protobuf").isPresent()
                || !unused.containsKey(name("PROTOCOL"));
        if (!isHttp || !configured.equals(DEFAULT_ENDPOINT)) {
            return configured;
        }
        boolean isBase = name("ENDPOINT").equals(EXPORTER + "ENDPOINT");
        return option("ENDPOINT", URL, "a URL with http or https; encode a password, as %2F for '/'")
                .map(url -> isBase ? url.replaceFirst("/?$", "/v1/traces") : url)
                .orElse(configured);
    }

    /** Returns a URL without its user and password. */
    static String withoutUser(String url) {
        return url.replaceFirst("//[^/]*@", "//");
    }

    /** Returns an option of the exporter if it has the expected form. */
    Optional<String> option(String option, String form, String expected) {
        String name = name(option);
        if (unused.containsKey(name) && !unused.get(name).matches(form)) {
            warnings.add(name + " must be " + expected);
            return Optional.empty();
        }
        return Optional.ofNullable(unused.remove(name));
    }

    /** Returns the content of the file that an option names. */
    Optional<byte[]> file(String option) throws IOException {
        String path = unused.remove(name(option));
        return path == null ? Optional.empty() : Optional.of(Files.readAllBytes(Path.of(path)));
    }

    Map<String, String> headers() {
        String name = name("HEADERS");
        Map<String, String> headers = pairs(name);
        // The HTTP client would refuse them with their values in the log.
        if (headers.entrySet()
                .removeIf(header -> !HEADER_NAME.matcher(header.getKey()).matches()
                        || !header.getValue().matches("[ -~]*"))) {
            warnings.add(name + " has an entry with characters that HTTP does not allow; write NAME=VALUE in ASCII");
        }
        return headers;
    }

    Map<String, String> resource() {
        Map<String, String> attributes = pairs("OTEL_RESOURCE_ATTRIBUTES");
        Optional.ofNullable(unused.remove("OTEL_SERVICE_NAME")).ifPresent(name -> attributes.put("service.name", name));
        return attributes;
    }

    /** Describes what was invalid or not asked for, without values. */
    List<String> warnings() {
        return unused.isEmpty()
                ? warnings
                : Stream.concat(warnings.stream(), Stream.of("without effect: " + String.join(", ", unused.keySet())))
                        .toList();
    }

    private String name(String option) {
        return unused.containsKey(EXPORTER + "TRACES_" + option) ? EXPORTER + "TRACES_" + option : EXPORTER + option;
    }

    private Map<String, String> pairs(String name) {
        Map<String, String> pairs = new LinkedHashMap<>();
        for (String pair : Objects.requireNonNullElse(unused.remove(name), "").split(",", -1)) {
            int equals = pair.indexOf('=');
            if (equals > 0) {
                // A plus, as in Base64, and a percent sign without digits stand for themselves.
                String value = pair.substring(equals + 1)
                        .strip()
                        .replaceAll("%(?!\\p{XDigit}{2})", "%25")
                        .replace("+", "%2B");
                pairs.put(pair.substring(0, equals).strip(), URLDecoder.decode(value, StandardCharsets.UTF_8));
            } else if (!pair.isBlank()) {
                warnings.add(name + " has an entry without a name; write NAME=VALUE, separated by commas");
            }
        }
        return pairs;
    }
}
