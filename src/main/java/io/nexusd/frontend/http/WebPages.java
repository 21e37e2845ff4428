package io.nexusd.frontend.http;

import io.nexusd.telemetry.SafeText;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The rules for requests of web pages. A browser sends the requests of any page that its user visits, also to a daemon on his host, so only pages of
 * configured origins are served. This port has no pages of its own.
 */
final class WebPages {
    private static final String ANY = "*";

    private WebPages() {}

    /** Whether pages of an origin may send requests. */
    static boolean isAllowed(String origin, List<String> origins) {
        return origins.contains(ANY) || origins.contains(origin);
    }

    /** Whether the operator has named a host. A page sends no origin with a GET to its own host, so those of the origins count too. */
    static boolean isKnownHost(String host, HttpRules rules) {
        return Stream.concat(
                        rules.hostNames().stream(),
                        rules.origins().stream()
                                .map(origin -> URI.create(origin).getHost()))
                .anyMatch(host::equalsIgnoreCase);
    }

    /**
     * Returns the reason to refuse a request that a page may have sent.
     *
     * @param origin the header of that name, null for none
     * @param host the name or address to which the request was sent
     * @param isRebound whether a page may have changed the address of this name, see {@link io.nexusd.transport.http.DnsRebinding}. It then
     *     needs no permission of the browser.
     */
    static Optional<String> refusal(String origin, String host, boolean isRebound, List<String> origins) {
        if (origin != null) {
            return isAllowed(origin, origins)
                    ? Optional.empty()
                    : Optional.of("web pages of " + SafeText.excerpt(origin)
                            + " may not use this node; add this origin to app.http.cors-origins");
        }
        return isRebound && !origins.contains(ANY)
                ? Optional.of(
                        "the host '" + SafeText.excerpt(host)
                                + "' may be the name of a web page; use localhost or an address, send a token, or add the host to app.http.host-names")
                : Optional.empty();
    }
}
