package io.nexusd.storage;

/** A failure of the data directory. Its message is for operators. */
public final class StorageException extends Exception {
    private static final long serialVersionUID = 1;

    public StorageException(String message) {
        super(message);
    }

    StorageException(String message, Throwable cause) {
        super(message, cause);
    }
}
