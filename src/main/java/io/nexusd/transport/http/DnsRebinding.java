package io.nexusd.transport.http;

import io.nexusd.model.IpAddress;
import io.nexusd.transport.listen.Callers;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.HostAndPort;

/**
 * Recognizes requests that a web page may have sent to this host by DNS rebinding: its own name is changed to an address of the loopback
 * interface, and the browser then takes the page and the node for the same site.
 */
public final class DnsRebinding {
    private DnsRebinding() {}

    /** Whether a request came over the loopback interface under a name that may be that of a web page. */
    public static boolean isPossible(HttpServerRequest request) {
        HostAndPort host = request.authority();
        // With TLS, the browser would notice that the certificate is not that of the page.
        return host != null
                && isPublicName(host.host())
                && !request.isSSL()
                && Callers.isLoopback(request.connection().remoteAddress());
    }

    /** Names without a dot are never those of public web pages. */
    static boolean isPublicName(String host) {
        return host.contains(".")
                && !host.endsWith(".localhost")
                && IpAddress.parse(IpAddress.unbracketed(host)).isEmpty();
    }
}
