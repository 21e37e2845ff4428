package io.nexusd.junit;

import io.nexusd.junit.daemon.MeshNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * The class loader of daemons. They use the libraries in their own jar, so that the test and its application may have other versions of them,
 * or none.
 */
final class DaemonClasses extends URLClassLoader {
    /** Names the jar of another daemon than the one in this artifact. */
    private static final String JAR_PROPERTY = "nexusd.jar";

    private static final String NODE = "io.nexusd.junit.daemon.EmbeddedNode";

    /** Loaded once for all tests of the JVM. */
    private static DaemonClasses loaded;

    private DaemonClasses(URL... jars) {
        super("nexusd", jars, ClassLoader.getPlatformClassLoader());
    }

    /** Starts a daemon and waits until it accepts applications. */
    static MeshNode start(String... flags) {
        DaemonClasses classes = load();
        CompletableFuture<MeshNode> started = new CompletableFuture<>();
        // The libraries of the daemon look for services with the context class loader of the thread.
        Thread starter = new Thread(
                () -> {
                    try {
                        started.complete((MeshNode) classes.loadClass(NODE)
                                .getConstructor(String[].class)
                                .newInstance((Object) flags));
                    } catch (ReflectiveOperationException | LinkageError e) {
                        started.completeExceptionally(e.getCause() == null ? e : e.getCause());
                    }
                },
                "nexusd-start");
        starter.setContextClassLoader(classes);
        starter.start();
        try {
            return started.join();
        } catch (CompletionException e) {
            throw new IllegalStateException(e.getCause().getMessage(), e.getCause());
        }
    }

    private static synchronized DaemonClasses load() {
        if (loaded == null) {
            try {
                URL own = DaemonClasses.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation();
                loaded = new DaemonClasses(jar().toUri().toURL(), own);
            } catch (IOException e) {
                throw new IllegalStateException("the jar of the daemon cannot be read: " + e.getMessage(), e);
            }
        }
        return loaded;
    }

    private static Path jar() throws IOException {
        String named = System.getProperty(JAR_PROPERTY);
        if (named != null) {
            return Path.of(named);
        }
        try (InputStream packed = DaemonClasses.class.getResourceAsStream("nexusd.jar")) {
            if (packed == null) {
                throw new IOException("it is not in this artifact; name it by the system property " + JAR_PROPERTY);
            }
            Path copy = Files.createTempFile("nexusd", ".jar");
            copy.toFile().deleteOnExit();
            Files.copy(packed, copy, StandardCopyOption.REPLACE_EXISTING);
            return copy;
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        return name.equals(MeshNode.class.getName()) ? MeshNode.class : super.findClass(name);
    }
}
