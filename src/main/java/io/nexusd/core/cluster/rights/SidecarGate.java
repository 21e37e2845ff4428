package io.nexusd.core.cluster.rights;

import io.nexusd.model.BoundedMap;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.security.Access;
import io.nexusd.security.Caller;
import io.nexusd.security.Refusal;
import io.nexusd.security.SidecarRights;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Applies the rights of restricted sidecars in the router. Whatever concerns another node passes unchanged. Does no I/O. Not thread-safe. */
public final class SidecarGate {
    private static final int MAX_REFUSED = 8192;

    private record Member(String host, Sidecar sidecar) {}

    private final NodeId self;
    private final BiConsumer<Caller, Refusal> audit;
    private final Map<NodeId, Member> members = new HashMap<>();
    private final Set<NodeId> refused = BoundedMap.newSet(MAX_REFUSED);
    private final Function<String, List<String>> groupsOf;
    private Access access;
    /** The rights that the other nodes apply to this one; empty unless it is restricted. */
    private Optional<SidecarRights> own;

    /** Creates a gate that asks {@code groupsOf} for the known groups of a topic. */
    public SidecarGate(
            NodeId self, Access access, Function<String, List<String>> groupsOf, BiConsumer<Caller, Refusal> audit) {
        this.groupsOf = groupsOf;
        this.self = self;
        this.access = access;
        this.audit = audit;
        own = ownRights(access);
    }

    private static Optional<SidecarRights> ownRights(Access access) {
        return access.ownPrincipal()
                .map(caller -> new SidecarRights(caller.principal(), "", access, (same, refusal) -> {}));
    }

    public void onUp(NodeIdentity peer) {
        if (peer.isRestricted()) {
            members.put(
                    peer.id(), member(peer.id(), peer.principal(), peer.mesh().host(), new HashSet<>()));
        }
    }

    public void onDown(NodeId id) {
        members.remove(id);
    }

    private Member member(NodeId id, String principal, String host, Set<String> grantedGroups) {
        SidecarRights rights = new SidecarRights(principal, host, access, (caller, refusal) -> {
            refused.add(id);
            audit.accept(caller, refusal);
        });
        return new Member(host, new Sidecar(id, self, rights, grantedGroups, groupsOf));
    }

    /** Applies other rules; returns whether they may change the rights of a sidecar. */
    public boolean apply(Access changed) {
        if (access.treatsSidecarsLike(changed)) {
            return false;
        }
        access = changed;
        own = ownRights(changed);
        members.replaceAll((id, old) -> member(
                id,
                old.sidecar().rights().principal(),
                old.host(),
                old.sidecar().grantedGroups()));
        return true;
    }

    /** The sidecars that were refused something since the last call. They may have got a change of the rules before this node. */
    public List<NodeId> takeRefused() {
        List<NodeId> taken = List.copyOf(refused);
        refused.clear();
        return taken;
    }

    /**
     * Returns what passes of a note that has arrived.
     *
     * @param principal that of the sender's certificate; empty unless it is restricted
     */
    public Optional<Note> from(NodeId sender, String principal, Note note) {
        if (principal.isEmpty()) {
            return Optional.of(note);
        }
        Member member =
                members.containsKey(sender) ? members.get(sender) : member(sender, principal, "", new HashSet<>());
        return NoteRights.from(member.sidecar(), note);
    }

    /** The answer to a note of which nothing has passed; empty unless its sender waits for one. */
    public Optional<Note> answerToRefused(NodeId sender, Note note) {
        return Optional.ofNullable(members.get(sender))
                .filter(member -> note.hasStoreRetained())
                .map(member -> LogNotes.storeDenied(member.sidecar(), note.getStoreRetained()));
    }

    /** Whether a member accepts a message that a member of a group on this node has left behind. */
    public boolean acceptsReturned(NodeId receiver, Envelope message) {
        if (own.isEmpty() || message.source().equals(self.value())) {
            return true;
        }
        Member member = members.get(receiver);
        return (member != null && member.sidecar().rights().isSibling())
                || own.get().admitsPublishing(message);
    }

    /** The restricted members that may publish on no topic of these filters. */
    public Set<NodeId> barredFrom(List<String> filters) {
        return members.entrySet().stream()
                .filter(member ->
                        filters.stream().noneMatch(member.getValue().sidecar().rights()::mayPublishWithin))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /** Returns what passes of a note for a member. */
    public Optional<Note> to(NodeId receiver, Note note) {
        Member member = members.get(receiver);
        return member == null ? Optional.of(note) : NoteRights.to(member.sidecar(), note);
    }

    public boolean isRestricted(NodeId id) {
        return members.containsKey(id);
    }

    /** The filters by which messages are routed to a member.  */
    public List<String> interest(NodeId id, List<String> announced) {
        Member member = members.get(id);
        return member == null
                ? announced
                : Sidecar.only(announced, member.sidecar().rights()::admitsReading);
    }

    public boolean mayRead(NodeId id, String topic) {
        Member member = members.get(id);
        return member == null || member.sidecar().rights().mayRead(topic);
    }

    public boolean mayRetain(NodeId id, String topic) {
        Member member = members.get(id);
        return member == null || member.sidecar().rights().mayRetain(topic);
    }
}
