package io.nexusd.core.session;

import io.nexusd.security.Caller;
import io.nexusd.security.Quota;
import io.nexusd.security.Refusal;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Holds the sessions of each principal to the limits of the access rules. Others are not tracked. Lives on the event loop of the sessions. */
final class SessionQuotas {
    private final Sessions.Rules rules;
    private final Map<String, Set<Session>> byPrincipal = new HashMap<>();

    SessionQuotas(Sessions.Rules rules) {
        this.rules = rules;
    }

    /**
     * Checks that a caller may have one more session.
     *
     * @param end ends a session of the caller that lingers without messages, to make room
     * @throws SessionException if it may not
     */
    void admit(Caller caller, Consumer<Session> end) {
        Set<Session> own = byPrincipal.getOrDefault(caller.principal(), Set.of());
        Optional<Quota.Limit> limit =
                own.isEmpty() ? Optional.empty() : rules.access().get().limit(caller, Quota.SUBSCRIPTIONS);
        if (limit.isEmpty() || own.size() < limit.get().value()) {
            return;
        }
        own.stream()
                .filter(other -> other.state() instanceof SessionState.Lingering && !other.keepsMessages())
                .findFirst()
                .ifPresent(end);
        if (own.size() >= limit.get().value()) {
            Refusal refusal = limit.get().refusal(caller);
            rules.audit().refused(caller, refusal);
            throw new SessionException(SessionException.Reason.LIMIT, refusal.text());
        }
    }

    /** Notes a session that has begun or changed. */
    void put(Session session) {
        Caller caller = session.caller();
        if (rules.access().get().limit(caller, Quota.SUBSCRIPTIONS).isPresent()) {
            byPrincipal
                    .computeIfAbsent(caller.principal(), principal -> new LinkedHashSet<>())
                    .add(session);
        }
    }

    void remove(Session session) {
        String principal = session.caller().principal();
        Set<Session> own = byPrincipal.get(principal);
        if (own != null && own.remove(session) && own.isEmpty()) {
            byPrincipal.remove(principal);
        }
    }

    /** Follows changed access rules. */
    void reset(Collection<Session> all) {
        byPrincipal.clear();
        all.forEach(this::put);
    }
}
