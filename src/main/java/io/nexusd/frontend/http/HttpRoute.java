package io.nexusd.frontend.http;

import io.nexusd.security.Requirement;
import io.vertx.core.http.HttpMethod;

/**
 * An entry of the table of routes.
 *
 * @param path a path, which may end with {@code {topic}} for all levels of a topic
 * @param requirement what a caller needs for it
 */
record HttpRoute(HttpMethod method, String path, Requirement requirement, Handler handler) {
    private static final String TOPIC = "{topic}";

    /** Serves a request. It may throw a {@link io.nexusd.codec.GrpcStatusException} before it answers. */
    @FunctionalInterface
    interface Handler {
        /** Serves a request; the topic is empty for a path without one. */
        void serve(HttpExchange exchange, String topic);
    }

    boolean matches(String requested) {
        return path.endsWith(TOPIC) ? requested.startsWith(beforeTopic()) : requested.equals(path);
    }

    /** Returns the topic in a path that matches. */
    String topic(String requested) {
        return path.endsWith(TOPIC)
                ? UrlText.decode(requested.substring(beforeTopic().length()))
                : "";
    }

    private String beforeTopic() {
        return path.substring(0, path.length() - TOPIC.length());
    }
}
