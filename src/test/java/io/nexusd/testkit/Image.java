package io.nexusd.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What the Dockerfile says about the image. */
public final class Image {
    private static final Pattern IMAGE_OPTIONS = Pattern.compile("NEXUSD_JAVA_OPTS=\"(.*)\"");

    private Image() {}

    /** Returns the options that the image gives the JVM, separated by spaces. */
    public static String javaOptions() {
        try {
            Matcher options = IMAGE_OPTIONS.matcher(Files.readString(Path.of("Dockerfile")));
            if (!options.find()) {
                throw new IllegalStateException("the Dockerfile does not set NEXUSD_JAVA_OPTS");
            }
            return options.group(1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
