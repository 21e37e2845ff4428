package io.nexusd.mutants;

import io.nexusd.sim.load.Probes;
import java.util.ArrayList;
import java.util.List;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.InsnNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.pitest.bytecode.analysis.ClassTree;
import org.pitest.bytecode.analysis.MethodTree;

/** Inserts a call of {@link Probes} before each instruction that has a mutant. */
final class ProbeWriter {
    private ProbeWriter() {}

    static byte[] instrument(byte[] code, List<Mutant> mutants) {
        ClassTree type = ClassTree.fromBytes(code);
        // Insertions shift the indexes, so all instructions are looked up first.
        List<Runnable> insertions = new ArrayList<>();
        for (Mutant mutant : mutants) {
            MethodTree method =
                    type.method(mutant.details().getId().getLocation()).orElseThrow();
            AbstractInsnNode site = method.instructions().get(mutant.details().getInstructionIndex());
            insertions.add(() -> method.rawNode().instructions.insertBefore(site, probe(mutant, site.getOpcode())));
        }
        insertions.forEach(Runnable::run);
        ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        type.rawNode().accept(writer);
        return writer.toByteArray();
    }

    private static InsnList probe(Mutant mutant, int opcode) {
        String operator = Mutant.operator(mutant.details());
        if (operator.equals("ConditionalsBoundary")) {
            return opcode >= Opcodes.IF_ICMPEQ
                    ? call(Opcodes.DUP2, "ifEqual", "II", mutant)
                    : call(Opcodes.DUP, "ifZero", "I", mutant);
        }
        if (operator.equals("EmptyObjectReturn")) {
            return call(Opcodes.DUP, "unlessEmpty", "Ljava/lang/Object;", mutant);
        }
        return switch (opcode) {
            case Opcodes.IRETURN, Opcodes.IADD, Opcodes.ISUB ->
                call(Opcodes.DUP, operator.equals("BooleanTrueReturn") ? "ifZero" : "unlessZero", "I", mutant);
            case Opcodes.LRETURN, Opcodes.LADD, Opcodes.LSUB -> call(Opcodes.DUP2, "unlessZero", "J", mutant);
            default -> call(Opcodes.NOP, "always", "", mutant);
        };
    }

    private static InsnList call(int copyOperands, String method, String operands, Mutant mutant) {
        InsnList call = new InsnList();
        call.add(new InsnNode(copyOperands));
        call.add(new LdcInsnNode(mutant.number()));
        call.add(new MethodInsnNode(
                Opcodes.INVOKESTATIC, Type.getInternalName(Probes.class), method, "(" + operands + "I)V"));
        return call;
    }
}
