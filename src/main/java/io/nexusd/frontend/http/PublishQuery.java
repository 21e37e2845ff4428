package io.nexusd.frontend.http;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The query of a request that publishes. Each parameter stands for a header, for senders that can be given only a URL.
 *
 * @param headers the headers for which the parameters stand
 * @param ignored the names of other parameters, which senders of webhooks add for their own purposes
 */
record PublishQuery(List<Map.Entry<String, String>> headers, List<String> ignored) {
    static final Set<String> PARAMETERS = Set.of(
            "retain",
            "ttl_ms",
            "correlation_id",
            "wait_for",
            "wait_timeout_ms",
            "require_job",
            "delay_ms",
            "deliver_at",
            "dedup_id",
            "order_key",
            "keep_ms",
            "keep_group");

    /** Names that are meant for this API, also if they are misspelled. */
    private static final Pattern OWN = Pattern.compile(
            "(?i)retain|ttl|correlation|wait|nexusd|dedup|delay([_-]?(ms|s|secs?|seconds))?(=|$)|deliver[_-]?at|order(ing)?[_-]?key|require[_-]?job|keep[_-]?(ms|group)");

    /**
     * Decodes a query, which is null for none.
     *
     * @throws io.nexusd.codec.GrpcStatusException INVALID_ARGUMENT for a misspelled parameter
     */
    static PublishQuery of(String query) {
        List<Map.Entry<String, String>> headers = new ArrayList<>();
        List<String> ignored = new ArrayList<>();
        for (String pair : query == null ? new String[0] : query.split("&", -1)) {
            if (OWN.matcher(pair).lookingAt()) {
                UrlText.parameters(
                                pair.equals("retain") || pair.equals("require_job") ? pair + "=true" : pair, PARAMETERS)
                        .forEach((name, values) -> headers.add(
                                Map.entry("nexusd-" + name.replace('_', '-'), HttpExchange.latin1(values.get(0)))));
            } else if (!pair.isEmpty()) {
                ignored.add(pair.split("=", 2)[0]);
            }
        }
        return new PublishQuery(headers, ignored);
    }
}
