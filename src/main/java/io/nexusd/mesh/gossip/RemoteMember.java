package io.nexusd.mesh.gossip;

import io.nexusd.bus.Links.KnownMember;
import io.nexusd.bus.Membership.PeerView;
import io.nexusd.bus.Membership.State;
import io.nexusd.codec.MemberCodec;
import io.nexusd.model.Endpoint;
import io.nexusd.model.FetchAttempts;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.proto.mesh.GossipFrame.Alive;
import io.nexusd.proto.mesh.GossipFrame.Rumour;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** One member: its identity, addresses, link, interest, and when it was last heard. Owned by {@link Members}. Not thread-safe. */
final class RemoteMember {
    /** A later instance of the same node, which replaces this one unless this one is heard after that time. */
    record Challenge(NodeId challenger, long atMonoMs) {}

    /** An instance with the same name and address, which connected while this one was linked. */
    private record Namesake(NodeId id, long atMonoMs) {}

    private final MemberInterest interest = new MemberInterest();
    private final FetchAttempts interestFetches;
    private final FetchAttempts membersFetches;
    private long membersFetchedMonoMs = Long.MIN_VALUE / 2;

    private NodeIdentity identity;
    /** Where it answered the last dial; null before the first link. */
    private Endpoint reachedAt;
    /** The source of its last connection; empty when it has made none. */
    private String connectedFrom = "";

    private final long key;
    /** As far as this node knows; 0 before a rumour has told it. */
    private long incarnation;

    private long configHash;
    /** Further endpoints at which other members have seen it. */
    private List<Endpoint> vouchedEndpoints = List.of();
    /** As counted in the sum of its bucket. */
    private long fingerprint;

    /** Whether a lasting link is expected, so that its silence counts. */
    private boolean watched;
    /** From when its silence counts; later than it was heard after a pause of this node, and for a new neighbour. */
    private long silentSinceMonoMs;
    /** When this node itself last heard it. */
    private long heardMonoMs = Long.MIN_VALUE / 2;

    private long heardWallMs;
    private boolean suspected;
    /** Its interval of heartbeats; 0 where it does not state one. */
    private int beaconIntervalMs;

    private boolean linked;
    private boolean encrypted;
    private boolean linkLost;
    /** Null while no later instance is known. */
    private Challenge challenge;
    /** Null while there is none. */
    private Namesake namesake;

    private OptionalLong roundTripUs = OptionalLong.empty();
    private OptionalLong clockAheadMs = OptionalLong.empty();

    RemoteMember(NodeIdentity identity, RandomGenerator random) {
        this.key = Fingerprint.key(identity.id());
        setIdentity(identity);
        this.interestFetches = new FetchAttempts(random);
        this.membersFetches = new FetchAttempts(random);
    }

    NodeId id() {
        return identity.id();
    }

    NodeIdentity identity() {
        return identity;
    }

    void setIdentity(NodeIdentity changed) {
        identity = changed;
    }

    boolean startedAfter(RemoteMember other) {
        return identity.startedAtMs() > other.identity.startedAtMs();
    }

    long key() {
        return key;
    }

    long incarnation() {
        return incarnation;
    }

    void setIncarnation(long changed) {
        incarnation = changed;
    }

    /** Takes a later incarnation from a rumour. Returns whether the hash of its configuration is new. */
    boolean vouched(Alive alive) {
        boolean isNewConfig = alive.getConfigHash() != 0 && alive.getConfigHash() != configHash;
        incarnation = alive.getIncarnation();
        configHash = alive.getConfigHash();
        vouchedEndpoints = MemberCodec.observed(alive.getObservedList());
        return isNewConfig;
    }

    /** The rumours that make the member and its interest known to another node. */
    List<Rumour> introduction() {
        List<Endpoint> observed = vouchedEndpoints;
        if (reachedAt != null || !connectedFrom.isEmpty()) {
            KnownMember seen = description();
            observed = Stream.concat(Stream.of(seen.mesh()), seen.observed().stream())
                    .filter(endpoint -> !endpoint.equals(identity.mesh()))
                    .toList();
        }
        Rumour alive = Rumours.alive(identity, incarnation, configHash, observed);
        return interest.isKnown() ? List.of(alive, Rumours.interestOffer(id(), interest.revision())) : List.of(alive);
    }

