package io.nexusd.frontend.http;

import java.util.List;

/**
 * The configured rules for HTTP requests.
 *
 * @param enabled whether they are served
 * @param origins the origins of web pages that may send requests; {@code *} stands for all
 * @param hostNames further names under which requests may come from this host
 * @param maxPayloadBytes the largest payload of a message
 * @param maxMetadataBytes the largest size of the headers of a request
 */
public record HttpRules(
        boolean enabled, List<String> origins, List<String> hostNames, int maxPayloadBytes, int maxMetadataBytes) {
    public HttpRules {
        origins = List.copyOf(origins);
        hostNames = List.copyOf(hostNames);
    }
}
