package io.nexusd.core.jobs.volumes;

import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.StoredVolume;
import io.nexusd.proto.jobs.VolumeHello;
import java.util.stream.Stream;

/** What this node knows of the data directory of another one. Not thread-safe. */
final class Volume {
    final String id;
    /** Call {@link VolumeTable#store} after a change. */
    final StoredVolume.Builder row;

    /** Null while it is away. */
    NodeId node;
    /** The last greeting from that node. */
    VolumeHello hello = VolumeHello.getDefaultInstance();

    /** Whether this process has seen it in use. */
    boolean wasSeen;
    /** Whether it was in use when the last process of this node ended. */
    boolean wasRunning;
    /** Whether it is away, and is not waited for. */
    boolean isCleared;

    /** Whether this node has decided to wait for it. */
    boolean isAwaited;
    /** Whether its replicas on this node count as jobs of this node, and whether they are being counted for that. */
    boolean isServed;

    boolean isCounting;
    long awaySinceNs;
    /** Until then its node may be about to adopt the replicas of a volume that has run later than this node. */
    long adoptsUntilNs;

    /** The last row of its last process that another node has taken over. */
    long adoptedThrough;

    /** The numbers of hints for it: the last, the last about its own jobs, the last that was sent, and the last that it has applied. */
    long lastHint;

    long lastTakenHint;
    long sentHint;
    long confirmedHint;
    /** When the last hints were sent. */
    long hintedNs;
    /** The last of its hints that this node has applied. */
    long appliedHint;

    Volume(StoredVolume row, long nowNs) {
        id = row.getLast().getVolume();
        this.row = row.toBuilder();
        awaySinceNs = nowNs;
        adoptsUntilNs = nowNs;
    }

    boolean isPresent() {
        return node != null;
    }

    /** Whether this node has learned which of its spilled jobs that one has taken. */
    boolean isMerged() {
        return isPresent() ? hello.getKnowsYou() && appliedHint >= hello.getTakenThrough() : !row.getAhead();
    }

    /** Those that this node has met, the latest first. */
    Stream<String> processes() {
        return Stream.concat(Stream.of(row.getLast().getProcess()), row.getEarlierProcessesList().stream());
    }

    boolean hasProcess(String process) {
        return processes().anyMatch(process::equals);
    }
}
