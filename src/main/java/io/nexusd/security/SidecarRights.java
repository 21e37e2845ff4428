package io.nexusd.security;

import io.nexusd.model.Envelope;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.Topic;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * The rights of one restricted sidecar under one state of the rules, as another node enforces them. The methods {@code may…} only answer;
 * {@code admits…} also audit a refusal. Not thread-safe.
 */
public final class SidecarRights {
    private static final int CACHED_TOPICS = 64;

    private final Caller caller;
    private final Access access;
    private final Optional<AccessRules.Rights> rights;
    private final BiConsumer<Caller, Refusal> audit;

    /** Topics on which it may publish, by their hash. */
    private final String[] publishable = new String[CACHED_TOPICS];

    /** Creates the rights of a principal whose sidecar is at an address. */
    public SidecarRights(String principal, String address, Access access, BiConsumer<Caller, Refusal> audit) {
        caller = callerOf(principal).at(Caller.anonymous(address, false));
        this.access = access;
        this.audit = audit;
        rights = access.meshRules().map(rules -> rules.of(caller));
    }

    /** It names no single certificate, so that a renewal ends no call. */
    static Caller callerOf(String principal) {
        return new Caller(principal, Caller.Proof.CERTIFICATE, "", true);
    }

    /** The places of the rules that seem to allow a sidecar topics of its own name, and do not. */
    public static List<String> rulesWithoutEffect(String principal, Access access) {
        return access.meshRules()
                .map(rules -> rules.allowingInVain(callerOf(principal)))
                .orElse(List.of());
    }

    public String principal() {
        return caller.principal();
    }

    /** Whether this node has the same principal. */
    public boolean isSibling() {
        return access.ownPrincipal()
                .filter(own -> own.principal().equals(principal()))
                .isPresent();
    }

    public Optional<Quota.Limit> limit(Quota quota) {
        return access.meshRules().flatMap(rules -> rules.limitOf(caller, quota));
    }

    /** Whether it may get the messages of a topic, a filter or a shared filter. */
    public boolean mayRead(String interest) {
        return reading(interest).allowed();
    }

    public boolean admitsReading(String interest) {
        Decision decision = reading(interest);
        return decision.allowed()
                || refuse(Refusal.denied(caller, Action.SUBSCRIBE, interest, "read '" + interest + "'", decision));
    }

    private Decision reading(String interest) {
        Optional<SharedFilter> shared = SharedFilter.of(interest);
        String filter = shared.map(SharedFilter::filter).orElse(interest);
        if (access.awaitsRules() || Topic.problemWithFilter(filter).isPresent()) {
            return Decision.NOT_ALLOWED;
        }
        return rights.map(its ->
                        its.subscribe(filter, shared.map(SharedFilter::group).orElse("")))
                .orElse(new Decision(true, Decision.NO_RULE));
    }

    /** Whether it may publish on every topic of a valid filter. */
    public boolean mayPublish(String filter) {
        return !access.awaitsRules()
                && (rights.isEmpty() || rights.get().publish(filter).allowed());
    }

    /** Whether it may set and clear the retained message of a valid topic. */
    public boolean mayRetain(String topic) {
        return !access.awaitsRules()
                && (rights.isEmpty() || rights.get().retain(topic).allowed());
    }

    /** Whether it may learn of a retained version. One that only writes the topic would otherwise bring a cleared message back. */
    public boolean mayKnowRetained(String topic, boolean isCleared) {
        return mayRead(topic) || (isCleared && mayRetain(topic));
    }

    /** Whether it may publish on any topic of a valid filter or shared filter. In doubt, it may. */
    public boolean mayPublishWithin(String interest) {
        String filter = SharedFilter.filterOf(interest);
        return rights.isEmpty()
                || filter.startsWith("$")
                || rights.get().topics(Action.PUBLISH).stream()
                        .anyMatch(pattern -> FilterRelations.overlap(pattern, filter));
    }

    /** Whether it may have published a message with a valid topic. */
    public boolean admitsPublishing(Envelope message) {
        return denialOfPublishing(message).isEmpty();
    }

    /** Returns the reason why it may not have published a message with a valid topic, and audits that; empty if it may. */
    public Optional<String> denialOfPublishing(Envelope message) {
        String topic = message.topic();
        int slot = topic.hashCode() & (CACHED_TOPICS - 1);
        if (message.retain() || !topic.equals(publishable[slot])) {
            Optional<Refusal> refusal = access.awaitsRules()
                    ? Optional.of(SidecarAccess.NO_RULES)
                    : rights.flatMap(its -> Access.publishing(caller, its, topic, message.retain()));
            if (refusal.isPresent()) {
                return refusal.map(this::audited);
            }
            publishable[slot] = topic;
        }
        return message.headers().isEmpty() || rights.isEmpty()
                ? Optional.empty()
                : Access.requesting(caller, rights.get(), message.headers()).map(this::audited);
    }

    private String audited(Refusal refusal) {
        refuse(refusal);
        return refusal.text();
    }

    /** Audits something that no access rule can allow a sidecar, and returns false. */
    public boolean refuse(String what) {
        return refuse(Refusal.denied(caller, Action.ADMIN, what, "use " + what, new Decision(false, "sidecar")));
    }

    private boolean refuse(Refusal refusal) {
        audit.accept(caller, access.awaitsRules() ? SidecarAccess.NO_RULES : refusal);
        return false;
    }
}
