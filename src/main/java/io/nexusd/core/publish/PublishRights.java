package io.nexusd.core.publish;

import io.nexusd.model.BoundedMap;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.Sender;
import io.nexusd.security.Access;
import io.nexusd.security.AccessRules.Rights;
import io.nexusd.security.Audit;
import io.nexusd.security.Caller;
import io.nexusd.security.Quota;
import io.nexusd.security.Refusal;
import io.nexusd.security.Usage;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The rights of the publishers of one event loop. It remembers the last topic that each may publish on, because most publish on the same one
 * again. Not thread-safe.
 */
final class PublishRights {
    private static final int MAX_CALLERS = 1000;

    /** The rights of one caller, and the last allowed topic. */
    private static final class Known {
        private final Caller caller;
        private final Rights rights;
        private final Sender sender;
        /** Both null without a limit of the publish rate. */
        private final Quota.Limit rate;

        private final Refusal tooFast;
        private String topic;
        private boolean retain;

        Known(Caller caller, Access access) {
            this.caller = caller;
            rights = access.rights(caller).orElseThrow();
            sender = access.sender(caller);
            rate = access.limit(caller, Quota.PUBLISH_RATE).orElse(null);
            tooFast = rate == null ? null : rate.refusal(caller);
        }
    }

    private final Supplier<Access> access;
    private final Audit audit;
    private final Map<Caller, Known> knownByCaller = BoundedMap.leastRecentlyUsed(MAX_CALLERS);
    /** The state of the rules to which the map belongs. */
    private Access current;

    private Known last;

    PublishRights(Supplier<Access> access, Audit audit) {
        this.access = access;
        this.audit = audit;
    }

    /** Whether there are access rules; otherwise every message is allowed. */
    boolean areLimited() {
        return access.get().hasRules();
    }

    /** Returns the reason to refuse a message on a valid topic; empty if it is allowed. There have to be access rules. */
    Optional<PublishRefusal> problemWith(Caller caller, String topic, boolean retain, Map<String, String> headers) {
        select(caller);
        boolean isKnown = topic.equals(last.topic) && (last.retain || !retain);
        if (isKnown && headers.isEmpty()) {
            return Optional.empty();
        }
        Optional<Refusal> refusal = isKnown ? Optional.empty() : Access.publishing(caller, last.rights, topic, retain);
        if (refusal.isEmpty()) {
            refusal = Access.requesting(caller, last.rights, headers);
        }
        if (refusal.isEmpty()) {
            last.topic = topic;
            last.retain = retain;
            return Optional.empty();
        }
        audit.refused(caller, refusal.get());
        return refusal.map(denied -> new PublishRefusal(PublishRefusal.Reason.DENIED, denied.text()));
    }

    /**
     * Counts a message against the rate of its publisher. There have to be access rules.
     *
     * @return as {@link Usage#publish}
     */
    long count(Caller caller, long maxWaitNs) {
        select(caller);
        if (last.rate == null) {
            return 0;
        }
        long waitNs = audit.usage().publish(caller.principal(), last.rate.value(), 1, maxWaitNs, System.nanoTime());
        if (waitNs != 0) {
            audit.refused(caller, last.tooFast);
        }
        return waitNs;
    }

    /** The text for a caller whose message {@link #count} has refused. */
    String tooFast(Caller caller) {
        select(caller);
        return last.tooFast.text();
    }

    /** Returns a message with its sender, if that matters. */
    Envelope attributed(Caller caller, Envelope message) {
        boolean matters = message.retain()
                || message.headers().containsKey(JobHeaders.DEDUP_ID)
                || message.headers().containsKey(JobHeaders.ORDER_KEY);
        if (!areLimited()) {
            return matters ? message.sentBy(access.get().sender(caller)) : message;
        }
        select(caller);
        return matters || last.sender.jobs().isLimited() ? message.sentBy(last.sender) : message;
    }

    /** See {@link Access#asPublisher}. */
    String asPublisher(Caller caller) {
        return access.get().asPublisher(caller);
    }

    private void select(Caller caller) {
        Access now = access.get();
        if (now != current) {
            current = now;
            last = null;
            knownByCaller.clear();
        }
        if (last == null || last.caller != caller) {
            last = knownByCaller.computeIfAbsent(caller, key -> new Known(key, now));
        }
    }
}
