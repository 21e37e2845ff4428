package io.nexusd.sim.load;

import static org.objectweb.asm.Opcodes.ACC_INTERFACE;
import static org.objectweb.asm.Opcodes.ACC_PRIVATE;
import static org.objectweb.asm.Opcodes.ACC_PUBLIC;
import static org.objectweb.asm.Opcodes.ACC_STATIC;
import static org.objectweb.asm.Opcodes.ACC_SYNTHETIC;
import static org.objectweb.asm.Opcodes.ACC_TRANSIENT;
import static org.objectweb.asm.Opcodes.ACONST_NULL;
import static org.objectweb.asm.Opcodes.ALOAD;
import static org.objectweb.asm.Opcodes.ATHROW;
import static org.objectweb.asm.Opcodes.DUP;
import static org.objectweb.asm.Opcodes.DUP_X1;
import static org.objectweb.asm.Opcodes.F_FULL;
import static org.objectweb.asm.Opcodes.GETFIELD;
import static org.objectweb.asm.Opcodes.H_INVOKESTATIC;
import static org.objectweb.asm.Opcodes.ILOAD;
import static org.objectweb.asm.Opcodes.INVOKESPECIAL;
import static org.objectweb.asm.Opcodes.INVOKESTATIC;
import static org.objectweb.asm.Opcodes.IRETURN;
import static org.objectweb.asm.Opcodes.NEW;
import static org.objectweb.asm.Opcodes.NEWARRAY;
import static org.objectweb.asm.Opcodes.POP2;
import static org.objectweb.asm.Opcodes.PUTFIELD;
import static org.objectweb.asm.Opcodes.RETURN;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.FieldNode;
import org.objectweb.asm.tree.FrameNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.InsnNode;
import org.objectweb.asm.tree.IntInsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.LabelNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.TryCatchBlockNode;
import org.objectweb.asm.tree.TypeInsnNode;
import org.objectweb.asm.tree.VarInsnNode;

/** Redirects what differs between two runs of a class to the package {@code world}. */
final class Rewriter {
    private static final String WORLD = "io/nexusd/sim/world/";
    private static final String HOOKS = WORLD + "Hooks";
    private static final String HASHES = WORLD + "Hashes";
    private static final String HASH_FIELD = "simulated$hash";
    private static final String LOCAL_RANDOM = "java/util/concurrent/ThreadLocalRandom";

    /** Calls that go to the method of the same name in {@code Hooks}, with the receiver as the first argument. */
    private static final Set<String> CALLS = Set.of(
            "java/lang/System.nanoTime",
            "java/lang/System.currentTimeMillis",
            "java/lang/System.getProperty",
            "java/lang/Thread.currentThread",
            "java/lang/Thread.start",
            "java/lang/Boolean.getBoolean",
            "java/lang/Math.random",
            "java/lang/Runtime.availableProcessors",
            "java/lang/Runtime.addShutdownHook",
            "java/lang/Runtime.removeShutdownHook",
            "java/lang/ref/Cleaner.register",
            "java/time/Instant.now",
            "java/util/UUID.randomUUID",
            LOCAL_RANDOM + ".current",
            "java/util/concurrent/Executors.newFixedThreadPool",
            "java/util/concurrent/CompletableFuture.completeOnTimeout",
            "java/util/concurrent/CompletableFuture.orTimeout",
            "java/util/stream/Collectors.toUnmodifiableSet",
            "java/util/stream/Collectors.toUnmodifiableMap",
            "io/vertx/core/Vertx.vertx",
            "org/slf4j/LoggerFactory.getLogger");

