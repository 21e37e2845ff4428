package io.nexusd.core.jobs;

import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Counts the elements that code visits in the large maps and collections of the jobs of a node. It finds these by reflection, so it covers new ones too. */
public final class Visits {
    private static final int LARGE = 50;

    /** The methods that visit all elements. Any other method counts as one visit. */
    private static final Set<String> WALKS =
            Set.of("forEach", "removeIf", "replaceAll", "retainAll", "spliterator", "stream", "toArray");

    private static final Set<String> VIEWS =
            Set.of("entrySet", "iterator", "keySet", "reversed", "sequencedValues", "values");

    private final Map<String, Long> byField = new TreeMap<>();
    private final int leastSize;

    /** Begins to count for all objects of {@code core.jobs} that an object reaches. */
    public Visits(Object root) {
        this(root, LARGE);
    }

    /** The same for the maps and collections that have at least this size now. */
    public Visits(Object root, int leastSize) {
        this.leastSize = leastSize;
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        Deque<Object> open = new ArrayDeque<>(List.of(root));
        while (!open.isEmpty()) {
            Object next = open.remove();
            if (!seen.add(next)) {
                continue;
            }
            if (next instanceof Map<?, ?> map) {
                open.addAll(map.values());
            } else if (next instanceof Collection<?> elements) {
                open.addAll(elements);
            } else if (isWatched(next.getClass())) {
                for (Field field : next.getClass().getDeclaredFields()) {
                    watch(next, field, open);
                }
            }
        }
    }

    private static boolean isWatched(Class<?> type) {
        return type.getPackageName().startsWith(JobNode.class.getPackageName())
                && !type.isRecord()
                && !type.isHidden()
                && type.getProtectionDomain().equals(JobNode.class.getProtectionDomain());
    }

    private void watch(Object owner, Field field, Deque<Object> open) {
        try {
            field.setAccessible(true);
            Object value = Modifier.isStatic(field.getModifiers()) ? null : field.get(owner);
            if (value != null) {
                open.add(value);
            }
            if (sizeOf(value) >= leastSize && field.getType().isInterface()) {
                field.set(
                        owner,
                        counting(owner.getClass().getSimpleName() + "." + field.getName(), field.getType(), value));
            }
        } catch (IllegalAccessException e) {
            throw new LinkageError("cannot replace " + field, e);
        }
    }

    private static int sizeOf(Object value) {
        return value instanceof Map<?, ?> map ? map.size() : value instanceof Collection<?> all ? all.size() : -1;
    }

    private Object counting(String field, Class<?> type, Object target) {
        return Proxy.newProxyInstance(null, new Class<?>[] {type}, (proxy, method, arguments) -> {
            boolean isWalk = WALKS.contains(method.getName()) && !(target instanceof Iterator);
            byField.merge(field, isWalk ? Math.max(0, sizeOf(target)) : 1L, Long::sum);
            try {
                Object result = method.invoke(target, arguments);
                return VIEWS.contains(method.getName()) ? counting(field, method.getReturnType(), result) : result;
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        });
    }

    /** The visits during an action, by class and field. */
    public Map<String, Long> during(Runnable action) {
        byField.clear();
        action.run();
        return new TreeMap<>(byField);
    }
}
