package io.nexusd.core.retained;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Retention;
import io.nexusd.bus.Retention.Version;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.PresentValues;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Keeps departed values from returning. A node remembers only the last departures, and a peer that was away still has the values. So a
 * fetched value that is older than a forgotten departure counts only when its host confirms it. Lives on the event loop of the router.
 */
final class PresenceChecks {
    private static final int MAX_HOSTS = 1024;

    /** For this long, the values of a host that cannot be asked are taken from others. */
    private static final long UNCHECKED_NS = 30_000_000_000L;

    private final Bus bus;
    private final NodeId self;
    private final RetainedStore store;
    private final Consumer<Envelope> onChecked;
    private final Runnable compareAgain;

    /** By host and topic. Each host with an entry has a request in flight. */
    private final Map<String, Map<String, Version>> waiting = new HashMap<>();

    private final Map<String, Long> failedNs = new BoundedMap<>(MAX_HOSTS);
    private Consumer<Envelope> onOwnValue = value -> {};
    private int size;

    /** Passes to {@code onChecked} each value that its host has, and a departure for each other one. */
    PresenceChecks(Bus bus, NodeId self, RetainedStore store, Consumer<Envelope> onChecked, Runnable compareAgain) {
        this.bus = bus;
        this.self = self;
        this.store = store;
        this.onChecked = onChecked;
        this.compareAgain = compareAgain;
    }

    /** Sets the receiver of the values of this node that only a peer still has. */
    void onOwnValue(Consumer<Envelope> receiver) {
        onOwnValue = receiver;
    }

    int size() {
        return size;
    }

    /** Returns whether a fetched message may have departed, and begins its check. */
    boolean holdsBack(Envelope message) {
        String host = message.source();
        if (!store.mayHaveDeparted(message) || host.isEmpty() || host.length() > NodeId.MAX_LENGTH) {
            return false;
        }
        if (host.equals(self.value())) {
            onOwnValue.accept(message);
            return true;
        }
        if (size >= Retention.MAX_VERSIONS
                || (failedNs.containsKey(host) && System.nanoTime() - failedNs.get(host) < UNCHECKED_NS)) {
            return false;
        }
        boolean isIdle = !waiting.containsKey(host);
        Map<String, Version> ofHost = waiting.computeIfAbsent(host, first -> new LinkedHashMap<>());
        size += ofHost.put(message.topic(), RetainedStore.version(message)) == null ? 1 : 0;
        if (isIdle) {
            ask(host, ofHost);
        }
        return true;
    }

    private void ask(String host, Map<String, Version> ofHost) {
        if (ofHost.isEmpty()) {
            waiting.remove(host);
            return;
        }
        List<String> asked =
                ofHost.keySet().stream().limit(Retention.MAX_TOPICS_ASKED).toList();
        bus.request(Retention.FETCH_MESSAGES, new Retention.FetchMessages(new NodeId(host), asked))
                .onFailure(e -> {
                    size -= waiting.remove(host).size();
                    failedNs.put(host, System.nanoTime());
                    compareAgain.run();
                })
                .onSuccess(answer -> {
                    int before = ofHost.size();
                    answer.envelopes().stream()
                            .filter(value -> ofHost.remove(value.topic()) != null)
                            .forEach(onChecked);
                    // A response has a limit, so only an empty one shows that the host has none of the topics.
                    if (ofHost.size() == before) {
                        asked.forEach(topic -> onChecked.accept(departure(ofHost.remove(topic))));
                    }
                    size -= before - ofHost.size();
                    ask(host, ofHost);
                });
    }

    private static Envelope departure(Version value) {
        return RetainedSync.clearing(new Version(
                value.topic(),
                value.timestampMs() + 1,
                value.source(),
                PresentValues.departureId(value.messageId()),
                true));
    }
}
