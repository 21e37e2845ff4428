package io.nexusd.sim.load;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Loads a second copy of this project, Vert.x and Netty, in which clocks, random numbers and threads are those of the simulation. All other
 * classes are shared with the JVM.
 */
public final class SimLoader extends ClassLoader {
    public static final SimLoader INSTANCE = new SimLoader();

    private static final List<String> COPIED = List.of("io.nexusd.", "io.vertx.", "io.netty.");
    private static final List<String> SHARED = List.of("io.nexusd.sim.load.", "io.nexusd.proto.");

    /** The replacements call what they replace. */
    private static final String UNCHANGED = "io.nexusd.sim.world.";

    /** Each start of Vert.x looks for its services in all jars. */
    private final Map<String, List<URL>> resources = new ConcurrentHashMap<>();

    private SimLoader() {
        super("simulation", SimLoader.class.getClassLoader());
        // A failed assertion changes the run, so assertions must not depend on the options of the JVM.
        clearAssertionStatus();
        setDefaultAssertionStatus(true);
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (COPIED.stream().noneMatch(name::startsWith) || SHARED.stream().anyMatch(name::startsWith)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        try (InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] code = name.startsWith(UNCHANGED) ? in.readAllBytes() : Rewriter.rewrite(in.readAllBytes());
            return defineClass(name, code, 0, code.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    @Override
    public Enumeration<URL> getResources(String name) throws IOException {
        if (!resources.containsKey(name)) {
            resources.put(name, Collections.list(super.getResources(name)));
        }
        return Collections.enumeration(resources.get(name));
    }
}
