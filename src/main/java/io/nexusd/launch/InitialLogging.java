package io.nexusd.launch;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.spi.ContextAwareBase;
import org.slf4j.Logger;

/**
 * Configures the log until the configuration is known: warnings to standard error. {@link Logging} replaces it. The logging library finds this class
 * as a service. It does without a file, because the XML parser would delay each start.
 */
public final class InitialLogging extends ContextAwareBase implements Configurator {
    /** A file of the tests, which has precedence. */
    private static final String TEST_FILE = "logback-test.xml";

    private static final String FILE_PROPERTY = "logback.configurationFile";

    @Override
    public ExecutionStatus configure(LoggerContext loggerContext) {
        if (System.getProperty(FILE_PROPERTY) != null
                || InitialLogging.class.getClassLoader().getResource(TEST_FILE) != null) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
        appender.setContext(loggerContext);
        appender.setTarget("System.err");
        appender.setEncoder(Logging.textEncoder(loggerContext));
        appender.start();
        ch.qos.logback.classic.Logger root = loggerContext.getLogger(Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.WARN);
        root.addAppender(appender);
        // Vert.x registers the same gauge for each connection, about which Micrometer warns.
        loggerContext.getLogger("io.micrometer").setLevel(Level.ERROR);
        // A command that has the messages that it was asked for, or is interrupted, does not want the rest.
        loggerContext.getLogger("io.nexusd.client.Backlog").setLevel(Level.ERROR);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }
}
