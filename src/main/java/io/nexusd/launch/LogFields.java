package io.nexusd.launch;

import ch.qos.logback.classic.spi.ILoggingEvent;
import io.nexusd.telemetry.LogValue;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import net.logstash.logback.composite.AbstractJsonProvider;
import org.slf4j.Marker;
import org.slf4j.MarkerFactory;
import org.slf4j.helpers.MessageFormatter;
import tools.jackson.core.JsonGenerator;

/**
 * The structured part of a log event: its severity, including FATAL, and the values of the placeholders that its message names as
 * {@code key={}}. The JSON format has these values in an object {@code fields}.
 */
public final class LogFields extends AbstractJsonProvider<ILoggingEvent> {
    /** Marks events that end the process. SLF4J has no level FATAL, so they are logged as errors. */
    public static final Marker FATAL = MarkerFactory.getMarker("FATAL");

    private static final Pattern PLACEHOLDER = Pattern.compile("(?:([A-Za-z_][A-Za-z0-9_.]*)=\"?)?\\{}");

    /** Returns the severity, one of the values of {@code log.level}. */
    static String severity(ILoggingEvent event) {
        return isFatal(event) ? "FATAL" : event.getLevel().toString();
    }

    /** Returns the simple name of the class that has logged the event. */
    static String logger(ILoggingEvent event) {
        String name = event.getLoggerName();
        return name.substring(name.lastIndexOf('.') + 1);
    }

    static boolean isFatal(ILoggingEvent event) {
        return event.getMarkerList() != null && event.getMarkerList().contains(FATAL);
    }

    /** Returns the message with its arguments, none of which can add a field. */
    static String message(ILoggingEvent event) {
        if (event.getArgumentArray() == null || event.getMessage() == null) {
            return String.valueOf(event.getFormattedMessage());
        }
        Object[] arguments = Arrays.copyOf(event.getArgumentArray(), event.getArgumentArray().length, Object[].class);
        Matcher placeholder = PLACEHOLDER.matcher(event.getMessage());
        boolean hasFields = false;
        for (int i = 0; i < arguments.length && placeholder.find(); i++) {
            hasFields |= placeholder.group(1) != null;
            String text = String.valueOf(arguments[i]);
            if (placeholder.group().contains("\"")) {
                arguments[i] = LogValue.withinQuotes(text);
            } else if (hasFields
                    && !(arguments[i] instanceof LogValue)
                    && (text.contains("=") || text.contains("\""))) {
                arguments[i] = new LogValue(text);
            }
        }
        return MessageFormatter.basicArrayFormat(event.getMessage(), arguments);
    }

    /** Returns the named values of a message in their order. */
    static Map<String, Object> fields(ILoggingEvent event) {
        Map<String, Object> fields = new LinkedHashMap<>();
        Object[] arguments = event.getArgumentArray();
        if (arguments == null || event.getMessage() == null) {
            return fields;
        }
        Matcher placeholder = PLACEHOLDER.matcher(event.getMessage());
        for (int i = 0; i < arguments.length && placeholder.find(); i++) {
            if (placeholder.group(1) != null) {
                fields.put(placeholder.group(1), arguments[i] instanceof LogValue value ? value.text() : arguments[i]);
            }
        }
        return fields;
    }

    @Override
    public void writeTo(JsonGenerator json, ILoggingEvent event) {
        json.writeStringProperty("level", severity(event));
        json.writeStringProperty("logger", logger(event));
        Map<String, Object> fields = fields(event);
        if (fields.isEmpty()) {
            return;
        }
        json.writeObjectPropertyStart("fields");
        fields.forEach((name, value) -> {
            if (value instanceof Long || value instanceof Integer) {
                json.writeNumberProperty(name, ((Number) value).longValue());
            } else if (value instanceof Boolean truth) {
                json.writeBooleanProperty(name, truth);
            } else {
                json.writeStringProperty(name, String.valueOf(value));
            }
        });
        json.writeEndObject();
    }
}
