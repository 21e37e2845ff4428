package io.nexusd.bridge.route;

import io.nexusd.bridge.mapping.MeshIds;
import io.nexusd.bridge.model.BridgeSettings;
import io.nexusd.client.Message;
import io.nexusd.client.NexusdClient;
import io.nexusd.client.NexusdException;
import io.nexusd.client.RetainedChange;
import io.nexusd.client.RetainedMessage;
import io.nexusd.client.RetainedVersion;
import io.nexusd.model.Backoff;
import io.nexusd.model.BoundedMap;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the {@link MeshIds} for all routes of a bridge, creates the first one, and stores it again when the mesh has lost it. Has a client
 * and a thread of its own. Thread-safe.
 */
final class RetainedMeshIds implements MeshIdentity, MeshIds {
    private static final Logger LOG = LoggerFactory.getLogger(RetainedMeshIds.class);
    private static final String NAME = "mesh-id";
    private static final Pattern ID = Pattern.compile("[0-9a-f]{1,16}");
    private static final int MAX_IDS = 1024;
    private static final String REMEDY = "let the bridge subscribe, publish and retain on " + TOPICS
            + "+, or set bridge.cluster to a name that no other mesh has";

    private final RouteThread thread = RouteThread.start(NAME);
    /** Slow in the end, because each denied call is in the audit log of the daemon. */
    private final Backoff backoff = new Backoff(100, 60_000);

    private final NexusdClient client;
    /** Also those that the mesh has lost since: the engine still has their records. */
    private final Set<String> known = Collections.synchronizedSet(BoundedMap.newSet(MAX_IDS));

    private final CompletableFuture<Void> read = new CompletableFuture<>();
    private final CompletableFuture<Void> claimed = new CompletableFuture<>();
    private volatile boolean isFollowing;
    private volatile boolean hasReadAll;
    private volatile String own = "";
    /** Null before the first refusal. */
    private volatile String refusal;

    // Used on the thread.
    /** The id that this bridge has found first, or has made up; empty before. */
    private String chosen = "";

    private boolean isStored;
    private boolean isWanted;
    private boolean isStoring;

    /** Connects in the background. */
    RetainedMeshIds(BridgeSettings bridge) {
        client = MeshClients.connect(bridge.daemon(), bridge.bridge().name() + "/" + NAME, 1, thread);
        thread.execute(this::watch);
    }

    @Override
    public List<String> names() {
        return hasReadAll ? List.copyOf(known) : List.of();
    }

    @Override
    public Optional<String> refusal() {
        return Optional.ofNullable(refusal);
    }

    @Override
    public MeshIds ids() {
        return this;
    }

    @Override
    public String own() {
        return own;
    }

    @Override
    public boolean mayContain(String id) {
        return !isFollowing || known.contains(id);
    }

    @Override
    public boolean isRead() {
        return read.isDone();
    }

    @Override
    public CompletionStage<Void> claim() {
        return read.thenComposeAsync(
                _ -> {
                    isWanted = true;
                    storeIfMissing();
                    return claimed;
                },
                thread);
    }

    private void watch() {
        client.watchRetainedAsync(TOPICS + "+", this::onChange)
                .thenCompose(map -> map.ended())
                .exceptionallyAsync(
                        failure -> {
                            isFollowing = false;
                            if (isRefusal(failure)) {
                                continueWithout(failure.getMessage());
                            }
                            thread.schedule(backoff.nextMs(), this::watch);
                            return null;
                        },
                        thread);
    }

    private void onChange(RetainedChange change) {
        if (change.kind() == RetainedChange.Kind.CAUGHT_UP) {
            isFollowing = true;
            hasReadAll = true;
            backoff.reset();
            read.complete(null);
        } else {
            onId(change.topic().substring(TOPICS.length()), change.value().isPresent());
        }
        storeIfMissing();
    }

    private void onId(String id, boolean exists) {
        if (exists && ID.matcher(id).matches()) {
            known.add(id);
            chosen = own.isEmpty() ? id : chosen;
            own = chosen;
            claimed.complete(null);
        }
        if (id.equals(chosen)) {
            isStored = exists;
        }
    }

    private void storeIfMissing() {
        if (!isWanted || !isFollowing || isStored || isStoring) {
            return;
        }
        isStoring = true;
        String id = chosen.isEmpty() ? Long.toHexString(UUID.randomUUID().getLeastSignificantBits()) : chosen;
        chosen = id;
        // Unlike a publish, this makes no job, and a full subscription does not refuse it.
        RetainedMessage message = new RetainedMessage(
                Message.of(TOPICS + id, id), new RetainedVersion(System.currentTimeMillis(), "", id, false));
        client.restoreAsync(List.of(message))
                .whenCompleteAsync((versions, failure) -> onStored(id, versions, failure), thread);
    }

    private void onStored(String id, List<RetainedVersion> versions, Throwable failure) {
        if (failure == null && !versions.getFirst().isCleared()) {
            onId(id, true);
        } else if (failure == null) {
            continueWithout("the daemon has no room for a retained message");
        } else if (isRefusal(failure)) {
            continueWithout(failure.getMessage());
        }
        thread.schedule(backoff.nextMs(), () -> {
            isStoring = false;
            storeIfMissing();
        });
    }

    private static boolean isRefusal(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof NexusdException answer
                && (answer.isDenied() || answer.reason() == NexusdException.Reason.REJECTED);
    }

    private void continueWithout(String problem) {
        if (refusal == null) {
            LOG.warn(
                    "the id of the mesh is not available, so loops are recognized by bridge.cluster alone problem=\"{}\"; {}",
                    problem,
                    REMEDY);
        }
        refusal = problem + "; " + REMEDY;
        read.complete(null);
        claimed.complete(null);
    }

    @Override
    public CompletionStage<Void> close() {
        return thread.endAfter(CompletableFuture.completedFuture(null), client);
    }
}
