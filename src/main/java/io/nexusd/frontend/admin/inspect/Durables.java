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

/** The subscriptions with a name in the mesh, for operators. Futures fail with an {@link InspectionException} for bad input. */
public final class Durables {
    private final Bus bus;
    private final Audit audit;

    public Durables(Bus bus, Audit audit) {
        this.bus = bus;
        this.audit = audit;
    }

    /** Lists the first names after a given one. An empty pattern or principal selects all. */
    public Future<Census> list(String pattern, String principal, boolean isAwayOnly, String after) {
        return take(new Selection(
                pattern.isEmpty() ? "*" : pattern,
                isAwayOnly,
                SafeText.excerpt(after),
                Selection.MAX_LIMIT,
                false,
                true,
                principal));
    }

    /** Deletes names. An empty pattern is refused, so that an unset variable of a script does not delete all. */
    public Future<Census> delete(Caller caller, String pattern, String principal, boolean isAwayOnly) {
        return take(new Selection(pattern, isAwayOnly, "", 0, true, true, principal))
                .compose(deleted -> {
                    int count =
                            deleted.clients().connected() + deleted.clients().away();
                    if (count == 0 && deleted.silent().isEmpty()) {
                        return Future.failedFuture(new InspectionException(
                                InspectionException.Reason.NOT_FOUND,
                                "no name" + (isAwayOnly ? " without a connection" : "") + " matches '"
                                        + SafeText.excerpt(pattern) + "'; DURABLES LIST shows the names"));
                    }
                    audit.deletedNames(caller, pattern, count);
                    return Future.succeededFuture(deleted);
                });
    }

    private Future<Census> take(Selection selection) {
        return ClientIdPattern.problemWith(selection.pattern(), "a name")
                .map(problem -> Future.<Census>failedFuture(
                        new InspectionException(InspectionException.Reason.INVALID, problem)))
                .orElseGet(() -> bus.request(Roaming.CENSUS, selection));
    }
}
