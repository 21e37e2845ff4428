package io.nexusd.core.publish;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Routing;
import io.nexusd.bus.Routing.OverflowCount;
import io.nexusd.bus.Routing.Published;
import io.nexusd.model.Envelope;
import io.nexusd.model.Settings;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Combines the messages of all unary publishes, or short reads of MQTT connections, in one turn of the event loop into one bus message. In: messages of calls. Out: PUBLISH, and
 * to each call the result for its messages. The router answers for the plain calls first, so that they wait for no other call's disk. Used on one event loop.
 */
public final class PublishCoalescer {
    private record Part(int count, Promise<Published> promise) {}

    private final Vertx vertx;
    private final Bus bus;
    private final Supplier<Settings> settings;
    private List<Envelope> envelopes = new ArrayList<>();
    private List<Part> parts = new ArrayList<>();
    private final List<Routing.Source> sources = new ArrayList<>();

    public PublishCoalescer(Vertx vertx, Bus bus, Supplier<Settings> settings) {
        this.settings = settings;
        this.vertx = vertx;
        this.bus = bus;
    }

    /** Publishes messages at the end of the turn. The future completes like the reply to PUBLISH. */
    public Future<Published> join(List<Envelope> messages, int publisher) {
        // With the policy block the reply waits for the slowest receiver of all messages, so calls are not joined.
        if (settings.get().delivery().backpressurePolicy() == Settings.BackpressurePolicy.BLOCK) {
            return sendAlone(messages, publisher);
        }
        if (parts.isEmpty()) {
            vertx.runOnContext(v -> flush());
        }
        Part part = new Part(messages.size(), Promise.promise());
        envelopes.addAll(messages);
        parts.add(part);
        sources.add(new Routing.Source(publisher, messages.size()));
        return part.promise().future();
    }

    /** Publishes messages at once, after the collected ones. */
    public Future<Published> sendAlone(List<Envelope> messages, int publisher) {
        flush();
        return bus.request(Routing.PUBLISH, new Routing.Publish(messages, publisher));
    }

    /** Publishes the collected messages at once. To be called before a message that is not collected, which must not overtake them. */
    public void flush() {
        if (!parts.isEmpty()) {
            send();
        }
    }

    private void send() {
        List<Part> sent = parts;
        Routing.Publish publish = new Routing.Publish(envelopes, sources);
        sources.clear();
        parts = new ArrayList<>();
        envelopes = new ArrayList<>();
        answer(sent, bus.request(Routing.PUBLISH, publish));
    }

    private void answer(List<Part> sent, Future<Published> reply) {
        reply.onSuccess(published -> complete(sent, published))
                .onFailure(e -> sent.forEach(part -> part.promise().fail(e)));
    }

    private void complete(List<Part> sent, Published published) {
        List<Integer> pending =
                published.pending().map(Routing.Pending::sources).orElse(List.of());
        published
                .pending()
                .ifPresent(others ->
                        answer(pending.stream().map(sent::get).toList(), bus.request(Routing.PENDING_OUTCOME, others)));
        int first = 0;
        int skipped = 0;
        for (int i = 0; i < sent.size(); i++) {
            if (skipped < pending.size() && pending.get(skipped) == i) {
                skipped++;
            } else {
                Part part = sent.get(i);
                part.promise().complete(of(first, part.count(), published));
                first += part.count();
            }
        }
    }

    private static Published of(int first, int count, Published published) {
        int end = first + count;
        List<OverflowCount> full = published.overflows().isEmpty()
                ? List.of()
                : published.overflows().stream()
                        .filter(at -> at.index() >= first && at.index() < end)
                        .map(at -> new OverflowCount(at.index() - first, at.dropped(), at.blocked(), at.waiting()))
                        .toList();
        List<Routing.Refused> refused = published.refused().isEmpty()
                ? List.of()
                : published.refused().stream()
                        .filter(at -> at.index() >= first && at.index() < end)
                        .map(at -> new Routing.Refused(at.index() - first, at.reason(), at.cause()))
                        .toList();
        List<Integer> jobs = published.jobs().isEmpty()
                ? List.of()
                : IntStream.range(0, count)
                        .filter(at -> Collections.binarySearch(published.jobs(), first + at) >= 0)
                        .boxed()
                        .toList();
        List<Routing.Missed> missed = published.missed().isEmpty()
                ? List.of()
                : published.missed().stream()
                        .filter(at -> at.index() >= first && at.index() < end)
                        .map(at -> new Routing.Missed(at.index() - first, at.group()))
                        .toList();
        List<Routing.Repeat> repeats = published.repeats().isEmpty()
                ? List.of()
                : published.repeats().stream()
                        .filter(one -> one.index() >= first && one.index() < end)
                        .map(one -> new Routing.Repeat(one.index() - first, one.messageId(), one.isDuplicate()))
                        .toList();
        return new Published(
                published.receivers().subList(first, end), full, refused, jobs, published.copies(), missed, repeats);
    }
}
