package io.nexusd.sim.world;

import java.util.Set;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;

/** Logs to the journal of the current simulation. {@code -Dnexusd.sim.debug=true} adds the debug lines of this project. */
final class JournalLogger extends LegacyAbstractLogger {
    private static final long serialVersionUID = 1;
    private static final boolean DEBUG = Boolean.getBoolean("nexusd.sim.debug");

    /** As in a daemon, the libraries that report each broken connection are silent. */
    private static final Set<String> SILENT = Set.of(
            "io.vertx.core.net.impl.ConnectionBase",
            "io.netty.handler.codec.http2.DefaultHttp2Connection",
            "io.netty.handler.codec.http2.DefaultHttp2ConnectionDecoder",
            "io.netty.bootstrap.ServerBootstrap",
            "io.vertx.core.eventbus.impl.MessageConsumerImpl");

    private final boolean isOwn;

    JournalLogger(String name) {
        this.name = name;
        isOwn = name.startsWith("io.nexusd");
    }

    @Override
    protected void handleNormalizedLoggingCall(
            Level level, Marker marker, String pattern, Object[] arguments, Throwable thrown) {
        if (Hooks.isSimulating() && !SILENT.contains(name)) {
            World.current.journal().log(level, MessageFormatter.basicArrayFormat(pattern, arguments), thrown);
        }
    }

    @Override
    protected String getFullyQualifiedCallerName() {
        return null;
    }

    @Override
    public boolean isTraceEnabled() {
        return false;
    }

    @Override
    public boolean isDebugEnabled() {
        return isOwn && DEBUG;
    }

    @Override
    public boolean isInfoEnabled() {
        return isOwn;
    }

    @Override
    public boolean isWarnEnabled() {
        return true;
    }

    @Override
    public boolean isErrorEnabled() {
        return true;
    }
}
