package io.nexusd.launch;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import java.util.List;

/**
 * The exceptions that libraries log about connections. Their messages quote the bytes that could not be decoded, which may be a token or a
 * payload, so the log gets only their classes and stack traces.
 */
final class ProtocolErrors {
    private static final List<String> LOGGERS = List.of(
            "io.vertx.core.http.",
            "io.vertx.core.net.",
            "io.netty.handler.codec.",
            "io.netty.channel.DefaultChannelPipeline");

    /** Causes may form a cycle. */
    private static final int MAX_CAUSES = 10;

    private ProtocolErrors() {}

    /** Returns an event without such messages; the same one if it has none. */
    static ILoggingEvent withoutInput(ILoggingEvent event) {
        if (!(event.getThrowableProxy() instanceof ThrowableProxy failure)
                || LOGGERS.stream().noneMatch(event.getLoggerName()::startsWith)) {
            return event;
        }
        String text = String.valueOf(event.getFormattedMessage());
        String message = failure.getMessage();
        LoggingEvent hidden = new LoggingEvent();
        hidden.setInstant(event.getInstant());
        hidden.setLevel(event.getLevel());
        hidden.setLoggerName(event.getLoggerName());
        hidden.setLoggerContextRemoteView(event.getLoggerContextVO());
        hidden.setMDCPropertyMap(event.getMDCPropertyMap());
        hidden.setMessage(message == null || message.isEmpty() ? text : text.replace(message, "(hidden)"));
        hidden.setThrowableProxy(new ThrowableProxy(withoutMessage(failure.getThrowable(), MAX_CAUSES)));
        return hidden;
    }

    private static Throwable withoutMessage(Throwable failure, int causes) {
        Throwable cause =
                failure.getCause() == null || causes == 0 ? null : withoutMessage(failure.getCause(), causes - 1);
        Throwable copy = new Exception(failure.getClass().getName() + " (message hidden)", cause);
        copy.setStackTrace(failure.getStackTrace());
        return copy;
    }
}