    /** The revision of its stored interest, or {@link Fingerprint#NO_REVISION}. */
    long interestRevision() {
        return interest.isKnown() ? interest.revision() : Fingerprint.NO_REVISION;
    }

    long fingerprint() {
        return fingerprint;
    }

    long renewFingerprint() {
        fingerprint = Fingerprint.of(key, incarnation, interestRevision());
        return fingerprint;
    }

    MemberInterest interest() {
        return interest;
    }

    FetchAttempts interestFetches() {
        return interestFetches;
    }

    FetchAttempts membersFetches() {
        return membersFetches;
    }

    /** Starts a fetch of its list of members, unless one was started within the spacing. Returns whether it started. */
    boolean startMembersFetch(long spacingMs, long nowMonoMs) {
        if (nowMonoMs - membersFetchedMonoMs < spacingMs || !membersFetches.mayBegin(nowMonoMs)) {
            return false;
        }
        membersFetchedMonoMs = nowMonoMs;
        return true;
    }

    void linkUp(Endpoint dialed, boolean usesTls) {
        reachedAt = dialed;
        encrypted = usesTls;
        linked = true;
        linkLost = false;
        interest.fetchEnded();
    }

    /** The link has ended; it is lost unless it was closed because it was idle. */
    void linkDown(boolean isLost) {
        linked = false;
        linkLost = isLost;
        interest.fetchEnded();
    }

    /** Whether an outbound link to the member is up. */
    boolean isLinked() {
        return linked;
    }

    /** Whether the last link to the member broke and none has replaced it. */
    boolean isLinkLost() {
        return linkLost;
    }

    /** Where the member answered the last dial; empty before the first link. */
    Optional<Endpoint> reachedAt() {
        return Optional.ofNullable(reachedAt);
    }

    /** The source address of its last connection; empty when it has made none. */
    String connectedFrom() {
        return connectedFrom;
    }

    void setConnectedFrom(String ip) {
        connectedFrom = ip;
    }

    /** Sets its interval of heartbeats; 0 where it does not state one. */
    void setBeaconIntervalMs(int intervalMs) {
        beaconIntervalMs = intervalMs;
    }

    int beaconIntervalMs() {
        return beaconIntervalMs;
    }

    long heardMonoMs() {
        return heardMonoMs;
    }

    boolean wasHeardWithin(long timeMs, long nowMonoMs) {
        return nowMonoMs - heardMonoMs <= timeMs;
    }

    /** The time for which a watched member has been silent. */
    long silentMs(long nowMonoMs) {
        return nowMonoMs - silentSinceMonoMs;
    }

    /** Begins to count its silence at the given time, unless it is watched already. */
    void watchFrom(long monoMs) {
        silentSinceMonoMs = watched ? silentSinceMonoMs : monoMs;
        watched = true;
    }

    void unwatch() {
        watched = false;
        challenge = null;
    }

    boolean isWatched() {
        return watched;
    }

    /** Another member has vouched for it. */
    void setVouchedWallMs(long nowWallMs) {
        heardWallMs = nowWallMs;
    }

    /** The member was heard, which answers a challenge and ends a suspicion. Returns whether it was suspected. */
    boolean heard(long nowMonoMs, long nowWallMs) {
        heardMonoMs = nowMonoMs;
        silentSinceMonoMs = Math.max(silentSinceMonoMs, nowMonoMs);
        heardWallMs = nowWallMs;
        if (challenge != null && nowMonoMs >= challenge.atMonoMs()) {
            challenge = null;
        }
        boolean wasSuspected = suspected;
        suspected = false;
        return wasSuspected;
    }

    void setSuspected(boolean isSuspected) {
        suspected = isSuspected;
    }

    boolean isSuspected() {
        return suspected;
    }

    /** This process was paused for that long and could not receive anything: the silence does not count. */
    void ignoreSilence(long pausedMs, long nowMonoMs) {
        silentSinceMonoMs = Math.max(silentSinceMonoMs, Math.min(nowMonoMs, silentSinceMonoMs + pausedMs));
        if (challenge != null) {
            challenge = new Challenge(challenge.challenger(), nowMonoMs);
        }
    }