    /** Methods whose body becomes a call of the method of the same name in {@code Hooks}, without the receiver. */
    private static final Set<String> BODIES = Set.of(
            "io/netty/util/concurrent/GlobalEventExecutor.execute(Ljava/lang/Runnable;)V",
            "io/netty/util/concurrent/GlobalEventExecutor.inEventLoop(Ljava/lang/Thread;)Z",
            "io/nexusd/storage/Database.open(Ljava/nio/file/Path;Ljava/lang/String;)Lio/nexusd/storage/Database;",
            "io/nexusd/storage/StorageVerticle.offLoop(Lio/vertx/core/WorkerExecutor;Ljava/util/concurrent/Callable;)Lio/vertx/core/Future;",
            "io/nexusd/launch/ListenerTls.inBackground(Ljava/lang/Runnable;)V",
            "io/nexusd/core/memory/Heap.capacity()J",
            "io/nexusd/core/memory/Heap.ofArray(J)J");

    /** Classes in place of which a subclass is created. */
    private static final Map<String, String> SUBCLASSES = Map.of(
            "java/util/concurrent/ThreadPoolExecutor", WORLD + "Pool",
            "java/util/Timer", HOOKS + "$IdleTimer",
            "java/security/SecureRandom", HOOKS + "$SeededSecureRandom",
            "java/util/IdentityHashMap", HASHES + "$IdentityMap",
            // Vert.x pools direct memory, which a killed node would never return.
            "io/netty/buffer/AdaptiveByteBufAllocator", HOOKS + "$Unpooled");

    private static final Set<String> SEEDED = Set.of("java/util/Random", "java/util/SplittableRandom");

    /** The order of these collections changes with each start of the JVM. */
    private static final Set<String> SALTED = Set.of(
            "java/util/Set.of",
            "java/util/Set.copyOf",
            "java/util/Map.of",
            "java/util/Map.ofEntries",
            "java/util/Map.copyOf");

    private static final Set<String> HASHED_BY_IDENTITY =
            Set.of("java/lang/Object", "java/util/concurrent/CompletableFuture");

    /** The classes whose instances the checker reads. */
    private static final Pattern STORES = Pattern.compile(
            "io/nexusd/core/(jobs/dispatch/Leases|jobs/store/JobStore|jobs/store/JobTable|jobs/segment/SegmentTable|cluster/NoteExchange|replay/LogStore|retained/RetainedStore|roaming/Holdings|roaming/KeptSessions)");

    /** The methods whose calls the checker observes. */
    private static final Pattern OBSERVED = Pattern.compile(
            "io/nexusd/core/jobs/(store/JobStore\\.(lease|complete|completeDetached|admitSuccessor|addAgain)|segment/SegmentTable\\.admit|dispatch/Leases\\.(accept|acceptClaimed|report))");

    private final ClassNode type = new ClassNode();

    /** The values of the bounds that the class declares. The compiler has put them in the place of their names. */
    private List<Object> bounds;

    private Rewriter() {}

    static byte[] rewrite(byte[] code) {
        Rewriter rewriter = new Rewriter();
        new ClassReader(code).accept(rewriter.type, 0);
        rewriter.bounds = Bounds.valuesIn(rewriter.type.name);
        rewriter.type.fields.forEach(field -> field.desc = plainRandom(field.desc));
        rewriter.type.methods.forEach(rewriter::rewrite);
        rewriter.addHashCode();
        ClassWriter writer = new ClassWriter(0);
        rewriter.type.accept(writer);
        return writer.toByteArray();
    }

