package io.nexusd.security;

import io.nexusd.model.IpAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/**
 * The identity provider from which the keys of JSON Web Tokens are fetched.
 *
 * @param url that of the key set, or that of the issuer if the key set is discovered
 * @param authorities those that are trusted for its certificate; empty for those of the JVM
 * @param token sent as the bearer token of each request; empty for none
 * @param refreshMs the time between two fetches
 * @param proxy the forward proxy for all requests
 */
public record KeyProvider(
        URI url,
        boolean isDiscovered,
        List<X509Certificate> authorities,
        String token,
        int refreshMs,
        Optional<URI> proxy) {
    public KeyProvider {
        authorities = List.copyOf(authorities);
    }

    /** Whether a value is meant as a URL, and not as a path or a name. */
    public static boolean isUrl(String text) {
        return text.matches("(?is)https?://.*");
    }

    /** Returns the reason why nothing may be fetched from a URL, with the remedy; empty if it may. */
    public static Optional<String> problemWith(String text) {
        URI url;
        try {
            url = new URI(text);
        } catch (URISyntaxException e) {
            return Optional.of("is not a valid URL at character " + (e.getIndex() + 1) + "; encode or remove it");
        }
        if (!isUrl(text) || url.getHost() == null || url.getPort() > 65_535) {
            return Optional.of("is not a URL with a valid host and port, such as https://id.example/keys");
        }
        if (url.getRawUserInfo() != null) {
            return Optional.of("contains a user or a password; remove them, and use auth.jwt.token-file");
        }
        return url.getScheme().equalsIgnoreCase("https") || isLoopback(url)
                ? Optional.empty()
                : Optional.of("would fetch keys in plaintext from another host; use https");
    }

    /** Returns the reason why a text cannot name a forward proxy, with the remedy; empty if it can. */
    public static Optional<String> problemWithProxy(String text) {
        if (text.contains("@")) {
            return Optional.of(
                    "has a user or a password, which is not supported; let the proxy admit this host without one");
        }
        Optional<String> malformed =
                Optional.of("is not http://HOST:PORT; write one such as http://proxy.example:3128");
        try {
            int port = new URI(text).getPort();
            return text.matches("(?i)http://[^/?#]+/?") && port > 0 && port <= 65_535 ? Optional.empty() : malformed;
        } catch (URISyntaxException e) {
            return malformed;
        }
    }

    /** Whether a URL names this host. No name is resolved. */
    public static boolean isLoopback(URI url) {
        return url.getHost().equalsIgnoreCase("localhost")
                || IpAddress.parse(IpAddress.unbracketed(url.getHost()))
                        .filter(IpAddress::isLoopback)
                        .isPresent();
    }

    /** Leaves out the token. */
    @Override
    public String toString() {
        return url.toString();
    }
}
