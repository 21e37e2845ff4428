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

/**
 * The open streams of one event loop with their callers. They are ended when a credential expires or is revoked, or when the caller loses the
 * right to use the method. Runs on that event loop.
 */
final class OpenCalls {
    /** The key is that of {@link StreamKeys}, or empty. */
    private record Entry(Caller caller, Requirement requirement, String key) {}

    private final Audit audit;
    private final Map<OpenCall, Entry> entries = new HashMap<>();
    private final Map<String, OpenCall> byKey = new HashMap<>();

    OpenCalls(Audit audit) {
        this.audit = audit;
    }

    void add(Caller caller, Requirement requirement, String key, OpenCall call) {
        entries.put(call, new Entry(caller, requirement, key));
        if (!key.isEmpty()) {
            byKey.put(key, call);
        }
    }

    void remove(OpenCall call) {
        Entry entry = entries.remove(call);
        if (entry != null) {
            byKey.remove(entry.key(), call);
        }
    }

    boolean has(String key) {
        return byKey.containsKey(key);
    }

    /** Gives a call the credential of another caller with its principal; returns whether it did. The call keeps its address. */
    boolean renew(String key, Caller presented, Access access) {
        OpenCall call = byKey.get(key);
        Entry entry = entries.get(call);
        if (entry == null
                || !entry.caller().principal().equals(presented.principal())
                || access.expiry(presented).isPresent()) {
            return false;
        }
        Caller renewed = presented.at(entry.caller());
        entries.put(call, new Entry(renewed, entry.requirement(), key));
        judge(call, access);
        call.renew(renewed);
        return true;
    }

    /** Ends the calls that would be refused now. */
    void judge(Access access) {
        List.copyOf(entries.keySet()).forEach(call -> judge(call, access));
    }

    private void judge(OpenCall call, Access access) {
        Entry entry = entries.get(call);
        if (entry == null || call.isOver()) {
            return;
        }
        access.revocation(entry.caller(), entry.requirement()).ifPresent(refusal -> {
            audit.revoked(entry.caller(), refusal);
            remove(call);
            if (refusal.kind() != Refusal.Kind.DENIED
                    && access.withdrawal(entry.caller()).isEmpty()) {
                call.expire(RefusalStatus.of(refusal));
            } else {
                call.revoke(RefusalStatus.of(refusal));
            }
        });
    }

    /** Whether a credential of an open call can expire. */
    boolean canExpire(Access access) {
        return entries.values().stream().anyMatch(entry -> access.canExpire(entry.caller()));
    }
}
