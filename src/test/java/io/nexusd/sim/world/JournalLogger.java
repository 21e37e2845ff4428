package io.nexusd.sim.world;

import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;

/** Logs to the journal of the current simulation. {@code -Dnexusd.sim.debug=true} adds the debug lines of this project. */
final class JournalLogger extends LegacyAbstractLogger {
    private static final long serialVersionUID = 1;
    private static final boolean DEBUG = Boolean.getBoolean("nexusd.sim.debug");

    private final boolean isOwn;

    JournalLogger(String name) {
        this.name = name;
        isOwn = name.startsWith("io.nexusd");
    }

    @Override
    protected void handleNormalizedLoggingCall(
            Level level, Marker marker, String pattern, Object[] arguments, Throwable thrown) {
        if (Hooks.isSimulating()) {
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
