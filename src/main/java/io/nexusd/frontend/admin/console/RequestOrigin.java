package io.nexusd.frontend.admin.console;

import io.nexusd.telemetry.SafeText;
import io.vertx.core.MultiMap;
import io.vertx.core.net.HostAndPort;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Tells requests of the console and of scripts from those that a page of another site makes with the help of a browser. Such a page can
 * send requests to the node, or can resolve a DNS name of its own to the address of the node and then read the answers.
 */
final class RequestOrigin {
    /** Browsers take a host whose last label is a number for an IPv4 address, so no DNS name has this form. */
    private static final Pattern IP_V4 = Pattern.compile("[0-9]+(\\.[0-9]+){3}");

    private static final Pattern PORT = Pattern.compile(":[0-9]+$");
    private static final Set<String> OWN_FETCH_SITES = Set.of("same-origin", "none");

    private RequestOrigin() {}

    /**
     * Returns the reason to refuse a request whose {@code Host} header does not name this node by an IP address or one of its names.
     *
     * @param host null if the request has none
     * @param nodeName {@code node.name}
     * @param hostNames {@code admin.host-names}
     */
    static Optional<String> refusalOfHost(HostAndPort host, String nodeName, List<String> hostNames) {
        if (host == null) {
            return Optional.of("the request has no Host header; send the address or the name of this node");
        }
        String name = host.host();
        boolean isOwn = name.indexOf(':') >= 0
                || IP_V4.matcher(name).matches()
                || Stream.concat(Stream.of("localhost", nodeName), hostNames.stream())
                        .anyMatch(name::equalsIgnoreCase);
        return isOwn
                ? Optional.empty()
                : Optional.of("the host '" + SafeText.excerpt(name)
                        + "' is not known to this node, and could be the name of a foreign web site; use an IP address,"
                        + " localhost or '" + nodeName + "' (node.name), or add the host to admin.host-names");
    }

    /**
     * Whether a page of another site has made the request. Programs other than browsers send none of the headers that show it.
     *
     * @param host the {@code Host} header
     */
    static boolean isFromOtherSite(MultiMap headers, String host) {
        String site = headers.get("sec-fetch-site");
        String origin = headers.get("origin");
        return site != null && !OWN_FETCH_SITES.contains(site)
                || origin != null && !isOriginOf(origin, String.valueOf(host));
    }

    /** Proxies often pass on the host without its port. */
    private static boolean isOriginOf(String origin, String host) {
        return Stream.of(origin, PORT.matcher(origin).replaceFirst(""))
                .anyMatch(form -> form.equalsIgnoreCase("http://" + host) || form.equalsIgnoreCase("https://" + host));
    }
}
