package io.nexusd.launch;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import io.nexusd.model.Settings;
import io.nexusd.telemetry.SafeText;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import net.logstash.logback.encoder.LogstashEncoder;
import net.logstash.logback.fieldnames.LogstashFieldNames;
import org.slf4j.LoggerFactory;

/**
 * Configures the log: one line per event on standard error, as text or JSON, with the name of node and cluster. Lines are written by a
 * separate thread, so that a blocked reader does not block the daemon.
 */
public final class Logging {
    /** The field name by which the encoder omits a field. */
    private static final String OMITTED = "[ignore]";

    private static final long FINISH_WITHIN_MS = 500;

    private static volatile OutputStreamAppender<ILoggingEvent> console;

    /** The queue in front of standard error, null until the log is configured. */
    private static volatile LogStream stream;

    /** Whether the configured level is FATAL. */
    private static volatile boolean fatalOnly;

    private Logging() {}

    /** Configures the log of the process. */
    static void configure(Settings settings) {
        configure(settings.node().name(), settings.cluster().id(), settings.log());
    }

    /**
     * Configures the log of the process.
     *
     * @param name the name of the process in each line
     */
    public static void configure(String name, String cluster, Settings.Log settings) {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        context.reset();
        context.putProperty("node", name);
        context.putProperty("cluster", cluster);
        OutputStreamAppender<ILoggingEvent> appender = new OutputStreamAppender<>() {
            @Override
            protected void append(ILoggingEvent event) {
                super.append(ProtocolErrors.withoutInput(event));
            }
        };
        appender.setContext(context);
        appender.setOutputStream(openStream());
        appender.setEncoder(encoder(context, settings.format()));
        appender.addFilter(new Filter<>() {
            @Override
            public FilterReply decide(ILoggingEvent event) {
                return fatalOnly && !LogFields.isFatal(event) ? FilterReply.DENY : FilterReply.NEUTRAL;
            }
        });
        appender.start();
        console = appender;
        Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        root.addAppender(appender);
        setLevel(settings.level());
    }

    /** Returns the number of lines that could not be written. */
    static long dropped() {
        LogStream opened = stream;
        return opened == null ? 0 : opened.dropped();
    }

    /** Writes the queued lines before the process ends, but waits no longer than 500 ms for a blocked reader. */
    static void finish() {
        LogStream opened = stream;
        if (opened != null) {
            opened.await(FINISH_WITHIN_MS);
        }
    }

    /** Opens the queue and redirects System.err to it, since libraries may print from an event loop, which must not block. */
    private static synchronized LogStream openStream() {
        if (stream == null) {
            stream = new LogStream(
                    new FileOutputStream(FileDescriptor.err), LogStream.MAX_QUEUED_BYTES, Logging::reportDropped);
            System.setErr(new PrintStream(new BufferedOutputStream(stream), true, StandardCharsets.UTF_8));
        }
        return stream;
    }

    private static void reportDropped(long lines, long total) {
        LoggerFactory.getLogger(Logging.class)
                .warn("log lines dropped, standard error is blocked or not writable lines={} total={}", lines, total);
    }

    /** Applies a changed configuration without losing or repeating lines. */
    static void apply(Settings settings) {
        apply(settings.node().name(), settings.cluster().id(), settings.log());
    }

    /** As {@link #apply(Settings)}. */
    public static void apply(String name, String cluster, Settings.Log settings) {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        context.putProperty("node", name);
        context.putProperty("cluster", cluster);
        console.setEncoder(encoder(context, settings.format()));
        setLevel(settings.level());
    }

    /** Sets the level. Libraries log at most INFO unless the level is TRACE. */
    static void setLevel(Settings.Level level) {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        Level ours =
                switch (level) {
                    case TRACE -> Level.TRACE;
                    case DEBUG -> Level.DEBUG;
                    case INFO -> Level.INFO;
                    case WARN -> Level.WARN;
                    case ERROR, FATAL -> Level.ERROR;
                };
        fatalOnly = level == Settings.Level.FATAL;
        boolean quieterThanInfo = ours.isGreaterOrEqual(Level.INFO);
        context.getLogger("io.nexusd").setLevel(ours);
        context.getLogger("nexusd").setLevel(ours);
        context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME)
                .setLevel(quieterThanInfo || ours == Level.TRACE ? ours : Level.INFO);
        // Micrometer warns if two threads register the same meter, which is harmless.
        context.getLogger("io.micrometer").setLevel(ours == Level.TRACE ? Level.TRACE : Level.ERROR);
        // These classes log an error without an address for each connection that breaks, uses another protocol or is
        // late. Our own log lines cover the relevant cases, and remote hosts must not be able to fill the log.
        Level connections = ours.isGreaterOrEqual(Level.INFO) ? Level.OFF : ours;
        context.getLogger("io.vertx.core.net.impl.ConnectionBase").setLevel(connections);
        context.getLogger("io.netty.handler.codec.http2.DefaultHttp2Connection").setLevel(connections);
        context.getLogger("io.netty.handler.codec.http2.DefaultHttp2ConnectionDecoder")
                .setLevel(connections);
        context.getLogger("io.netty.bootstrap.ServerBootstrap").setLevel(connections);
        // While the daemon stops, parts of it still send to others that have ended.
        context.getLogger("io.vertx.core.eventbus.impl.MessageConsumerImpl").setLevel(connections);
        // Kafka repeats its settings for each connection, and each attempt to connect. Routes of the bridge report
        // both.
        context.getLogger("org.apache.kafka").setLevel(connections);
    }

    static Encoder<ILoggingEvent> encoder(LoggerContext context, Settings.Format format) {
        return format == Settings.Format.JSON ? jsonEncoder(context) : textEncoder(context);
    }

    static Encoder<ILoggingEvent> textEncoder(LoggerContext context) {
        TextLayout layout = new TextLayout();
        layout.setContext(context);
        layout.start();
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setContext(context);
        encoder.setCharset(StandardCharsets.UTF_8);
        encoder.setLayout(layout);
        encoder.start();
        return encoder;
    }

    /** One object a line: time, level, cluster, node, logger, message, fields, stack_trace. */
    private static Encoder<ILoggingEvent> jsonEncoder(LoggerContext context) {
        LogstashFieldNames names = new LogstashFieldNames();
        names.setTimestamp("time");
        names.setLogger(OMITTED);
        names.setLevel(OMITTED);
        names.setLevelValue(OMITTED);
        names.setVersion(OMITTED);
        names.setThread(OMITTED);
        names.setTags(OMITTED);
        LogstashEncoder encoder = new LogstashEncoder() {
            /** JSON allows the control characters above U+007E, which terminals obey. */
            @Override
            public byte[] encode(ILoggingEvent event) {
                String line = new String(super.encode(event), StandardCharsets.UTF_8).stripTrailing();
                return (SafeText.escaped(line) + "\n").getBytes(StandardCharsets.UTF_8);
            }
        };
        encoder.setContext(context);
        encoder.setFieldNames(names);
        encoder.setIncludeTags(false);
        encoder.setTimeZone("UTC");
        encoder.setTimestampPattern("yyyy-MM-dd'T'HH:mm:ss.SSS'Z'");
        encoder.addProvider(new LogFields());
        encoder.start();
        return encoder;
    }
}
