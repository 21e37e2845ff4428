package io.nexusd.transport.grpc;

import io.nexusd.codec.RefusalStatus;
import io.nexusd.security.Access;
import io.nexusd.security.Audit;
import io.nexusd.security.Caller;
import io.nexusd.security.Refusal;
import io.nexusd.security.Requirement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The open streams of one event loop with their callers. They are ended when a credential expires or is revoked, or when the caller loses the
 * right to use the method. Runs on that event loop.
 */
final class OpenCalls {
    private record Entry(Caller caller, Requirement requirement) {}

    private final Audit audit;
    private final Map<OpenCall, Entry> entries = new HashMap<>();

    OpenCalls(Audit audit) {
        this.audit = audit;
    }

    void add(Caller caller, Requirement requirement, OpenCall call) {
        entries.put(call, new Entry(caller, requirement));
    }

    void remove(OpenCall call) {
        entries.remove(call);
    }

    /** Ends the calls that would be refused now. */
    void judge(Access access) {
        for (Map.Entry<OpenCall, Entry> open : List.copyOf(entries.entrySet())) {
            Caller caller = open.getValue().caller();
            Optional<Refusal> refusal =
                    access.revocation(caller, open.getValue().requirement());
            if (refusal.isPresent() && !open.getKey().isOver()) {
                audit.revoked(caller, refusal.get());
                entries.remove(open.getKey());
                open.getKey().revoke(RefusalStatus.of(refusal.get()));
            }
        }
    }

    /** Whether a credential of an open call can expire. */
    boolean canExpire(Access access) {
        return entries.values().stream().anyMatch(entry -> access.canExpire(entry.caller()));
    }
}
