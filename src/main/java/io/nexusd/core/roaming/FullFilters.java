package io.nexusd.core.roaming;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.cluster.Parts;
import io.nexusd.model.BoundedMap;
import io.nexusd.model.ClientIdPattern;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.ShellWord;
import io.nexusd.model.Topic;
import io.nexusd.proto.notes.Wire.FullSessions;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.telemetry.SafeText;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The filters of the full sessions of the mesh, whose publishers every node refuses. A node repeats its own while they are full, and those of
 * others lapse, so a lost note stops no topic for long. Does no I/O. Not thread-safe.
 */
final class FullFilters {
    private static final long REPEAT_NS = 5_000_000_000L;
    static final long LAPSE_NS = 3 * REPEAT_NS;
    private static final int NOTE_BYTES = 64 * 1024;
    /** For the filters of all other nodes together. Further ones are ignored, and their sessions use the reserve of their nodes. */
    private static final long MAX_BYTES = 4L << 20;

    private static final int ENTRY_BYTES = 200;
    private static final int CACHED_TOPICS = 64;

    /** What an entry stops. Sessions with the same filter may have different rights. */
    private record Topics(String filter, List<String> denied, boolean isMqtt) {
        Topics(FullSessions.Filter full) {
            this(full.getFilter(), full.getDeniedList(), full.getMqtt());
        }
    }

    private record Key(NodeId node, Topics topics) {}

    private record Stated(FullSessions.Filter filter, long atNs) {}

    private final NotePeers peers;
    private final Map<Key, Stated> ofOthers = new LinkedHashMap<>();
    private final Map<String, Optional<String>> reasonsByTopic = new BoundedMap<>(CACHED_TOPICS);

    private Map<Topics, FullSessions.Filter> own = Map.of();
    /** All entries by their filters; null after a change. */
    private Map<String, List<FullSessions.Filter>> all = Map.of();

    private List<String> wildcards = List.of();
    private long repeatedNs;
    private long otherBytes;

    FullFilters(NotePeers peers) {
        this.peers = peers;
    }

    /** Replaces the filters of the sessions of this node. */
    void setOwn(List<FullSessions.Filter> filters) {
        Map<Topics, FullSessions.Filter> before = own;
        own = new LinkedHashMap<>();
        filters.forEach(one -> own.put(new Topics(one), withPlainName(one)));
        all = null;
        Set<String> freed = before.keySet().stream()
                .filter(topics -> !own.containsKey(topics))
                .map(Topics::filter)
                .collect(Collectors.toCollection(LinkedHashSet::new));
        if (!freed.isEmpty()) {
            for (List<String> part : Parts.of(List.copyOf(freed), String::length, NOTE_BYTES)) {
                peers.waves().tell(note(FullSessions.newBuilder().addAllFreed(part)));
            }
        }
        notes(own.values().stream()
                        .filter(one -> freed.contains(one.getFilter()) || !one.equals(before.get(new Topics(one))))
                        .toList())
                .forEach(peers.waves()::tell);
    }

    /** Leaves out a name that an error cannot show as it is. */
    private static FullSessions.Filter withPlainName(FullSessions.Filter filter) {
        return filter.getName().equals(SafeText.excerpt(filter.getName()))
                ? filter
                : filter.toBuilder().clearName().build();
    }

    private static List<Note> notes(Collection<FullSessions.Filter> filters) {
        return filters.isEmpty()
                ? List.of()
                : Parts.of(List.copyOf(filters), FullSessions.Filter::getSerializedSize, NOTE_BYTES).stream()
                        .map(part -> note(FullSessions.newBuilder().addAllFull(part)))
                        .toList();
    }

    private static Note note(FullSessions.Builder content) {
        return Note.newBuilder().setFullSessions(content).build();
    }

