package io.nexusd.sim.load;

import java.util.BitSet;
import java.util.Optional;

/** Records the mutants that would have changed a value or a branch. Both class loaders share it. Not thread-safe. */
public final class Probes {
    private static BitSet reached = new BitSet();

    private Probes() {}
    /** Returns the numbers of the mutants that were reached since the last call. */
    public static BitSet take() {
        BitSet taken = reached;
        reached = new BitSet();
        return taken;
    }

    public static void always(int mutant) {
        reached.set(mutant);
    }

    public static void ifEqual(int left, int right, int mutant) {
        if (left == right) {
            always(mutant);
        }
    }

    public static void ifZero(int value, int mutant) {
        ifEqual(value, 0, mutant);
    }

    public static void unlessZero(int value, int mutant) {
        unlessZero((long) value, mutant);
    }

    public static void unlessZero(long value, int mutant) {
        if (value != 0) {
            always(mutant);
        }
    }

    public static void unlessEmpty(Object value, int mutant) {
        if (!Optional.empty().equals(value) && !"".equals(value)) {
            always(mutant);
        }
    }
}
