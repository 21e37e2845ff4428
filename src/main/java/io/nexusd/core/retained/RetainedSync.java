package io.nexusd.core.retained;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Retention;
import io.nexusd.bus.Retention.Digest;
import io.nexusd.bus.Retention.FetchDigest;
import io.nexusd.bus.Retention.FetchMessages;
import io.nexusd.bus.Retention.Messages;
import io.nexusd.bus.Retention.PeerRetained;
import io.nexusd.bus.Retention.Version;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.FetchAttempts;
import io.nexusd.model.MonotonicClock;
import io.nexusd.model.NodeId;
import io.nexusd.telemetry.FetchLog;
import io.nexusd.telemetry.Meters.Fetched;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The anti-entropy of retained messages. When the hash of a peer differs, it fetches the versions in the buckets that differ, and then the
 * messages that are newer than those of this node. Both are fetched in pages. Each received page is kept, so that after a broken link only
 * the rest is fetched. One peer at a time, because peers mostly have the same messages. Lives on the event loop of the router.
 */
final class RetainedSync {
    private static final Logger LOG = LoggerFactory.getLogger(RetainedSync.class);

    /** Interval of synchronizations while the hashes keep changing, because retained messages are published all the time. */
    private static final long MAX_DEFER_NS = 10_000_000_000L;

    private static final int MAX_IGNORED = 1024;

    private final Bus bus;
    private final RetainedStore store;
    private final FetchLog fetches;
    private final Consumer<Envelope> onMessage;
    private final SplittableRandom random = new SplittableRandom();
    private final Map<NodeId, Comparison> comparisons = new HashMap<>();
    private final Map<NodeId, FetchAttempts> attempts = new HashMap<>();
    private final Set<String> ignored = BoundedMap.newSet(MAX_IGNORED);

    /** The peers with which a whole comparison has begun and ended since messages from them may last have been lost. */
    private final Set<NodeId> compared = new HashSet<>();

    /** Whether messages from the peer of the current transfer may have been lost since the transfer began. */
    private boolean isOutdated;

    private boolean busy;
    /** The peer of the current transfer. Null without a transfer, and after that peer was removed. */
    private NodeId current;

    /** The hashes of a peer and of this node at the last heartbeat of the peer, and those at the last fetch from it. */
    private record Comparison(long peerHash, long ownHash, long fetchedPeerHash, long fetchedOwnHash, long fetchedNs) {}

    /**
     * Creates the synchronization.
     *
     * @param onMessage takes the newer versions of peers; a message without payload clears its topic
     */
    RetainedSync(Bus bus, RetainedStore store, FetchLog fetches, Consumer<Envelope> onMessage) {
        this.bus = bus;
        this.store = store;
        this.fetches = fetches;
        this.onMessage = onMessage;
    }

    /** Called with each heartbeat of a peer whose hash differs. */
    void onPeerDiffers(PeerRetained peer, long ownHash, long nowNs) {
        Comparison last = comparisons.get(peer.id());
        if (busy || peer.hash() == ownHash || !mayBegin(peer.id(), nowNs)) {
            return;
        }
        if (last == null) {
            new Transfer(peer, ownHash, nowNs).begin();
            return;
        }
        boolean fetchedAlready = last.fetchedPeerHash == peer.hash() && last.fetchedOwnHash == ownHash;
        boolean atRest = !peer.isPartial() && last.peerHash == peer.hash() && last.ownHash == ownHash;
        if (!fetchedAlready && (atRest || nowNs - last.fetchedNs > MAX_DEFER_NS)) {
            new Transfer(peer, ownHash, nowNs).begin();
        } else {
            comparisons.put(
                    peer.id(),
                    new Comparison(peer.hash(), ownHash, last.fetchedPeerHash, last.fetchedOwnHash, last.fetchedNs));
        }
    }

    /** Begins a comparison with the next of these peers that has had none; returns whether all have ended or failed. */
    boolean compareOnce(Collection<NodeId> peers, long ownHash, long nowNs) {
        if (!busy) {
            peers.stream()
                    .filter(peer -> !comparisons.containsKey(peer) && !attempts.containsKey(peer))
                    .findFirst()
                    .ifPresent(peer -> new Transfer(new PeerRetained(peer, 0), ownHash, nowNs).begin());
        }
        return !busy;
    }

    /** Begins a comparison with one of these peers, unless one is running. */
    void compareWithAny(Collection<NodeId> peers, long ownHash, long nowNs) {
        if (!busy) {
            peers.stream()
                    .filter(peer -> mayBegin(peer, nowNs))
                    .findFirst()
                    .ifPresent(peer -> new Transfer(new PeerRetained(peer, 0), ownHash, nowNs).begin());
        }
    }

    boolean isCompared(NodeId peer) {
        return compared.contains(peer);
    }

    /** A single failure is common: a link broke. */
    boolean keepsFailing(NodeId peer) {
        return attempts.containsKey(peer) && attempts.get(peer).failures() > 1;
    }

    /** Messages from a peer may have been lost. */
    void onReset(NodeId peer) {
        compared.remove(peer);
        isOutdated |= peer.equals(current);
    }

