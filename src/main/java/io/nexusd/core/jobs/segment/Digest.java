package io.nexusd.core.jobs.segment;

import java.util.BitSet;

/**
 * What one node has of a segment, without bodies and statuses. Nobody changes the set or the array.
 *
 * @param isOnDisk whether all these bodies are on its disk
 * @param isRead false while the node has yet to read its rows, so that only the head counts
 */
@SuppressWarnings("ArrayRecordComponent") // Digests are never compared as values.
public record Digest(Head head, BitSet bodies, long[] revisions, boolean isOnDisk, boolean isRead) {
    long revision(int slot) {
        return slot < revisions.length ? revisions[slot] : 0;
    }
}
