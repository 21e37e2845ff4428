package io.nexusd.client;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import java.io.IOException;

/**
 * A payload cannot be read. If this ends a handler, an acknowledged message is given up at once, unless a durable subscription would
 * lose it. Another exception is valid JSON that does not fit
 * the type of a codec: that is retried, because a newer worker may read it.
 */
public final class UnreadableMessageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private boolean isRetried;

    /** Creates the failure. Its text is logged, and should not quote the payload. */
    public UnreadableMessageException(String message) {
        super(message);
    }

    static UnreadableMessageException ofJson(String id, byte[] payload, Exception refusal) {
        UnreadableMessageException failure = new UnreadableMessageException("the payload of " + id
                + " is not JSON of the expected type (" + refusal.getClass().getSimpleName() + ")");
        failure.isRetried = isJson(payload);
        return failure;
    }

    /** The exceptions of a mapper do not tell: a number that is too large for its field is a syntax error there. */
    private static boolean isJson(byte[] payload) {
        try (JsonParser parser = new JsonFactory().createParser(payload)) {
            return parser.nextToken() != null && parser.skipChildren().nextToken() == null;
        } catch (IOException e) {
            return e instanceof StreamConstraintsException;
        }
    }

    boolean isRetried() {
        return isRetried;
    }

    /** Whether Jackson 2 or 3 has refused a payload, as opposed to a class that it cannot create. Either may be absent. */
    static boolean isBadJson(Exception failure) {
        for (Class<?> type = failure.getClass(); type != Exception.class; type = type.getSuperclass()) {
            String name = type.getSimpleName();
            if (name.equals("InvalidDefinitionException")) {
                return false;
            }
            if (name.equals("JsonProcessingException") || name.equals("JacksonException")) {
                return true;
            }
        }
        return false;
    }
}
