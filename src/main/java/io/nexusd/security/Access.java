package io.nexusd.security;

import io.nexusd.model.Sender;
import io.nexusd.model.Settings.AdminAuth;
import io.nexusd.model.Settings.TokensInClear;
import io.nexusd.model.SharedFilter;
import io.nexusd.model.Topic;
import io.nexusd.model.Tracked;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The authentication and the rights of callers, according to one state of the tokens, keys and access rules. A changed file results in
 * another instance, which is then applied to open calls too. Immutable.
 */
public final class Access {
    /** Everybody may do everything, except that administration is reserved to callers on the same host. */
    public static final Access OPEN = new Access(
            new Authentication(
                    new Credentials(false, Optional.empty(), Optional.empty(), TokensInClear.LOOPBACK, Set.of()),
                    false),
            Optional.empty(),
            AdminAuth.VIEWS,
            false,
            Optional.empty());

    static final String NO_CREDENTIAL = "no credential; send 'authorization: Bearer TOKEN', or a client certificate";

    private static final Optional<Refusal> ON_THIS_HOST_ONLY = Optional.of(new Refusal(
            Refusal.Kind.DENIED,
            "administration is served on the loopback interface only; call from the host of the daemon, or set"
                    + " admin.remote: true there",
            Action.ADMIN.text(),
            "",
            "admin.remote"));

    private final Authentication authentication;
    private final Optional<AccessRules> rules;
    private final AdminAuth adminAuth;
    private final Optional<SidecarAccess> sidecar;
    private final boolean isRemoteAdministrationAllowed;

    private Access(
            Authentication authentication,
            Optional<AccessRules> rules,
            AdminAuth adminAuth,
            boolean isRemoteAdministrationAllowed,
            Optional<SidecarAccess> sidecar) {
        this.sidecar = sidecar;
        this.authentication = authentication;
        this.rules = rules;
        this.adminAuth = adminAuth;
        this.isRemoteAdministrationAllowed = isRemoteAdministrationAllowed;
    }

    /**
     * The credentials that a node accepts.
     *
     * @param isRequired whether a call without a credential is refused
     * @param tokensInClear where tokens are accepted without TLS
     * @param deniedCertificates fingerprints of client certificates that are refused
     * @param passwords the users of MQTT clients
     */
    public record Credentials(
            boolean isRequired,
            Optional<TokenFile> tokens,
            Optional<JwtIssuers> jwt,
            TokensInClear tokensInClear,
            Set<String> deniedCertificates,
            Optional<PasswordFile> passwords) {
        public Credentials {
            deniedCertificates = Set.copyOf(deniedCertificates);
        }

        /** Credentials without passwords. */
        public Credentials(
                boolean isRequired,
                Optional<TokenFile> tokens,
                Optional<JwtIssuers> jwt,
                TokensInClear tokensInClear,
                Set<String> deniedCertificates) {
            this(isRequired, tokens, jwt, tokensInClear, deniedCertificates, Optional.empty());
        }
    }

    /** The result of an authentication: a caller, or else the refusal of an invalid credential. */
    public record Authenticated(Optional<Caller> caller, Refusal refusal) {
        static Authenticated as(Caller caller) {
            return new Authenticated(Optional.of(caller), null);
        }

        static Authenticated refused(Refusal refusal) {
            return new Authenticated(Optional.empty(), refusal);
        }
    }

    /**
     * Combines settings with the content of files.
     *
     * @param rules empty if everything is allowed
     * @param isRemoteAdministrationAllowed whether callers on other hosts may inspect and change the node
     */
    public static Access of(
            Credentials credentials,
            Optional<AccessRules> rules,
            AdminAuth adminAuth,
            boolean isRemoteAdministrationAllowed) {
        return new Access(
                new Authentication(credentials, rules.isPresent()),
                rules,
                adminAuth,
                isRemoteAdministrationAllowed,
                Optional.empty());
    }

    Access onSidecar(SidecarAccess added) {
        return new Access(authentication, rules, adminAuth, isRemoteAdministrationAllowed, Optional.of(added));
    }

    /** Whether this is a sidecar that refuses all callers until it has heard from a server. */
    public boolean awaitsRules() {
        return sidecar.filter(SidecarAccess::awaitsRules).isPresent();
    }

    /** The principal of this node; empty unless it has a sidecar certificate. */
    public Optional<Caller> ownPrincipal() {
        return sidecar.flatMap(SidecarAccess::principal);
    }

