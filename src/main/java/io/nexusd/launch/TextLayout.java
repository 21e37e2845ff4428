package io.nexusd.launch;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.LayoutBase;
import io.nexusd.telemetry.SafeText;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Map;

/**
 * The text format of log lines: time in UTC, severity, cluster and node if they are known, class, message. Control characters in the message are escaped, since
 * it can contain data from remote hosts; only stack traces span several lines.
 */
final class TextLayout extends LayoutBase<ILoggingEvent> {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSS'Z'").withZone(ZoneOffset.UTC);

    private static final int SEVERITY_WIDTH = 5;

    @Override
    public String doLayout(ILoggingEvent event) {
        Map<String, String> names = event.getLoggerContextVO().getPropertyMap();
        StringBuilder line = new StringBuilder(160);
        TIME.formatTo(event.getInstant(), line);
        String severity = LogFields.severity(event);
        line.append(' ').append(severity).append(" ".repeat(Math.max(1, SEVERITY_WIDTH + 1 - severity.length())));
        if (names.containsKey("cluster")) {
            line.append('[')
                    .append(names.get("cluster"))
                    .append('/')
                    .append(names.get("node"))
                    .append("] ");
        }
        line.append(LogFields.logger(event))
                .append(' ')
                .append(oneLine(LogFields.message(event)))
                .append('\n');
        if (event.getThrowableProxy() != null) {
            String trace = withEscapedMessages(
                    ThrowableProxyUtil.asString(event.getThrowableProxy()), event.getThrowableProxy());
            trace.lines()
                    .forEach(part -> line.append(SafeText.escaped(part).replace("\\u0009", "\t"))
                            .append('\n'));
        }
        return line.toString();
    }

    private static String withEscapedMessages(String trace, IThrowableProxy failure) {
        String heading = failure.getClassName() + ": " + failure.getMessage();
        String escaped = trace.replace(heading, oneLine(heading));
        for (IThrowableProxy suppressed : failure.getSuppressed()) {
            escaped = withEscapedMessages(escaped, suppressed);
        }
        return failure.getCause() == null ? escaped : withEscapedMessages(escaped, failure.getCause());
    }

    private static String oneLine(String text) {
        return SafeText.escaped(text.replace("\r", "\\r").replace("\n", "\\n"));
    }
}
