package io.nexusd.sim.world;

import java.lang.reflect.Field;
import java.util.Optional;

/** The objects in which the processes keep messages, for the checker. The rewriter makes their constructors register them. */
public final class Stores {
    private Stores() {}

    public static void register(Object store) {
        World.current.running.host.stores.put(store.getClass().getSimpleName(), store);
    }

    /** Empty until the process has created it. */
    public static Optional<Object> of(Host host, String className) {
        return Optional.ofNullable(host.stores.get(className));
    }

    /** Reads a private field, which costs no virtual time. */
    public static Object field(Object owner, String name) {
        try {
            Field field = owner.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return field.get(owner);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(owner.getClass() + " has no field " + name + "; adapt the class Contents", e);
        }
    }
}