    /**
     * What identifies a caller as the publisher of tracked jobs. The mesh trusts a restricted sidecar only with its own principal, so any other
     * caller there is a part of that principal.
     */
    public String asPublisher(Caller caller) {
        String digest = Tracked.digest(caller.principal());
        return ownPrincipal()
                .filter(own -> !own.principal().equals(caller.principal()))
                .map(own -> Tracked.digest(own.principal()) + digest)
                .orElse(digest);
    }

    /** The rules for restricted members. The own rules of a sidecar concern only its callers. */
    Optional<AccessRules> meshRules() {
        return sidecar.isPresent() ? sidecar.get().rules() : rules;
    }

    /** Whether restricted members have the same rights under another instance. */
    public boolean treatsSidecarsLike(Access other) {
        return awaitsRules() == other.awaitsRules() && meshRules().equals(other.meshRules());
    }

    /** The credentials that are accepted. */
    public Credentials credentials() {
        return authentication.accepted();
    }

    /** Returns the same settings with other credentials and rules; this instance if they are equal. */
    public Access with(Credentials credentials, Optional<AccessRules> otherRules) {
        return credentials.equals(credentials()) && otherRules.equals(rules)
                ? this
                : new Access(
                        new Authentication(credentials, otherRules.isPresent()),
                        otherRules,
                        adminAuth,
                        isRemoteAdministrationAllowed,
                        sidecar);
    }

    /** Returns the same settings with other issuers of JSON Web Tokens. */
    public Access with(JwtIssuers jwt) {
        Credentials old = credentials();
        return with(
                new Credentials(
                        old.isRequired(),
                        old.tokens(),
                        Optional.of(jwt),
                        old.tokensInClear(),
                        old.deniedCertificates(),
                        old.passwords()),
                rules);
    }

    /** Whether keys of JSON Web Tokens come from a provider. */
    public boolean hasKeyProvider() {
        return credentials().jwt().filter(JwtIssuers::hasProvider).isPresent();
    }

    /** Returns the issuer that may have published the key for a header {@code authorization} since the last fetch; empty for none. */
    public Optional<String> issuerToAsk(String authorization) {
        return authentication.issuerToAsk(authorization);
    }

    /** Whether a secret is meant as a token, valid or not. */
    public boolean isToken(String secret) {
        return credentials().tokens().flatMap(file -> file.find(secret.strip())).isPresent()
                || JwtVerifier.statedIssuer(secret.strip()).isPresent();
    }

    /**
     * Returns the reason not to carry out what a caller has ordered earlier, such as its will; empty if there is none. Neither an expiry nor an
     * outage of the identity provider is one.
     */
    public Optional<Refusal> withdrawal(Caller caller) {
        return authentication.isKnown(caller) || authentication.awaitsKeysOf(caller)
                ? Optional.empty()
                : expiry(caller);
    }

    /** Returns the same settings with the stricter of each of two values for administration; this instance if it has them. */
    public Access limitedTo(AdminAuth otherAuth, boolean isRemoteAllowed) {
        AdminAuth auth = otherAuth == AdminAuth.VIEWS ? adminAuth : otherAuth;
        boolean isRemote = isRemoteAdministrationAllowed && isRemoteAllowed;
        return auth == adminAuth && isRemote == isRemoteAdministrationAllowed
                ? this
                : new Access(authentication, rules, auth, isRemote, sidecar);
    }

    /** The number of access rules. */
    public int rules() {
        return rules.map(AccessRules::size).orElse(0);
    }

    /** The access rules; empty if everything is allowed. */
    public Optional<AccessRules> accessRules() {
        return rules;
    }

    /** Whether there are access rules, so that what no rule allows is denied. */
    public boolean hasRules() {
        return rules.isPresent();
    }

    /**
     * Establishes the caller of a call.
     *
     * @param connection the caller as the connection identifies it
     * @param encrypted whether the connection uses TLS
     * @param authorization the header of that name, null for none
     */
    public Authenticated authenticate(Caller connection, boolean encrypted, String authorization) {
        if (connection.local() && ownPrincipal().isPresent()) {
            return Authenticated.as(ownPrincipal().get().at(connection));
        }
        return authentication.authenticate(connection, encrypted, authorization, System.currentTimeMillis());
    }

    /** Returns the reason why the caller of an open call is no longer accepted; empty if it is. */
    public Optional<Refusal> expiry(Caller caller) {
        if (authentication.awaitsKeysOf(caller)) {
            return Optional.of(Authentication.KEYS_MISSING);
        }
        return authentication
                .problemWith(caller, System.currentTimeMillis())
                .map(text -> Authentication.refusal(caller, text));
    }

