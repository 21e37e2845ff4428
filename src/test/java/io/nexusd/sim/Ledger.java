package io.nexusd.sim;

import io.nexusd.client.ReceivedMessage;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.Topic;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** What the applications have published and got. */
final class Ledger {
    /** A group of workers, which is owed what is published from a time on. */
    static final class Group {
        final String name;
        final String filter;
        final Map<Publication, List<Worker.Run>> done = new LinkedHashMap<>();
        /** All runs, whatever their outcome, in the order of their starts. */
        final Map<Publication, List<Worker.Run>> runs = new LinkedHashMap<>();
        /** The jobs that an operator has asked to delete. */
        final Set<Publication> deleted = new HashSet<>();

        long sinceNs;

        Group(String name, String filter, long sinceNs) {
            this.name = name;
            this.filter = filter;
            this.sinceNs = sinceNs;
        }

        boolean isOwed(Publication job) {
            return job.sentNs >= sinceNs
                    && Topic.matches(filter, job.topic)
                    && !job.isDuplicate()
                    && !deleted.contains(job);
        }
    }

    private static final int TEXT_BYTES = 32;

    final List<Publisher> publishers = new ArrayList<>();
    final List<Subscriber> subscribers = new ArrayList<>();
    final List<ReferenceModel> models = new ArrayList<>();
    final List<ModelState> states = new ArrayList<>();
    final List<MqttSubscriber> devices = new ArrayList<>();
    final Map<String, Group> groups = new LinkedHashMap<>();
    private final Map<String, Publication> byText = new LinkedHashMap<>();
    private final Map<String, Group> sources = new HashMap<>();
    private final Set<Publication> deadLetters = new HashSet<>();

    /** Counts the runs in another group for this one, because its jobs are moved there. */
    void addTarget(Group source, String target) {
        sources.put(target, source);
    }

    void add(Publication publication) {
        byText.put(publication.text(), publication);
    }

    Group addGroup(String name, String filter, long sinceNs) {
        return sources.containsKey(name)
                ? sources.get(name)
                : groups.computeIfAbsent(name + "/" + filter, key -> new Group(name, filter, sinceNs));
    }

    /** Returns the publish of a payload; null for one that no {@link Publisher} has sent. */
    Publication find(String payload) {
        int padding = payload.indexOf(' ');
        return byText.get(padding < 0 ? payload : payload.substring(0, padding));
    }

    /** Returns the publish of a message; null for one that no {@link Publisher} has sent. */
    Publication find(Envelope message) {
        Bytes payload = message.payload();
        return find(new String(
                payload.array(), payload.offset(), Math.min(TEXT_BYTES, payload.size()), StandardCharsets.US_ASCII));
    }

    /** Returns the group of a shared filter; null if it has neither a declaration nor a {@link Worker}. */
    Group group(String sharedFilter) {
        String key = sharedFilter.substring(sharedFilter.indexOf('/') + 1);
        return sources.getOrDefault(key.substring(0, key.indexOf('/')), groups.get(key));
    }

    Publication onArrival(ReceivedMessage message) {
        Publication publication = find(message.text());
        if (message.headers().containsKey("nexusd-dead-letter-topic")) {
            deadLetters.add(publication);
        }
        return publication;
    }

    Stream<Publication> all() {
        return byText.values().stream();
    }

    /** The publishes that a daemon has answered, and those whose publisher has exited while it waited for that daemon. */
    Stream<Publication> sentTo(Daemon daemon) {
        return all().filter(message -> daemon.equals(
                message.origin == null ? message.publisher.application().daemon() : message.origin));
    }

    /** The publishes that a daemon has answered. */
    Stream<Publication> from(Daemon origin) {
        return all().filter(message -> message.origin == origin);
    }

    /** What was published for a subscriber and has not arrived, confirmed or not. */
    Stream<Publication> absent(Receiver subscriber) {
        return all().filter(message -> !subscriber.received.contains(message) && subscriber.isOwed(message));
    }

    Stream<Publication> undone(Group group) {
        return all().filter(job ->
                job.isConfirmed() && !group.done.containsKey(job) && !deadLetters.contains(job) && group.isOwed(job));
    }

    Stream<Publication> missing() {
        return Stream.concat(
                subscribers.stream().flatMap(this::absent).filter(Publication::isConfirmed),
                groups.values().stream().flatMap(this::undone));
    }

    boolean isComplete() {
        return missing().findAny().isEmpty();
    }
}
