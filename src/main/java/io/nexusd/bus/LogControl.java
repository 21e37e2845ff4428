package io.nexusd.bus;

import static io.nexusd.bus.Component.FRONTEND_ADMIN;
import static io.nexusd.bus.Component.LAUNCH;

import io.nexusd.model.Settings.Level;
import io.nexusd.proto.admin.LogLevelResponse;
import java.util.Optional;

/** The log level of the process, which operators may change without changing the configuration. */
public final class LogControl {
    /** Requests the log level in force, after setting it where the request has one. */
    @Flow(from = FRONTEND_ADMIN, to = LAUNCH)
    public static final Query<ChangeLevel, LogLevelResponse> LEVEL = new Query<>("log.level");

    private LogControl() {}

    /** The log level to set; empty to leave it as it is. */
    public record ChangeLevel(Optional<Level> level) {}
}