    /** Whether a secret may be sent over a connection without TLS. */
    public boolean isAllowedInClear(Caller connection) {
        return authentication.isAllowedInClear(connection);
    }

    /** Whether the credential of an earlier caller was withdrawn, not merely has expired, and its principal has no other one in a file. */
    public boolean isWithdrawn(Caller caller) {
        // Providers retire each key once its tokens have expired.
        boolean hasOutlivedKey = caller.proof() == Caller.Proof.JWT
                && caller.expiresAtMs() <= System.currentTimeMillis()
                && credentials()
                        .jwt()
                        .flatMap(issuers -> issuers.ownerOf(caller.principal()))
                        .isPresent();
        return withdrawal(caller).isPresent()
                && !hasOutlivedKey
                && credentials()
                        .tokens()
                        .filter(file -> file.has(caller.principal()))
                        .isEmpty()
                && credentials()
                        .passwords()
                        .filter(file -> file.has(caller.principal()))
                        .isEmpty();
    }

    /** Whether the credential of an open call has an end. */
    public boolean canExpire(Caller caller) {
        return authentication.expiresAtMs(caller) != Caller.NEVER;
    }

    /** Returns the reason why a caller who was admitted to a method earlier is refused now; empty if it is not. */
    public Optional<Refusal> revocation(Caller caller, Requirement requirement) {
        return expiry(caller).or(() -> refusal(caller, requirement));
    }

    /** Returns the refusal of a method with this requirement; empty if the caller may use it. */
    public Optional<Refusal> refusal(Caller caller, Requirement requirement) {
        if (requirement == Requirement.NONE
                || requirement == Requirement.PEER
                || requirement == Requirement.METRICS && adminAuth == AdminAuth.VIEWS) {
            return Optional.empty();
        }
        Optional<Refusal> ofSidecar = sidecar.flatMap(added -> added.refusal(requirement));
        if (ofSidecar.isPresent()) {
            return ofSidecar;
        }
        if (lacksCredential(caller)) {
            return Optional.of(Refusal.unauthenticated(NO_CREDENTIAL));
        }
        return switch (requirement) {
            case METRICS, VIEW -> administration(caller);
            case INSPECT, WATCH, ADMINISTER ->
                caller.local() || isRemoteAdministrationAllowed ? administration(caller) : ON_THIS_HOST_ONLY;
            default -> Optional.empty();
        };
    }

    /** The roles that the static tokens of a principal grant. */
    public Set<String> rolesByToken(String principal) {
        return authentication
                .accepted()
                .tokens()
                .map(file -> file.roles(principal))
                .orElse(Set.of());
    }

    /** Whether everybody may do everything, so that tokens are ignored. */
    public boolean isOpenToAll() {
        return authentication.isOpenToAll();
    }

    /** Whether a call without a credential is refused. */
    public boolean isCredentialRequired() {
        return authentication.accepted().isRequired();
    }

    /** Whether the caller is anonymous where a credential is required. */
    public boolean lacksCredential(Caller caller) {
        return isCredentialRequired() && caller.isAnonymous();
    }

    private Optional<Refusal> administration(Caller caller) {
        return decide(caller, Action.ADMIN, "", "administer this node", rights -> rights.administer());
    }

    /** Returns a limit of a caller; empty if it has none. */
    public Optional<Quota.Limit> limit(Caller caller, Quota quota) {
        return rules.flatMap(file -> file.limitOf(caller, quota));
    }

    /** Returns a caller as the sender of messages, with its limits. */
    public Sender sender(Caller caller) {
        return caller.isAnonymous() && rules.isEmpty()
                ? Sender.UNKNOWN
                : new Sender(
                        caller.principal(),
                        allowance(caller, Quota.RETAINED_BYTES),
                        allowance(caller, Quota.JOB_BYTES));
    }

    private Sender.Allowance allowance(Caller caller, Quota quota) {
        return limit(caller, quota)
                .map(limit -> new Sender.Allowance(limit.value(), limit.rule()))
                .orElse(Sender.Allowance.UNLIMITED);
    }

    /** Returns the rights of a caller, which can be kept as long as this instance is in force; empty if nothing is denied. */
    public Optional<AccessRules.Rights> rights(Caller caller) {
        return rules.map(file -> file.of(caller));
    }

