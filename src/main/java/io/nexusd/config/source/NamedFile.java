package io.nexusd.config.source;

/**
 * A file that the value of a key names, as read at one moment.
 *
 * @param problem why it could not be read, completing the sentence "the file ..."; otherwise empty
 * @param isReadableByOthers whether every user of the host can read it
 */
public record NamedFile(String text, String problem, boolean isReadableByOthers) {
    public static final String MISSING = "does not exist";
}