    private void rewrite(MethodNode method) {
        method.desc = plainRandom(method.desc);
        method.localVariables = null;
        method.maxStack += 3;
        if (BODIES.contains(type.name + "." + method.name + method.desc)) {
            replaceBody(method);
            return;
        }
        boolean isInitializer = method.name.equals("<clinit>");
        for (AbstractInsnNode step : method.instructions.toArray()) {
            if (bounds.contains(constantOf(step))) {
                String kind = constantOf(step) instanceof Long ? "J" : "I";
                method.instructions.insert(
                        step, new MethodInsnNode(INVOKESTATIC, WORLD + "World", "bound", "(" + kind + ")" + kind));
            } else if (step instanceof MethodInsnNode call) {
                rewrite(method, call);
            } else if (step instanceof InvokeDynamicInsnNode lambda) {
                rewrite(lambda);
            } else if (step instanceof TypeInsnNode named) {
                named.desc = step.getOpcode() == NEW ? subclass(named.desc) : plainRandom(named.desc);
            } else if (step instanceof FieldInsnNode field) {
                field.desc = plainRandom(field.desc);
            } else if (step instanceof FrameNode frame) {
                plainRandom(frame.local);
                plainRandom(frame.stack);
            } else if (step.getOpcode() == RETURN
                    && method.name.equals("<init>")
                    && STORES.matcher(type.name).matches()) {
                method.instructions.insertBefore(step, new VarInsnNode(ALOAD, 0));
                method.instructions.insertBefore(
                        step, new MethodInsnNode(INVOKESTATIC, WORLD + "Stores", "register", "(Ljava/lang/Object;)V"));
            } else if (isInitializer && step.getOpcode() == RETURN) {
                method.instructions.insertBefore(step, hook("leaveInitializer", "()V"));
            }
        }
        if (isInitializer) {
            enterInitializer(method);
        }
        if (OBSERVED.matcher(type.name + "." + method.name).matches()) {
            reportCalls(method);
        }
    }

    /** Null unless an instruction pushes a constant. */
    private static Object constantOf(AbstractInsnNode step) {
        if (step instanceof IntInsnNode small && step.getOpcode() != NEWARRAY) {
            return small.operand;
        }
        return step instanceof LdcInsnNode large ? large.cst : null;
    }

    /** The first argument must be an object. The second is passed as null unless it is an object too. */
    private void reportCalls(MethodNode method) {
        Type[] arguments = Type.getArgumentTypes(method.desc);
        boolean hasSecond = arguments.length > 1 && arguments[1].getSort() == Type.OBJECT;
        InsnList report = new InsnList();
        report.add(new LdcInsnNode(type.name.substring(type.name.lastIndexOf('/') + 1) + "." + method.name));
        report.add(new VarInsnNode(ALOAD, 1));
        report.add(hasSecond ? new VarInsnNode(ALOAD, 2) : new InsnNode(ACONST_NULL));
        report.add(new MethodInsnNode(
                INVOKESTATIC, WORLD + "Calls", "report", "(Ljava/lang/String;Ljava/lang/Object;Ljava/lang/Object;)V"));
        method.instructions.insert(report);
    }

    /** Some initializers fail, such as those of native libraries. */
    private static void enterInitializer(MethodNode method) {
        LabelNode begin = new LabelNode();
        LabelNode failed = new LabelNode();
        method.instructions.insert(begin);
        method.instructions.insert(hook("enterInitializer", "()V"));
        method.instructions.add(failed);
        method.visitFrame(F_FULL, 0, new Object[0], 1, new Object[] {"java/lang/Throwable"});
        method.instructions.add(hook("leaveInitializer", "()V"));
        method.visitInsn(ATHROW);
        method.tryCatchBlocks.add(new TryCatchBlockNode(begin, failed, failed, null));
    }

    private void rewrite(MethodNode method, MethodInsnNode call) {
        String name = call.owner + "." + call.name;
        call.desc = plainRandom(call.desc);
        if (CALLS.contains(name) && call.getOpcode() != INVOKESPECIAL) {
            method.instructions.set(
                    call, hook(call.name, asStatic(call.getOpcode() == INVOKESTATIC, call.owner, call.desc)));
        } else if (SALTED.contains(name)) {
            String result = Type.getReturnType(call.desc).getDescriptor();
            method.instructions.insert(
                    call, new MethodInsnNode(INVOKESTATIC, HASHES, "ordered", "(" + result + ")" + result));
        } else if (name.equals("java/lang/Enum.<init>")) {
            method.instructions.insert(call, new MethodInsnNode(INVOKESTATIC, HASHES, "pin", "(Ljava/lang/Enum;)V"));
            method.instructions.insert(call, new VarInsnNode(ALOAD, 0));
        } else if (call.name.equals("<init>") && SEEDED.contains(call.owner) && call.desc.equals("()V")) {
            method.instructions.insertBefore(call, hook("seed", "()J"));
            call.desc = "(J)V";
        } else if (call.name.equals("<init>")) {
            call.owner = subclass(call.owner);
        } else if (call.name.equals("bindTo") && call.owner.startsWith("io/micrometer/core/instrument/binder/")) {
            // The meters of the JVM register listeners that keep a node in memory.
            method.instructions.set(call, new InsnNode(POP2));
        } else {
            call.owner = plainRandom(call.owner);
        }
    }

