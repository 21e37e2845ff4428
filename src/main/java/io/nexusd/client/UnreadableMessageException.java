package io.nexusd.client;

/** No delivery of a message can succeed. If this ends a handler, an acknowledged message becomes a dead letter at once. */
public final class UnreadableMessageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates the failure. Its text is logged, and should not quote the payload. */
    public UnreadableMessageException(String message) {
        super(message);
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
