package io.nexusd.config.source;

/**
 * Detects flags and environment variables that the JVM could not decode. Each character that the locale's character set lacks is
 * replaced by the same substitute, so the original value is lost.
 */
final class UndecodableText {
    /** The rule for the path of the configuration, which cannot be set in the file. */
    static final String PATH_RULE =
            "has characters that the locale of this process cannot decode; must be ASCII, or start with a"
                    + " UTF-8 locale, such as LC_ALL=C.UTF-8";

    static final String RULE = PATH_RULE + ", or write the value in the configuration file";

    private static final char SUBSTITUTE = '\uFFFD';

    private UndecodableText() {}

    static boolean isIn(String text) {
        return text.indexOf(SUBSTITUTE) >= 0;
    }
}