    private static void rewrite(InvokeDynamicInsnNode lambda) {
        lambda.desc = plainRandom(lambda.desc);
        for (int i = 0; i < lambda.bsmArgs.length; i++) {
            if (lambda.bsmArgs[i] instanceof Handle target) {
                String desc = plainRandom(target.getDesc());
                lambda.bsmArgs[i] = CALLS.contains(target.getOwner() + "." + target.getName())
                        ? new Handle(
                                H_INVOKESTATIC,
                                HOOKS,
                                target.getName(),
                                asStatic(target.getTag() == H_INVOKESTATIC, target.getOwner(), desc),
                                false)
                        : new Handle(
                                target.getTag(),
                                plainRandom(target.getOwner()),
                                target.getName(),
                                desc,
                                target.isInterface());
            }
        }
    }

    private static void replaceBody(MethodNode method) {
        method.instructions.clear();
        method.tryCatchBlocks.clear();
        int slot = (method.access & ACC_STATIC) == 0 ? 1 : 0;
        for (Type argument : Type.getArgumentTypes(method.desc)) {
            method.visitVarInsn(argument.getOpcode(ILOAD), slot);
            slot += argument.getSize();
        }
        method.instructions.add(hook(method.name, method.desc));
        method.visitInsn(Type.getReturnType(method.desc).getOpcode(IRETURN));
    }

    /** Hash codes decide the order of iteration, and those of the JVM differ between runs. */
    private void addHashCode() {
        if ((type.access & ACC_INTERFACE) != 0
                || !HASHED_BY_IDENTITY.contains(type.superName)
                || type.methods.stream()
                        .anyMatch(method -> method.name.equals("hashCode") && method.desc.equals("()I"))) {
            return;
        }
        type.fields.add(new FieldNode(ACC_PRIVATE | ACC_TRANSIENT | ACC_SYNTHETIC, HASH_FIELD, "I", null, null));
        MethodNode method = new MethodNode(ACC_PUBLIC | ACC_SYNTHETIC, "hashCode", "()I", null, null);
        method.visitVarInsn(ALOAD, 0);
        method.visitInsn(DUP);
        method.visitInsn(DUP);
        method.visitFieldInsn(GETFIELD, type.name, HASH_FIELD, "I");
        method.visitMethodInsn(INVOKESTATIC, HASHES, "of", "(Ljava/lang/Object;I)I", false);
        method.visitInsn(DUP_X1);
        method.visitFieldInsn(PUTFIELD, type.name, HASH_FIELD, "I");
        method.visitInsn(IRETURN);
        method.visitMaxs(3, 1);
        type.methods.add(method);
    }

    private String subclass(String name) {
        return name.equals(type.superName) ? name : SUBCLASSES.getOrDefault(name, name);
    }

    private static String asStatic(boolean isStatic, String owner, String desc) {
        return isStatic ? desc : "(L" + owner + ";" + desc.substring(1);
    }

    private static MethodInsnNode hook(String name, String desc) {
        return new MethodInsnNode(INVOKESTATIC, HOOKS, name, desc, false);
    }

    /** A {@code ThreadLocalRandom} cannot be seeded, so the type is replaced by its superclass. */
    private static String plainRandom(String nameOrDescriptor) {
        return nameOrDescriptor.replace(LOCAL_RANDOM, "java/util/Random");
    }

    private static void plainRandom(List<Object> types) {
        if (types != null) {
            types.replaceAll(type -> type instanceof String name ? plainRandom(name) : type);
        }
    }
}