    void onNote(NodeId from, FullSessions note) {
        if (note.getFreedCount() > 0) {
            Set<String> freed = Set.copyOf(note.getFreedList());
            forget(entry -> entry.getKey().node().equals(from)
                    && freed.contains(entry.getKey().topics().filter()));
        }
        for (FullSessions.Filter filter : note.getFullList()) {
            Key key = new Key(from, new Topics(filter));
            Stated stated = new Stated(withPlainName(filter), peers.clock().nowNs());
            if (otherBytes - bytes(ofOthers.get(key)) + bytes(stated) <= MAX_BYTES) {
                otherBytes += bytes(stated) - bytes(ofOthers.put(key, stated));
            }
        }
        all = null;
    }

    private static long bytes(Stated stated) {
        return stated == null ? 0 : ENTRY_BYTES + 2L * stated.filter().getSerializedSize();
    }

    /** A member is new, or notes to it may have been lost. */
    void onReset(NodeId peer) {
        notes(own.values()).forEach(note -> peers.send(peer, note));
    }

    void onDown(NodeId peer) {
        forget(entry -> entry.getKey().node().equals(peer));
    }

    /** To be called about once a second. */
    void tick() {
        long nowNs = peers.clock().nowNs();
        forget(entry -> nowNs - entry.getValue().atNs() > LAPSE_NS);
        if (own.isEmpty() || nowNs - repeatedNs >= REPEAT_NS) {
            repeatedNs = nowNs;
            notes(own.values()).forEach(peers.waves()::tell);
        }
    }

    private void forget(Predicate<Map.Entry<Key, Stated>> condition) {
        if (!ofOthers.isEmpty() && ofOthers.entrySet().removeIf(condition)) {
            otherBytes =
                    ofOthers.values().stream().mapToLong(FullFilters::bytes).sum();
            all = null;
        }
    }

    long heldBytes() {
        return otherBytes + (long) ENTRY_BYTES * own.size();
    }

    /** Why a publish is refused, with the remedy; empty unless a full session wants it. */
    Optional<String> refusal(Envelope message) {
        if (all == null) {
            index();
        }
        return all.isEmpty() || !StoredPromise.covers(message)
                ? Optional.empty()
                : reasonsByTopic.computeIfAbsent(message.topic(), this::reason);
    }

    private void index() {
        all = Stream.concat(own.values().stream(), ofOthers.values().stream().map(Stated::filter))
                .collect(
                        Collectors.groupingBy(FullSessions.Filter::getFilter, LinkedHashMap::new, Collectors.toList()));
        wildcards = all.keySet().stream().filter(Topic::hasWildcard).toList();
        reasonsByTopic.clear();
    }

    private Optional<String> reason(String topic) {
        return Stream.concat(Stream.of(topic), wildcards.stream().filter(filter -> Topic.matches(filter, topic)))
                .flatMap(filter -> all.getOrDefault(filter, List.of()).stream())
                .filter(full -> !full.getMqtt() || !Topic.isHiddenFromMqtt(full.getFilter(), topic))
                .filter(full -> full.getDeniedList().stream().noneMatch(denied -> Topic.matches(denied, topic)))
                .findFirst()
                .map(FullFilters::text);
    }

    private static String text(FullSessions.Filter full) {
        String kind = full.getMqtt() ? "MQTT session" : "durable subscription";
        String command = full.getMqtt() ? "nexusd-cli MQTT" : "nexusd-cli DURABLES";
        String name = full.getName();
        String subject = name.isEmpty() ? "a full " + kind : "the full " + kind + " '" + name + "'";
        String ending = name.isEmpty()
                ? "find it with `" + command + "` and end it"
                : "end it with `" + command + (full.getMqtt() ? " END " : " DELETE ")
                        + ShellWord.first(ClientIdPattern.literal(name)) + "`";
        return "the message is not published, because " + subject
                + " wants this topic; try again when its subscriber has caught up, " + ending
                + " if it is unused, or give its node more room (data.max-bytes)";
    }
}
