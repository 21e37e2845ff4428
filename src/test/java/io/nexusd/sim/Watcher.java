package io.nexusd.sim;

import io.nexusd.client.NexusdClient;
import io.nexusd.client.ReceivedMessage;
import io.nexusd.client.RetainedChange;
import io.nexusd.client.RetainedMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/** An application with a map of retained messages, which records the changes. */
final class Watcher {
    final Application application;

    final List<RetainedChange> changes = new ArrayList<>();
    private int taken;

    /** Null until it is loaded. */
    RetainedMap map;

    /** Waits until the map is loaded. */
    Watcher(Simulation sim, String filter, int... indexes) {
        application = sim.application(indexes);
        map = application.await(client -> client.watchRetainedAsync(filter, changes::add));
    }

    /** Returns at once, and tries to load the map until it succeeds. */
    Watcher(Application application, String filter) {
        this.application = application;
        application.call(client -> load(client, filter));
    }

    private CompletionStage<?> load(NexusdClient client, String filter) {
        return client.watchRetainedAsync(filter, changes::add).whenComplete((loaded, failure) -> {
            map = loaded;
            if (failure != null) {
                load(client, filter);
            }
        });
    }

    boolean isLive() {
        return map != null && map.isLive();
    }

    Map<String, String> texts() {
        Map<String, String> texts = new TreeMap<>();
        map.forEach((topic, value) -> texts.put(topic, value.text()));
        return texts;
    }

    /** The changes since the last call, such as {@code set a/b on}. */
    List<String> news() {
        List<String> news = changes.stream().skip(taken).map(Watcher::text).toList();
        taken = changes.size();
        return news;
    }

    private static String text(RetainedChange change) {
        return (change.kind().name().toLowerCase(Locale.ROOT) + " " + change.topic() + " "
                        + change.value().map(ReceivedMessage::text).orElse(""))
                .strip();
    }
}
