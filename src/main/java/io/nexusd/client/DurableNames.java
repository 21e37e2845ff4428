package io.nexusd.client;

import java.util.List;

/**
 * The names of some durable subscriptions.
 *
 * @param away those without a subscriber; the one that had a subscriber last comes first
 * @param connected those with a subscriber
 */
public record DurableNames(List<String> away, List<String> connected) {
    /** Copies both lists. */
    public DurableNames {
        away = List.copyOf(away);
        connected = List.copyOf(connected);
    }
}