    /**
     * Returns the refusal of a message on a valid topic; empty if it is allowed.
     *
     * @param rights those of the caller
     */
    public static Optional<Refusal> publishing(Caller caller, AccessRules.Rights rights, String topic, boolean retain) {
        Decision publish = rights.publish(topic);
        if (!publish.allowed()) {
            return Optional.of(Refusal.denied(caller, Action.PUBLISH, topic, "publish on '" + topic + "'", publish));
        }
        Decision retained = retain ? rights.retain(topic) : publish;
        return retained.allowed()
                ? Optional.empty()
                : Optional.of(Refusal.denied(
                        caller,
                        Action.RETAIN,
                        topic,
                        "set or clear the retained message of '" + topic + "'",
                        retained));
    }

    /** Returns the refusal of a message whose header {@code reply-to}, in any case, names a topic; empty if it is allowed. */
    public static Optional<Refusal> requesting(Caller caller, AccessRules.Rights rights, Map<String, String> headers) {
        for (Map.Entry<String, String> header : headers.entrySet()) {
            String topic = header.getValue();
            if (header.getKey().equalsIgnoreCase("reply-to")
                    && Topic.problemWithTopic(topic).isEmpty()) {
                Decision decision = rights.requestReply(topic);
                if (!decision.allowed()) {
                    return Optional.of(Refusal.denied(
                            caller,
                            Action.PUBLISH,
                            topic,
                            "ask for a reply on '" + topic
                                    + "' (reply-to), only on a topic on which it may publish, or on one below 'replies' to which it may subscribe",
                            decision));
                }
            }
        }
        return Optional.empty();
    }

    /** Returns the refusal of a subscription with valid filters; empty if it is allowed. */
    public Optional<Refusal> subscription(Caller caller, List<String> filters, String group) {
        Optional<AccessRules.Rights> rights = rights(caller);
        if (rights.isEmpty()) {
            return Optional.empty();
        }
        for (String filter : filters) {
            Decision decision = rights.get().subscribe(filter, group);
            if (!decision.allowed()) {
                String what =
                        "subscribe to '" + filter + "'" + (group.isEmpty() ? "" : " in the group '" + group + "'");
                return Optional.of(Refusal.denied(caller, Action.SUBSCRIBE, filter, what, decision));
            }
        }
        return Optional.empty();
    }

    /**
     * As {@link #subscription}, for a subscriber from which denied messages are withheld: a filter needs only some allowed topics. That does
     * not hold for a group, whose messages would be lost, nor on a restricted sidecar, whose servers refuse a wider interest.
     */
    public Optional<Refusal> partialSubscription(Caller caller, List<String> filters, String group) {
        Optional<AccessRules.Rights> rights = rights(caller);
        if (rights.isEmpty()
                || !group.isEmpty()
                || sidecar.flatMap(SidecarAccess::principal).isPresent()) {
            return subscription(caller, filters, group);
        }
        return subscription(
                caller,
                filters.stream()
                        .filter(filter -> !rights.get().mayReadPartOf(filter))
                        .toList(),
                "");
    }

    /** Returns the refusal of watching messages; empty if it is allowed. Without filters, all messages are watched. */
    public Optional<Refusal> watching(Caller caller, List<String> filters) {
        for (String filter : filters.isEmpty() ? List.of("#") : filters) {
            Optional<Refusal> refusal =
                    decide(caller, Action.WATCH, filter, "watch '" + filter + "'", rights -> rights.watch(filter));
            if (refusal.isPresent()) {
                return refusal;
            }
        }
        return Optional.empty();
    }

    /** Returns the refusal of reading about a topic or filter; empty if the caller may subscribe to it or watch it. */
    public Optional<Refusal> reading(Caller caller, String filter) {
        return rights(caller)
                .filter(rights -> !isVisible(rights, filter))
                .map(rights -> Refusal.denied(
                        caller, Action.SUBSCRIBE, filter, "read about '" + filter + "'", Decision.NOT_ALLOWED));
    }

    /** Whether rights include a subscription to a filter, which may be that of a group, or watching it. */
    public static boolean isVisible(AccessRules.Rights rights, String filter) {
        Optional<SharedFilter> shared = SharedFilter.of(filter);
        String topics = shared.map(SharedFilter::filter).orElse(filter);
        String group = shared.map(SharedFilter::group).orElse("");
        return rights.subscribe(topics, group).allowed() || rights.watch(topics).allowed();
    }

    private interface Question {
        Decision ask(AccessRules.Rights rights);
    }

    private Optional<Refusal> decide(Caller caller, Action action, String subject, String what, Question question) {
        Optional<AccessRules.Rights> rights = rights(caller);
        if (rights.isEmpty()) {
            return Optional.empty();
        }
        Decision decision = question.ask(rights.get());
        return decision.allowed()
                ? Optional.empty()
                : Optional.of(Refusal.denied(caller, action, subject, what, decision));
    }
}
