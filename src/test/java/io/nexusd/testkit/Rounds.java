package io.nexusd.testkit;

/** The length of random tests that take long. */
public final class Rounds {
    private Rounds() {}

    /** All rounds with {@code -Dnexusd.lab=required}, and otherwise a tenth. */
    public static int of(int all) {
        return "required".equals(Needs.mode()) ? all : (all + 9) / 10;
    }
}
