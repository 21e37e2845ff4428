package io.nexusd.frontend.memory;

import java.io.File;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * A class loader with the class path of this process, but without the libraries of gRPC. It loads every class but those of
 * the JDK itself, and records their names.
 */
final class RecordingLoader extends URLClassLoader {
    private final List<String> loaded = Collections.synchronizedList(new ArrayList<>());

    RecordingLoader() {
        super(
                Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                        .filter(entry ->
                                !Path.of(entry).getFileName().toString().matches(".*grpc.*"))
                        .map(RecordingLoader::url)
                        .toArray(URL[]::new),
                ClassLoader.getPlatformClassLoader());
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        Class<?> found = super.findClass(name);
        loaded.add(name);
        return found;
    }

    /** The names of the classes that were loaded so far. */
    List<String> loaded() {
        synchronized (loaded) {
            return List.copyOf(loaded);
        }
    }

    private static URL url(String entry) {
        try {
            return Path.of(entry).toUri().toURL();
        } catch (MalformedURLException e) {
            throw new IllegalStateException(entry, e);
        }
    }
}
