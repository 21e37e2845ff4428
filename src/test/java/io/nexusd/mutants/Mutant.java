package io.nexusd.mutants;

import org.pitest.mutationtest.engine.MutationDetails;

/** One change of one instruction. Its name quotes the source line, so that edits of other lines do not change it. */
record Mutant(int number, String name, MutationDetails details) {
    String className() {
        return details.getClassName().asJavaName();
    }

    static String operator(MutationDetails details) {
        return details.getMutator().replaceAll(".*\\.|(Vals)?Mutator", "");
    }
}
