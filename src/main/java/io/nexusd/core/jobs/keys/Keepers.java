package io.nexusd.core.jobs.keys;

import java.util.List;
import java.util.function.Predicate;

/** Decides whether the keys of a group wait for the disks of servers that have ended together. */
final class Keepers {
    private Keepers() {}

    /**
     * Whether the running nodes may lack the latest keys. That some node has keys proves little: a former partner keeps older ids, and a drain
     * that was cut short may have passed on only the ordered jobs.
     *
     * @param keepers the directories that had all ids, and knew of all ordered jobs; empty if the holder has not stated them
     * @param isRunning tests the id of a directory. A name would not do, because a server may return with an empty disk
     * @param hasAnyKeys whether any running node has ids or ordered jobs of the group
     */
    static boolean areAway(List<String> keepers, Predicate<String> isRunning, boolean hasAnyKeys) {
        return !hasAnyKeys || (!keepers.isEmpty() && keepers.stream().noneMatch(isRunning));
    }
}
