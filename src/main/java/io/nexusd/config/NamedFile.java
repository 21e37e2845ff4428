package io.nexusd.config;

/**
 * A file that the value of a key names, as read at one moment.
 *
 * @param problem why it could not be read, completing the sentence "the file ..."; otherwise empty
 * @param isReadableByOthers whether every user of the host can read it
 */
record NamedFile(String text, String problem, boolean isReadableByOthers) {
    static final String MISSING = "does not exist";
}
