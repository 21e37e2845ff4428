package io.nexusd.config.schema;

import io.nexusd.model.Endpoint;
import io.nexusd.model.IpAddress;
import io.nexusd.model.PeerName;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The value types of keys that list other nodes. */
public final class PeerListTypes {
    /** The limit for one list. DNS names can stand for any number of nodes. */
    public static final int MAX_ENDPOINTS = 1000;

    private static final int MAX_SHOWN_ITEMS = 10;

    private PeerListTypes() {}

    /** Endpoints separated by commas. Empty items and duplicates are ignored. */
    public static ValueType<List<Endpoint>> endpoints() {
        return list(
                "host:port or [ipv6]:port, several separated by commas, at most " + MAX_ENDPOINTS,
                PeerListTypes::endpoint);
    }

    private static ParseResult<Endpoint> endpoint(String text) {
        try {
            Endpoint endpoint = Endpoint.parse(text, SafeValue.quoted(text));
            if (IpAddress.parse(endpoint.host()).filter(IpAddress::lacksZone).isPresent()) {
                return ParseResult.failed(SafeValue.quoted(text)
                        + " is a link-local address without an interface (write [" + endpoint.host() + "%eth0]:"
                        + endpoint.port() + " with the name of the interface)");
            }
            return Hosts.isHost(endpoint.host())
                    ? ParseResult.of(endpoint)
                    : ParseResult.failed(SafeValue.quoted(text) + " has no valid host");
        } catch (IllegalArgumentException e) {
            return ParseResult.failed(e.getMessage());
        }
    }

    /** Endpoints or names of DNS services. A port after the name of a service is ignored. */
    public static ValueType<List<PeerName>> peerNames() {
        return list(
                "host:port, [ipv6]:port or a service such as _mesh._tcp.name, several separated by commas, at most "
                        + MAX_ENDPOINTS,
                text -> {
                    if (text.startsWith("_")) {
                        String name = text.replaceFirst(":[0-9]{1,5}$", "");
                        return Hosts.isHost(name)
                                ? ParseResult.of(new PeerName(name, 0))
                                : ParseResult.failed(SafeValue.quoted(text) + " is not the name of a service");
                    }
                    ParseResult<Endpoint> endpoint = endpoint(text);
                    return endpoint.value()
                            .map(found -> ParseResult.of(new PeerName(found.host(), found.port())))
                            .orElseGet(() -> ParseResult.failed(endpoint.problem()));
                });
    }

    /** Items separated by commas. */
    private static <T> ValueType<List<T>> list(String rule, Function<String, ParseResult<T>> item) {
        return new ValueType<>() {
            @Override
            public ParseResult<List<T>> parse(String text) {
                return parseList(text, item);
            }

            @Override
            public String rule() {
                return rule;
            }

            @Override
            public String text(List<T> value) {
                return value.stream().map(String::valueOf).collect(Collectors.joining(","));
            }

            @Override
            public boolean isList() {
                return true;
            }
        };
    }

    private static <T> ParseResult<List<T>> parseList(String text, Function<String, ParseResult<T>> read) {
        Set<T> values = new LinkedHashSet<>();
        List<String> problems = new ArrayList<>();
        List<String> items = Stream.of(text.split(",", -1))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
        if (items.size() > MAX_ENDPOINTS) {
            return ParseResult.failed("has " + items.size() + " endpoints");
        }
        for (String item : items) {
            ParseResult<T> parsed = read.apply(item);
            parsed.value().ifPresentOrElse(values::add, () -> problems.add(parsed.problem()));
        }
        if (problems.isEmpty()) {
            return ParseResult.of(List.copyOf(values));
        }
        String more = problems.size() > MAX_SHOWN_ITEMS ? "; and " + (problems.size() - MAX_SHOWN_ITEMS) + " more" : "";
        return ParseResult.failed(
                "has errors: " + problems.stream().limit(MAX_SHOWN_ITEMS).collect(Collectors.joining("; ")) + more);
    }
}
