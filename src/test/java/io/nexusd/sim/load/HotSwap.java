package io.nexusd.sim.load;

import java.lang.instrument.ClassDefinition;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** An agent that replaces the code of loaded classes and of their copies in the simulation. */
public final class HotSwap {
    private static Instrumentation instrumentation;

    private HotSwap() {}

    public static void premain(String options, Instrumentation granted) {
        instrumentation = granted;
    }

    public static void replace(Map<String, byte[]> codeByClass) {
        try {
            List<ClassDefinition> definitions = new ArrayList<>();
            for (Map.Entry<String, byte[]> code : codeByClass.entrySet()) {
                definitions.add(
                        new ClassDefinition(SimLoader.INSTANCE.getParent().loadClass(code.getKey()), code.getValue()));
                definitions.add(new ClassDefinition(
                        SimLoader.INSTANCE.loadClass(code.getKey()), Rewriter.rewrite(code.getValue())));
            }
            instrumentation.redefineClasses(definitions.toArray(ClassDefinition[]::new));
        } catch (ClassNotFoundException | UnmodifiableClassException e) {
            throw new IllegalStateException("cannot replace " + codeByClass.keySet(), e);
        }
    }
}
