package io.nexusd.core.jobs.store;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** The horizons of the groups whose ordered jobs have spilled, and whose holder this node is. Does no I/O. Not thread-safe. */
public final class Horizons {
    /** A horizon, or a parked key. */
    private static final int ENTRY_BYTES = 640;

    private final Map<String, Horizon> byGroup = new LinkedHashMap<>();
    /** The groups whose jobs an operator is moving, once for each command. */
    private final List<String> moving = new ArrayList<>();
    /** The groups with rows on this node that their holder does not ask for. */
    private final Set<String> unattended = new HashSet<>();

    private final Runnable wake;
    private Consumer<String> onRows = group -> {};
    private long revision;

    /** Creates the horizons of a store. They {@code wake} the keys that they may have kept waiting. */
    Horizons(Runnable wake) {
        this.wake = wake;
    }

    /** Sets what gets each group for which this node writes an ordered row or its replica. */
    public void onRows(Consumer<String> action) {
        onRows = action;
    }

    void noteRows(String group) {
        onRows.accept(group);
    }

    /** Null if no ordered job of the group is known to be spilled. */
    public Horizon get(String group) {
        return byGroup.get(group);
    }

    public Horizon obtain(String group) {
        return byGroup.computeIfAbsent(group, Horizon::new);
    }

    public Collection<Horizon> all() {
        return byGroup.values();
    }

    /** Ends the open fetch of a horizon, after which no node has a wanted job up to a number. */
    public void raise(Horizon horizon, long clearThrough) {
        horizon.end(clearThrough);
        revision++;
        wake.run();
    }

    public void remove(Horizon horizon) {
        byGroup.remove(horizon.group);
        revision++;
        wake.run();
    }

    /** Changes whenever a horizon may have risen. */
    public long revision() {
        return revision;
    }

    /** Whether a spilled job of the same group may precede one in memory. */
    public boolean hides(Job job) {
        Horizon horizon = get(job.id.group());
        return horizon != null && job.isInOrder() && horizon.hides(job.order);
    }

    /** Keeps the ordered jobs of a group from starting. */
    public void beginMove(String group) {
        moving.add(group);
    }

    public void endMove(String group) {
        moving.remove(group);
        wake.run();
    }

    boolean isMoving(String group) {
        return moving.contains(group);
    }

    /** The groups with rows on this node that their holder does not ask for. The source of the rows keeps the set. */
    public Set<String> unattended() {
        return unattended;
    }

    long bytes() {
        return byGroup.isEmpty()
                ? 0
                : ENTRY_BYTES
                        * all().stream()
                                .mapToLong(horizon -> 1L + horizon.parked().size())
                                .sum();
    }
}