    /** Removes the state of a peer. When it returns, it is compared at once. */
    void forget(NodeId id) {
        compared.remove(id);
        comparisons.remove(id);
        attempts.remove(id);
        if (id.equals(current)) {
            current = null;
        }
    }

    /** Excludes a message that this node rejects from later fetches. */
    void ignore(String messageId) {
        if (!messageId.isEmpty()) {
            ignored.add(messageId);
        }
    }

    /** Includes all rejected messages in later fetches again. */
    void clearIgnored() {
        ignored.clear();
        // The hashes of the peers are unchanged; without this, no comparison would follow.
        comparisons.clear();
        compared.clear();
        isOutdated = true;
    }

    private boolean mayBegin(NodeId id, long nowNs) {
        FetchAttempts made = attempts.get(id);
        return made == null || made.mayBegin(nowNs / 1_000_000);
    }

    /** The message that clears a topic, with the version of its tombstone. */
    static Envelope clearing(Version version) {
        return new Envelope(
                version.messageId(),
                version.topic(),
                Bytes.EMPTY,
                "",
                version.timestampMs(),
                version.source(),
                true,
                "",
                0,
                Map.of(),
                Envelope.NEVER);
    }

    /** One synchronization with a peer. */
    private final class Transfer {
        private final PeerRetained peer;
        /** The hash of this node at the start. What it stores later was not compared. */
        private final long ownHash;

        private final long startedNs;
        /** Topics of the current page whose messages are to be fetched. */
        private final Set<String> wanted = new LinkedHashSet<>();

        private int nextBucket;
        private int fetched;

        Transfer(PeerRetained peer, long ownHash, long startedNs) {
            this.peer = peer;
            this.ownHash = ownHash;
            this.startedNs = startedNs;
        }

        void begin() {
            busy = true;
            isOutdated = false;
            current = peer.id();
            fetchVersions();
        }

        private void fetchVersions() {
            bus.request(Retention.FETCH_DIGEST, new FetchDigest(peer.id(), store.bucketHashes(), nextBucket))
                    .onSuccess(digest -> guarded(() -> onVersions(digest)))
                    .onFailure(this::failed);
        }

        /** Ends this transfer when a response cannot be processed, so that later ones remain possible. */
        private void guarded(Runnable take) {
            try {
                take.run();
            } catch (RuntimeException e) {
                failed(e);
            }
        }

        private void onVersions(Digest digest) {
            // A response that does not advance, or leaves the range of buckets, ends the list.
            boolean hasNext = digest.nextBucket() > nextBucket && digest.nextBucket() < Retention.BUCKETS;
            nextBucket = hasNext ? digest.nextBucket() : 0;
            want(digest.versions());
            next();
        }

        private void next() {
            if (!wanted.isEmpty()) {
                fetchMessages();
            } else if (nextBucket > 0) {
                fetchVersions();
            } else {
                done();
            }
        }

        private void want(List<Version> versions) {
            for (Version version : versions) {
                if (!store.wantsOrReports(version) || ignored.contains(version.messageId())) {
                    continue;
                }
                if (version.cleared()) {
                    onMessage.accept(clearing(version));
                } else {
                    wanted.add(version.topic());
                }
            }
        }

        private void fetchMessages() {
            List<String> asked =
                    wanted.stream().limit(Retention.MAX_TOPICS_ASKED).toList();
            bus.request(Retention.FETCH_MESSAGES, new FetchMessages(peer.id(), asked))
                    .onSuccess(messages -> guarded(() -> onMessages(messages, asked)))
                    .onFailure(this::failed);
        }

        private void onMessages(Messages messages, List<String> asked) {
            int before = fetched;
            for (Envelope envelope : messages.envelopes()) {
                if (wanted.remove(envelope.topic())) {
                    onMessage.accept(envelope);
                    fetched++;
                }
            }
            if (fetched == before) {
                // The peer no longer has any of these messages.
                asked.forEach(wanted::remove);
            }
            next();
        }

        private void done() {
            busy = false;
            if (peer.id().equals(current) && !isOutdated) {
                compared.add(peer.id());
                comparisons.put(peer.id(), new Comparison(peer.hash(), ownHash, peer.hash(), ownHash, startedNs));
            }
            if (fetched > 0) {
                LOG.info("retained messages fetched peer={} messages={}", peer.id(), fetched);
            }
            FetchAttempts made = attempts.remove(peer.id());
            fetches.succeeded(Fetched.RETAINED, peer.id(), made == null ? new FetchAttempts(random) : made);
        }

        private void failed(Throwable e) {
            busy = false;
            FetchAttempts made = peer.id().equals(current)
                    ? attempts.computeIfAbsent(peer.id(), id -> new FetchAttempts(random))
                    : new FetchAttempts(random);
            int missing = nextBucket > 0 || wanted.isEmpty() ? -1 : wanted.size();
            fetches.failed(Fetched.RETAINED, peer.id(), made, fetched, missing, e, MonotonicClock.nowMs());
        }
    }
}
