package io.nexusd.core.jobs.replication;

import io.nexusd.core.jobs.segment.Segment;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Stands in for the store, and records what it is told. */
final class RecordedOwnership implements Ownership {
    final List<String> events = new ArrayList<>();
    /** The segments that this node has owned, by their indexes. */
    final Map<Integer, Segment> segments = new HashMap<>();

    boolean mayHandOver = true;
    boolean isPinned;

    @Override
    public void onOwned(Segment segment, BitSet resting) {
        segments.put(segment.id.index(), segment);
        events.add("owned " + segment.id.index());
    }

    @Override
    public void onMerged(Segment segment) {
        events.add("merged " + segment.id.index());
    }

    @Override
    public BitSet onDisowned(Segment segment) {
        events.add("disowned " + segment.id.index());
        return new BitSet();
    }

    @Override
    public boolean isStarting(Segment segment) {
        return false;
    }

    @Override
    public boolean mayHandOver(Segment segment) {
        return mayHandOver;
    }

    @Override
    public boolean isInUse(Segment segment) {
        return false;
    }

    @Override
    public boolean isPinned(String name) {
        return isPinned;
    }
}
