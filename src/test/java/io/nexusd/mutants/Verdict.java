package io.nexusd.mutants;

/** What the tests made of a mutant. */
enum Verdict {
    /** A test fails with it, and then passes without it. */
    KILLED,
    /** A test does not end, measured in processor time. */
    ENDLESS,
    SURVIVED,
    /** It has survived the tests for which its processor time sufficed. */
    CAPPED,
    /** It would change no value or branch in any test. */
    UNREACHED;

    boolean isKill() {
        return this == KILLED || this == ENDLESS;
    }
}
