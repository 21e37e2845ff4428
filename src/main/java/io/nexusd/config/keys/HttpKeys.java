package io.nexusd.config.keys;

import io.nexusd.config.schema.Hosts;
import io.nexusd.config.schema.Key;
import io.nexusd.config.schema.ParseResult;
import io.nexusd.config.schema.ValueType;
import io.nexusd.config.schema.ValueTypes;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/** The keys of HTTP on the application port, and of the web console. */
public final class HttpKeys {
    private static final String ANY = "*";

    static final Key<Boolean> ENABLED = Key.of(
                    "app.http.enabled",
                    ValueTypes.trueOrFalse(),
                    "frontend.grpc",
                    "Whether the listener for applications also serves HTTP requests, Server-Sent Events and WebSockets.")
            .defaultsTo(true);
    static final Key<List<String>> CORS_ORIGINS = Key.of(
                    "app.http.cors-origins",
                    list(
                            "a list of origins such as https://app.example or http://localhost:3000, or * for all",
                            "has an entry that is not such an origin",
                            HttpKeys::isOrigin),
                    "frontend.grpc",
                    "Origins of web pages that may use HTTP on the listener for applications; * allows all.")
            .defaultIs("none")
            .explained("Programs other than browsers need no entry.");

    static final Key<List<String>> APP_HOST_NAMES = Key.of(
                    "app.http.host-names",
                    hostNames(),
                    "frontend.grpc",
                    "Host names under which a proxy on this host passes on HTTP requests, besides those of the allowed origins.")
            .defaultIs("none");

    static final Key<List<String>> HOST_NAMES = Key.of(
                    "admin.host-names",
                    hostNames(),
                    "frontend.admin",
                    "Names under which the web console and the views may be opened, besides localhost and node.name.")
            .defaultIs("none")
            .explained("An ingress or a Service needs an entry; IP addresses are always accepted.");

    private HttpKeys() {}

    static ValueType<List<String>> list(String rule, String problem, Predicate<String> isValid) {
        return new ValueType<>() {
            @Override
            public ParseResult<List<String>> parse(String text) {
                List<String> entries = Arrays.stream(text.split(","))
                        .map(String::strip)
                        .filter(entry -> !entry.isEmpty())
                        .distinct()
                        .toList();
                return entries.stream().allMatch(isValid) ? ParseResult.of(entries) : ParseResult.failed(problem);
            }

            @Override
            public String rule() {
                return rule;
            }

            @Override
            public String text(List<String> entries) {
                return String.join(",", entries);
            }

            @Override
            public boolean isList() {
                return true;
            }
        };
    }

    public static ValueType<List<String>> hostNames() {
        return list(
                "a list of host names such as console.example, without ports",
                "has an entry that is not a host name",
                Hosts::isHost);
    }

    /** Browsers send an origin without a path, in lower case. */
    private static boolean isOrigin(String text) {
        if (text.equals(ANY)) {
            return true;
        }
        try {
            URI uri = new URI(text);
            return uri.getHost() != null
                    && uri.getScheme() != null
                    && text.equals(uri.getScheme() + "://" + uri.getRawAuthority())
                    && uri.getRawUserInfo() == null;
        } catch (URISyntaxException e) {
            return false;
        }
    }
}