    /** Records the measurements of a heartbeat; empty ones leave the last value. */
    void measured(OptionalLong newRoundTripUs, OptionalLong newClockAheadMs) {
        roundTripUs = newRoundTripUs.isPresent() ? newRoundTripUs : roundTripUs;
        clockAheadMs = newClockAheadMs.isPresent() ? newClockAheadMs : clockAheadMs;
    }

    /** The unanswered challenge of a later instance. */
    Optional<Challenge> challenge() {
        return Optional.ofNullable(challenge);
    }

    /**
     * A later instance connected while this one may be alive. The first challenge counts until it is answered.
     *
     * @param isNamesake whether the two have the same name and the same address
     */
    void challengedBy(NodeId newer, boolean isNamesake, long nowMonoMs) {
        if (isNamesake) {
            namesake = new Namesake(newer, nowMonoMs);
        }
        if (challenge == null) {
            challenge = new Challenge(newer, nowMonoMs);
        }
    }

    /** The challenger was replaced by a later instance itself. */
    void challengerReplaced(NodeId challenger, NodeId successor) {
        if (challenge != null && challenge.challenger().equals(challenger)) {
            challenge = new Challenge(successor, challenge.atMonoMs());
        }
    }

    /** Returns and forgets the namesake that connected at least that long ago. */
    Optional<NodeId> takeNamesake(long settledMs, long nowMonoMs) {
        if (namesake == null || nowMonoMs - namesake.atMonoMs() < settledMs) {
            return Optional.empty();
        }
        NodeId id = namesake.id();
        namesake = null;
        return Optional.of(id);
    }

    /**
     * Its entry in the membership table.
     *
     * @param rumouredWallMs when this node last heard rumours, which would have told of the silence of a member that is no neighbour
     */
    PeerView view(boolean isNeighbour, long rumouredWallMs) {
        return new PeerView(
                identity,
                suspected ? State.SUSPECTED : State.ALIVE,
                isNeighbour || suspected ? heardWallMs : Math.max(heardWallMs, rumouredWallMs),
                interest.hash(),
                interest.unmarkedFilters(),
                linked,
                linked ? Optional.of(encrypted) : Optional.empty(),
                Optional.ofNullable(reachedAt),
                roundTripUs,
                clockAheadMs,
                isNeighbour);
    }

    /** Whether the advertised endpoint is its own as far as known; several nodes may advertise the same one. */
    boolean answersAtAdvertisedEndpoint() {
        return reachedAt == null || !isLiteral(identity.mesh().host()) || reachedAt.equals(identity.mesh());
    }

    /** A host name was resolved before it was dialed, so it cannot be compared. */
    private static boolean isLiteral(String host) {
        return host.indexOf(':') >= 0 || host.matches("[0-9.]+");
    }

    /** The member as described to other nodes. A loopback address is replaced by the address at which the member answered. */
    KnownMember description() {
        if (reachedAt == null && connectedFrom.isEmpty()) {
            return new KnownMember(identity.id(), identity.name(), identity.mesh(), vouchedEndpoints);
        }
        boolean useReached = reachedAt != null && isLoopback(identity.mesh().host()) && !isLoopback(reachedAt.host());
        Endpoint mesh = useReached ? reachedAt : identity.mesh();
        return new KnownMember(identity.id(), identity.name(), mesh, observed(mesh));
    }

    /**
     * Further endpoints of the member: the one at which it answered this node, or, before the first link, the source address of its
     * connection with the advertised port. Loopback and link-local addresses are left out.
     */
    private List<Endpoint> observed(Endpoint advertised) {
        Endpoint source = reachedAt == null && !connectedFrom.isEmpty()
                ? new Endpoint(connectedFrom, identity.mesh().port())
                : null;
        return Stream.of(Optional.ofNullable(reachedAt), Optional.ofNullable(source))
                .flatMap(Optional::stream)
                .filter(endpoint -> !endpoint.equals(advertised))
                .filter(endpoint -> !isLoopback(endpoint.host()) && !isLinkLocal(endpoint.host()))
                .toList();
    }

    private static boolean isLinkLocal(String host) {
        return host.startsWith("169.254.") || host.toLowerCase(Locale.ROOT).startsWith("fe80:");
    }

    private static boolean isLoopback(String host) {
        return host.startsWith("127.") || host.equals("localhost") || host.equals("::1");
    }
}
