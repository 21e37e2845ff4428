package io.nexusd.core.cluster.rights;

import io.nexusd.codec.PackedCodec;
import io.nexusd.model.NodeId;
import io.nexusd.model.Packed;
import io.nexusd.proto.notes.Wire;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.security.SidecarRights;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A restricted sidecar as the rules for notes see it.
 *
 * @param self the node that applies the rules
 * @param grantedGroups the groups of which it has got jobs, on which it may report even after it has lost the right to them
 * @param groupsOf the groups of a topic that this node knows
 */
record Sidecar(
        NodeId id,
        NodeId self,
        SidecarRights rights,
        Set<String> grantedGroups,
        Function<String, List<String>> groupsOf) {
    boolean is(String node) {
        return id.value().equals(node);
    }

    /** Passes a note on a condition, and otherwise audits it. */
    Optional<Note> require(boolean condition, Note note) {
        return passIf(condition || rights.refuse(note.getKindCase().name().toLowerCase(Locale.ROOT)), note);
    }

    static Optional<Note> passIf(boolean condition, Note note) {
        return condition ? Optional.of(note) : Optional.empty();
    }

    /** Whether it is the source of some messages, and may publish them. */
    boolean admitsPublishing(Packed messages) {
        return (is(messages.source()) || rights.refuse("source"))
                && messages.split().stream().allMatch(one -> rights.admitsPublishing(one.unpack()));
    }

    /** Why it may not publish one of some messages; empty if it may publish all. */
    Optional<String> denialOfPublishing(Packed messages) {
        return messages.split().stream()
                .flatMap(one -> rights.denialOfPublishing(one.unpack()).stream())
                .findFirst();
    }

    /** Whether it may read all of some messages. An empty topic repeats the one before. */
    boolean admitsReading(List<Wire.Packed> messages) {
        return messages.stream().allMatch(one -> one.getTopic().isEmpty() || rights.admitsReading(one.getTopic()));
    }

    static List<Wire.Packed> messages(List<Wire.Packed> all, Predicate<Packed> condition) {
        return PackedCodec.encode(only(PackedCodec.decode(all, 0), condition), 0);
    }

    static <T> List<T> only(List<T> all, Predicate<T> condition) {
        return all.stream().filter(condition).toList();
    }
}
