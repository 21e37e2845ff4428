package io.nexusd.sim.world;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/** Hash codes and orders of iteration that are the same in each run. */
public final class Hashes {
    private static final long HASH_MASK = 0x7fff_ffffL;

    /** Each class counts for itself, so that constants, which only the first simulation of a JVM hashes, do not shift the others. */
    private final Map<Class<?>, Integer> counts = new HashMap<>();

    Hashes() {}

    /** The hash code of an object that has none of its own; {@code known} is 0 for the first call. */
    public static int of(Object object, int known) {
        if (known != 0) {
            return known;
        }
        int count = Hooks.isSimulating() ? World.current.hashes.counts.merge(object.getClass(), 1, Integer::sum) : 0;
        return mixed(object.getClass().getName().hashCode() + count);
    }

    /** {@code Enum.hashCode} is final, so the identity hash code itself is set. */
    public static void pin(Enum<?> constant) {
        Header.setHash(constant, mixed(constant.name().hashCode()));
    }

    public static <T> Set<T> ordered(Set<T> set) {
        if (set.size() < 2) {
            return set;
        }
        List<T> elements = new ArrayList<>(set);
        elements.sort(Comparator.comparingInt(Object::hashCode));
        return Collections.unmodifiableSet(new LinkedHashSet<>(elements));
    }

    public static <K, V> Map<K, V> ordered(Map<K, V> map) {
        if (map.size() < 2) {
            return map;
        }
        Map<K, V> sorted = new LinkedHashMap<>();
        ordered(map.keySet()).forEach(key -> sorted.put(key, map.get(key)));
        return Collections.unmodifiableMap(sorted);
    }

    private static int mixed(int value) {
        return Math.max(1, (value * 0x9e37_79b9) >>> 1);
    }

    /** Gives each key its identity hash code before the JVM does. */
    public static final class IdentityMap<K, V> extends IdentityHashMap<K, V> {
        private static final long serialVersionUID = 1;

        public IdentityMap() {}

        public IdentityMap(int expectedSize) {
            super(expectedSize);
        }

        @Override
        public V get(Object key) {
            return super.get(pinned(key));
        }

        @Override
        public boolean containsKey(Object key) {
            return super.containsKey(pinned(key));
        }

        @Override
        public V put(K key, V value) {
            return super.put(pinned(key), value);
        }

        @Override
        public V remove(Object key) {
            return super.remove(pinned(key));
        }

        private static <T> T pinned(T key) {
            if (key != null && Header.lacksHash(key)) {
                Header.setHash(key, of(key, 0));
            }
            return key;
        }
    }

    /** The first word of an object, in which HotSpot keeps its identity hash code. */
    private static final class Header {
        private static final long LOCK_BITS = 3;
        private static final long UNLOCKED = 1;
        private static final Object UNSAFE;
        private static final Method GET;
        private static final Method PUT;
        private static final int SHIFT;

        static {
            try {
                Class<?> type = Class.forName("sun.misc.Unsafe");
                Field instance = type.getDeclaredField("theUnsafe");
                instance.setAccessible(true);
                UNSAFE = instance.get(null);
                GET = type.getMethod("getLong", Object.class, long.class);
                PUT = type.getMethod("putLong", Object.class, long.class, long.class);
            } catch (ReflectiveOperationException e) {
                throw new LinkageError("the simulation needs sun.misc.Unsafe", e);
            }
            Object probe = new Object();
            int hash = System.identityHashCode(probe);
            SHIFT = IntStream.range(0, Integer.SIZE)
                    .filter(shift -> (word(probe) >>> shift & HASH_MASK) == hash)
                    .findFirst()
                    .orElseThrow(() -> new LinkageError("the simulation needs a HotSpot JVM of 64 bits"));
        }

        private Header() {}

        static boolean lacksHash(Object object) {
            long word = word(object);
            return (word & LOCK_BITS) == UNLOCKED && (word >>> SHIFT & HASH_MASK) == 0;
        }

        static void setHash(Object object, int hash) {
            call(PUT, object, 0L, word(object) | (long) hash << SHIFT);
        }

        private static long word(Object object) {
            return (Long) call(GET, object, 0L);
        }

        private static Object call(Method method, Object... arguments) {
            try {
                return method.invoke(UNSAFE, arguments);
            } catch (ReflectiveOperationException e) {
                throw new LinkageError("the header of an object is not accessible", e);
            }
        }
    }
}
