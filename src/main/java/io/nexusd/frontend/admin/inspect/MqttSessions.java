package io.nexusd.frontend.admin.inspect;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Roaming;
import io.nexusd.bus.Roaming.Census;
import io.nexusd.model.ClientIdPattern;
import io.nexusd.model.MqttClients.Selection;
import io.nexusd.security.Audit;
import io.nexusd.security.Caller;
import io.nexusd.telemetry.SafeText;
import io.vertx.core.Future;

/** The MQTT sessions of the mesh, for the command line and the console. Futures fail with an {@link InspectionException} for bad input. */
public final class MqttSessions {
    private final Bus bus;
    private final Audit audit;

    public MqttSessions(Bus bus, Audit audit) {
        this.bus = bus;
        this.audit = audit;
    }

    /** Lists the first sessions after a client id. An empty pattern selects all. */
    public Future<Census> list(String pattern, boolean isAwayOnly, String after) {
        return take(new Selection(
                pattern.isEmpty() ? "*" : pattern, isAwayOnly, SafeText.excerpt(after), Selection.MAX_LIMIT, false));
    }

    /** Ends sessions. An empty pattern is refused, so that an unset variable of a script does not end all. */
    public Future<Census> end(Caller caller, String pattern, boolean isAwayOnly) {
        return take(new Selection(pattern, isAwayOnly, "", 0, true)).compose(ended -> {
            int count = ended.clients().connected() + ended.clients().away();
            if (count == 0 && ended.silent().isEmpty()) {
                return Future.failedFuture(new InspectionException(
                        InspectionException.Reason.NOT_FOUND,
                        "no MQTT session" + (isAwayOnly ? " without a connection" : "") + " matches '"
                                + SafeText.excerpt(pattern) + "'; MQTT LIST shows the client ids"));
            }
            audit.endedSessions(caller, pattern, count);
            return Future.succeededFuture(ended);
        });
    }

    private Future<Census> take(Selection selection) {
        return ClientIdPattern.problemWith(selection.pattern())
                .map(problem -> Future.<Census>failedFuture(
                        new InspectionException(InspectionException.Reason.INVALID, problem)))
                .orElseGet(() -> bus.request(Roaming.CENSUS, selection));
    }
}
