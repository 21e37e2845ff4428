package io.nexusd.transport.http;

import io.nexusd.security.Requirement;
import io.vertx.core.http.HttpMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A table of HTTP routes, with what each requires of its caller. A route without an entry does not exist.
 *
 * @param <H> a handler
 */
public final class Router<H> {
    private static final String OPEN = "{";

    /** An entry, whose path may have one variable, such as {@code {topic}}, for any number of levels. */
    public record Route<H>(HttpMethod method, String path, Requirement requirement, H handler) {
        boolean matches(String requested) {
            int start = path.indexOf(OPEN);
            return start < 0
                    ? path.equals(requested)
                    : requested.length() >= start + suffix().length()
                            && path.regionMatches(0, requested, 0, start)
                            && requested.endsWith(suffix());
        }

        private String suffix() {
            return path.substring(path.indexOf('}') + 1);
        }

        /** The variable in a path that matches, still percent-encoded; empty for a route without one. */
        public String topic(String requested) {
            return path.contains(OPEN)
                    ? requested.substring(path.indexOf(OPEN), requested.length() - suffix().length())
                    : "";
        }
    }

    private final List<Route<H>> routes = new ArrayList<>();

    public Router<H> add(HttpMethod method, String path, Requirement requirement, H handler) {
        routes.add(new Route<>(method, path, requirement, handler));
        return this;
    }

    public Optional<Route<H>> find(HttpMethod method, String path) {
        return at(path).filter(route -> route.method().equals(method)).findFirst();
    }

    /** The methods of a path as in an {@code Allow} header; empty for an unknown path. */
    public String allowed(String path) {
        return at(path).map(route -> route.method().name()).collect(Collectors.joining(", "));
    }

    /** A path that has routes of its own is no value of a variable. */
    private Stream<Route<H>> at(String path) {
        boolean isLiteral = routes.stream().anyMatch(route -> route.path().equals(path));
        return routes.stream()
                .filter(route -> isLiteral ? route.path().equals(path) : path != null && route.matches(path));
    }

    public List<Route<H>> routes() {
        return List.copyOf(routes);
    }

    public List<String> paths() {
        return routes.stream().map(Route::path).distinct().toList();
    }
}
