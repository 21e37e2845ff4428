package io.nexusd.core.roaming;

import io.nexusd.bus.Roaming;
import io.nexusd.bus.Roaming.Cause;
import io.nexusd.bus.Roaming.Claim;
import io.nexusd.bus.Roaming.Decided;
import io.nexusd.bus.Roaming.DueWill;
import io.nexusd.bus.Roaming.Loaded;
import io.nexusd.bus.Roaming.Outcome;
import io.nexusd.bus.Roaming.Parcel;
import io.nexusd.bus.Roaming.Protection;
import io.nexusd.bus.Roaming.Release;
import io.nexusd.bus.Roaming.Released;
import io.nexusd.core.cluster.Canvass;
import io.nexusd.core.cluster.MeshClock;
import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.roaming.InheritedNames.Spare;
import io.nexusd.model.NodeId;
import io.nexusd.model.NodeIdentity;
import io.nexusd.model.RemovalReason;
import io.nexusd.model.SessionEpochs;
import io.nexusd.proto.notes.Wire.Note;
import io.nexusd.proto.notes.Wire.Seek;
import io.nexusd.proto.notes.Wire.Sought;
import io.nexusd.proto.notes.Wire.Testament;
import io.nexusd.proto.notes.Wire.Testaments;
import io.nexusd.proto.notes.Wire.Title;
import io.nexusd.proto.notes.Wire.Titles;
import io.nexusd.proto.notes.Wire.Verdict;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The part of a node in keeping one session for each client id, and for each name of a subscription. A node that lacks the session of a connecting client asks every member, and
 * the holder passes it on before it answers. Of two searches for one id, the earlier one ends first and then yields, so neither waits for
 * ever. An epoch never yields to an earlier one, so the latest remains. After each input the caller invokes {@link #advance}. Does no I/O. Not thread-safe.
 */
public final class RoamingNode {
    private static final int MAX_UNANSWERED = 65_536;
    /** A session that a higher rank has declined is offered again after this many seconds. */
    private static final int MOVE_UP_TICKS = 5;
    /** The part of the memory limit that endings may take. */
    private static final int ENDINGS_DIVISOR = 32;
    /** Each node that continues a copy of a session lowers its stamp by one. An ending reaches this far beyond its epoch, to void the original too. */
    static final int STANDBY_STEPS = 8;
    /** A node of this age has met the members of its mesh, so one that appears later was cut off. */
    private static final long YOUNG_NS = 30_000_000_000L;
    /** The members that return from a partition within this time share one wave of epochs. */
    private static final long GATHER_NS = 2_000_000_000L;

    /** A member that has been out of reach for less may return with its sessions. Within the time limit of a search. */
    private static final long SILENCE_NS = 8_000_000_000L;

    /** The owner of the state of the sessions. Its methods must not call back into this class. */
    public interface Frontend {
        void onDecided(Decided decided);

        /** Requests a session. {@link RoamingNode#onReleased} follows. */
        void release(Release release);

        void onArrived(Parcel parcel);

        /** A session has come after its client has got a new one. */
        void onOutdated(Parcel parcel);

        void onWillDue(DueWill will);

        /** Another node has published the will of a session of this one. */
        void onWillSpent(Title epoch);

        /** Runs an action when the sessions that have arrived are on disk, which may be never. */
        default void whenStored(Runnable action) {
            afterCommit(isStored -> {
                if (isStored) {
                    action.run();
                }
            });
        }

        /** Tells an action whether the commit of the sessions that have arrived has succeeded. */
        default void afterCommit(Consumer<Boolean> action) {
            action.accept(true);
        }

        /** False while this node stores its sessions at a keeper, and none has their last commit. */
        default boolean isKept() {
            return true;
        }

        /** The nodes for which this one stores a session. */
        default List<NodeId> storedFor(Title wanted) {
            return List.of();
        }

        /** Continues the session of such a node. Unlike the other methods, it may call {@link RoamingNode#onRecovered}. */
        default void takeOver(NodeId holder, Title wanted) {}

        /** This node continues all sessions of another one. */
        default void onTakingOver(NodeId holder) {}

        /** Whether a session that this node takes over is being read from the disk. */
        default boolean isReading(String key) {
            return false;
        }

        /** Whether this node will soon take over a session with its messages. */
        default boolean isAboutToContinue(Title session) {
            return false;
        }

        /** Another node has taken a session. */
        default void onPlaced(Title epoch) {}

        /** That node is known, for a session that is stored. */
        default void onStoredPlaced(Title epoch, NodeId holder) {}

        /** The number of members to expect after a restart has changed. */
        default void onMembers(Roaming.Members members) {}

        /** False while the disk of this node is full or failing. */
        default boolean canStore() {
            return true;
        }

        /** Whether this node has the memory for a stored session of this size, which it may merge into one that it has. */
        default boolean hasRoom(long bytes, boolean isMerged) {
            return true;
        }

        /** An ending is to be stored, or else deleted. */
        default void onEnding(Title ending, boolean isKept) {}
    }

    /** A claim of this node. */
    private final class Search {
        private final Claim claim;
        private final Title epoch;
        private final long firstStamp;
        private final long untilNs;
        private final Canvass canvass = new Canvass(peers);
        /** The members that have answered. */
        private final Set<NodeId> answered = new HashSet<>(0);

        private final Map<NodeId, Testament> spares = new HashMap<>(0);
        /** By holder, the members that store the session for it. */
        private final Map<NodeId, Set<NodeId>> keepersByHolder = new HashMap<>(0);

        private final Set<NodeId> silentHolders = new LinkedHashSet<>(0);
        private boolean isForeign;

        /** The highest stamp under which the same principal is known to have got the id. */
        private long rival;

        Search(Claim claim, long firstStamp, long stamp, long untilNs) {
            this.firstStamp = firstStamp;
            this.claim = claim;
            this.untilNs = untilNs;
            epoch = SessionEpochs.of(claim.key(), claim.owner(), stamp);
        }

        void note(Spare spare) {
            if (spare.copy().getTitle().getOwner().equals(epoch.getOwner())) {
                spares.put(spare.holder(), spare.copy());
            }
        }

        /** The latest copy whose holder has not answered. One that has answered no longer has the name. */
        Optional<Testament> spare() {
            return spares.entrySet().stream()
                    .filter(spare -> !answered.contains(spare.getKey())
                            && !spare.getKey().equals(peers.self()))
                    .map(Map.Entry::getValue)
                    .max(Comparator.comparingLong(copy -> copy.getTitle().getStamp()));
        }

        /** Notes another epoch under the same key, which may be null. */
        void note(Title other) {
            if (other != null && other.getOwner().equals(epoch.getOwner())) {
                rival = Math.max(rival, other.getStamp());
            }
        }
    }

    private record Asked(NodeId by, Seek seek, long atNs) {
        String key() {
            return seek.getTitle().getKey();
        }

        Note question() {
            return Note.newBuilder().setSeek(seek).build();
        }
    }

    private final NotePeers peers;
    private final Frontend frontend;
    private final Holdings holdings;
    private final RivalEpochs rivals;
    private final Endings endings;
    private final Reception reception;
    private final SessionReplication copies;
    private final InheritedWills wills;
    private final SessionReplication nameCopies;
    private final InheritedNames names = new InheritedNames();
    /** When members were first found out of reach. */
    private final Map<NodeId, Long> silentSinceNs = new HashMap<>();
    /** By stamp, the oldest first. There is at most one for each connection. */
    private final Map<Long, Search> searches = new LinkedHashMap<>();

    private final List<Asked> unanswered = new ArrayList<>();
    /** The copies of names that continue only if their mirror, which has their messages, cannot. */
    private final List<Parcel> fallbacks = new ArrayList<>();

    private final long startedNs;
    private Optional<NodeId> mirrorKeeper = Optional.empty();
    private OptionalLong epochsDueNs = OptionalLong.empty();
    private boolean isMoving;
    /** Whether the sessions of this node are stored at a keeper. */
    private boolean isRemote;
    /** When this node last did not lack a server. */
    private long servedNs;

    /** Whether it has had a member that stores sessions, on its disk or at a keeper. */
    private boolean hasMetStore;

    private long ticks;
    /** Null without a disk. */
    private FormerMembers former;

    public RoamingNode(NotePeers peers, Frontend frontend) {
        this.peers = peers;
        this.frontend = frontend;
        endings = new Endings(frontend::onEnding);
        holdings = new Holdings(peers, frontend, endings, this::onGone);
        rivals = new RivalEpochs(peers, holdings, endings);
        copies = new SessionReplication(peers, false);
        nameCopies = new SessionReplication(peers, true);
        reception = new Reception(peers, frontend, holdings, nameCopies);
        wills = new InheritedWills(peers, frontend);
        startedNs = peers.clock().nowNs();
        servedNs = startedNs;
    }

    public void onClaim(Claim claim) {
        long stamp = peers.clock().next();
        searches.put(stamp, new Search(claim, stamp, stamp, peers.clock().nowNs() + 2 * NotePeers.PATIENCE_NS));
    }

    /** Takes the endings from the disk, given the memory limit of the node. */
    public void restoreEndings(List<Title> stored, long limitBytes) {
        stored.forEach(ending -> peers.clock().observe(ending.getStamp()));
        endings.restore(stored, (int) Math.min(Endings.MAX_ENDINGS, limitBytes / ENDINGS_DIVISOR / Endings.BYTES));
    }

    /** A session of this node was ended on purpose. */
    public void onEnded(Roaming.Ended ended) {
        Title epoch = ended.epoch();
        Title ending = SessionEpochs.of(
                epoch.getKey(), epoch.getOwner(), epoch.getStamp() + (ended.isFinal() ? STANDBY_STEPS : 1));
        Title held = holdings.get(epoch.getKey());
        // Its client may have got the next one already.
        rivals.onEnded(
                held != null && held.getOwner().equals(epoch.getOwner()) && held.getStamp() < ending.getStamp()
                        ? held
                        : ending);
    }

    /** The node drains. */
    public void handOver() {
        rivals.handOver();
    }

    public void onRestored(Title epoch) {
        peers.clock().observe(epoch.getStamp());
        holdings.restore(epoch);
    }

    /** This node has a disk, and has restored its sessions. */
    public void onLoaded(Loaded loaded) {
        // The wall clock may have been set back.
        peers.clock().observe(loaded.clock());
        former = new FormerMembers(peers, loaded.members());
        rivals.onLoaded();
    }

    /** This node has no disk, and stores its sessions at a keeper from now on. */
    void onRemote(long limitBytes) {
        isRemote = true;
        restoreEndings(List.of(), limitBytes);
        rivals.onLoaded();
    }

    boolean isRemote() {
        return isRemote;
    }

    void setHasKeeper(boolean hasKeeper) {
        nameCopies.setSuspended(hasKeeper);
    }

    /** The copies of names go where their mirror is, or two nodes would continue them. */
    void setMirrorKeeper(Optional<NodeId> keeper) {
        mirrorKeeper = keeper;
        if (nameCopies.standby().exists()) {
            keeper.ifPresent(nameCopies.standby()::appoint);
        }
    }

    /** Whether this node has the session of the same key and principal. */
    boolean holds(Title session) {
        Title held = holdings.get(session.getKey());
        return held != null && held.getOwner().equals(session.getOwner());
    }

    /** Whether the session with this epoch is known to have been ended on purpose. */
    boolean hasEnded(Title epoch) {
        return endings.after(epoch).isPresent();
    }

    boolean isLeaving(String key) {
        return holdings.isLeaving(key);
    }

    /** Continues a session from the replica of its rows. Unless that may be outdated, a standby has its will. */
    void onRecovered(NodeId holder, Parcel session, Optional<Testament> will, boolean mayBeOutdated) {
        peers.clock().observe(session.epoch().getStamp());
        will.filter(any -> mayBeOutdated).ifPresent(loaded -> wills.onLoaded(holder, loaded));
        Title held = holdings.get(session.epoch().getKey());
        // Without a journal, a merge would repeat the messages that both copies have.
        if (former != null
                || isRemote
                || held == null
                || held.getStamp() < session.epoch().getStamp()) {
            holdings.adopt(session, !mayBeOutdated);
            if (mayBeOutdated && held == null) {
                holdings.markRestored(session.epoch().getKey());
            }
        }
    }

    public void onReleased(Released released) {
        holdings.onReleased(released);
        isMoving |= released.parcel().isPresent();
    }

    public void onProtection(Protection changed) {
        holdings.setProtected(changed.epoch(), changed.isProtected());
    }

    public void onWillChanged(Testament will) {
        copies.onChanged(will);
    }

    public void onNameChanged(Testament state) {
        nameCopies.onChanged(state);
    }

    /** The copy of a name stays while the name is on its way, in case this node dies meanwhile. */
    private void onGone(Title epoch) {
        endings.unpin(epoch);
        if (SessionEpochs.isName(epoch)) {
            nameCopies.onChanged(Testament.newBuilder().setTitle(epoch).build());
        }
    }

    public void onWillPostponed(Testament will) {
        wills.postpone(will);
    }

    /** The number of wills since the start that this node had no room to copy or to keep. */
    public long uncopiedWills() {
        return copies.uncopied() + wills.uncopied();
    }

    /** The number of times since the start that this node had no room to copy a name, or to keep a copy. */
    public long uncopiedNames() {
        return nameCopies.uncopied() + names.uncopied();
    }

    /** The memory of the copies of wills and names, of this node and of others, and of the endings. */
    public long willBytes() {
        return copies.heldBytes() + wills.heldBytes() + nameCopies.heldBytes() + names.heldBytes() + endings.bytes();
    }

    /** The memory of what this node remembers of sessions that have left or arrived. */
    long recordBytes() {
        return holdings.recordBytes();
    }

    /** The memory of the sessions that are on their way from this node, and that of the ones on their way to it. */
    long parcelBytes() {
        return holdings.parcelBytes() + reception.parcelBytes();
    }

    /** Returns whether the note is of a kind that concerns it. */
    public boolean onNote(NodeId from, Note note) {
        switch (note.getKindCase()) {
            case SEEK -> onSeek(from, note.getSeek());
            case SOUGHT -> onSought(from, note.getSought());
            case PIECE -> reception.onPiece(from, note.getPiece(), this::isSought);
            case TAKEN -> holdings.transfers().onConfirmed(from, note.getTaken());
            case SESSION_DECLINED -> onDeclined(from, note.getSessionDeclined());
            case TITLES -> {
                if (note.getTitles().getEndedCount() > 0) {
                    onEndings(note.getTitles().getEndedList());
                } else {
                    onEpochs(from, note.getTitles());
                }
            }
            case TESTAMENTS -> onReplicas(from, note.getTestaments());
            case WILLS_COPIED -> copies.standby().onVerdict(from, note.getWillsCopied());
            case NAMES_COPIED -> nameCopies.standby().onVerdict(from, note.getNamesCopied());
            case EXECUTED -> wills.onExecuted(note.getExecuted());
            default -> {
                return false;
            }
        }
        return true;
    }

    private void onSeek(NodeId from, Seek seek) {
        Title epoch = seek.getTitle();
        peers.clock().observe(epoch.getStamp());
        wills.onClaimed(epoch);
        if (!seek.getClean() && peers.isMember(from)) {
            // The next session takes the ending along.
            endings.of(epoch)
                    .filter(ending -> (former != null || isRemote) && ending.getStamp() < epoch.getStamp())
                    .ifPresent(ending -> peers.send(from, Endings.note(List.of(ending))));
        }
        frontend.storedFor(epoch).stream()
                .filter(holder -> seek.getSilentHoldersList().contains(holder.value()))
                .forEach(holder -> frontend.takeOver(holder, epoch));
        if (!seek.getClean()) {
            holdings.offerOrphan(epoch, from);
        }
        if (unanswered.size() < MAX_UNANSWERED) {
            unanswered.add(new Asked(from, seek, peers.clock().nowNs()));
        }
    }

    private boolean isSought(String key) {
        return searches.values().stream().anyMatch(search -> key.equals(search.epoch.getKey()));
    }

    /** A standby would read the same messages from the logs, and has no room for them either. */
    private void onDeclined(NodeId from, long serial) {
        List<Asked> served = unanswered.stream()
                .filter(asked -> asked.by().equals(from) && holdings.isLeaving(asked.key()))
                .toList();
        holdings.onDeclined(from, serial)
                .filter(stored -> SessionEpochs.isName(stored.epoch()))
                .ifPresent(stored -> nameCopies.onChanged(InheritedNames.afterStored(stored, peers.self())));
        // A node takes every session that it still seeks. Its old question would have the session sent again and again.
        served.stream().filter(asked -> !holdings.isLeaving(asked.key())).forEach(unanswered::remove);
    }

    private void onEndings(List<Title> ended) {
        ended.forEach(wills::onClaimed);
        ended.forEach(names::onHeld);
        ended.forEach(rivals::onEnded);
    }

    private void onReplicas(NodeId from, Testaments changed) {
        if (!changed.getOfNames()) {
            wills.onCopies(from, changed);
        } else if (peers.isMember(from)) {
            names.onCopies(from, changed);
        }
        if (changed.getSerial() != 0) {
            Note.Builder answer = Note.newBuilder();
            Verdict.Builder verdict =
                    changed.getOfNames() ? answer.getNamesCopiedBuilder() : answer.getWillsCopiedBuilder();
            // A full standby keeps those that fit, and warns.
            verdict.setSerial(changed.getSerial()).setAccepted(true);
            peers.send(from, answer);
        }
    }

    private void onSought(NodeId from, Sought sought) {
        Search search = searches.get(sought.getStamp());
        if (sought.hasWill() && search != null) {
            frontend.onWillDue(new DueWill(sought.getWill(), from, 0));
        } else if (sought.hasWill()) {
            wills.postpone(sought.getWill());
        }
        if (search != null && search.canvass.onAnswer(from)) {
            search.isForeign |= sought.getForeign();
            search.answered.add(from);
            if (SessionEpochs.isName(search.epoch) && sought.hasSpare()) {
                search.note(new Spare(new NodeId(sought.getSpareHolder()), sought.getSpare()));
            }
            for (NodeId holder : NodeId.all(sought.getStoredForList())) {
                if (search.keepersByHolder
                        .computeIfAbsent(holder, first -> new HashSet<>())
                        .add(from)) {
                    search.silentHolders.remove(holder);
                }
            }
            if (!sought.getMovedTo().isEmpty()) {
                // That node may have answered before the session reached it.
                search.canvass.repeat(new NodeId(sought.getMovedTo()));
            }
        }
    }

    private void onEpochs(NodeId from, Titles stated) {
        Map<String, Title> byKey = new HashMap<>();
        for (Title epoch : stated.getTitlesList()) {
            peers.clock().observe(epoch.getStamp());
            wills.onClaimed(epoch);
            names.onHeld(from, epoch);
            byKey.put(epoch.getKey(), epoch);
        }
        rivals.onEpochs(from, stated);
        searches.values().forEach(search -> search.note(byKey.get(search.epoch.getKey())));
    }

    /** Gives a new stamp to the searches that seem just earlier than an epoch. Clocks differ, so they may be the later ones. */
    private void restartOvertaken() {
        List<Search> overtaken = new ArrayList<>(0);
        for (Search search : searches.values()) {
            search.note(holdings.get(search.epoch.getKey()));
            if (search.rival > search.epoch.getStamp() && search.rival - search.firstStamp <= MeshClock.SKEW_NS) {
                overtaken.add(search);
            }
        }
        for (Search search : overtaken) {
            long stamp = peers.clock().next();
            searches.remove(search.epoch.getStamp());
            searches.put(stamp, new Search(search.claim, search.firstStamp, stamp, search.untilNs));
        }
    }

    /** A member was added. If it is no neighbour, the epochs are spread unless it has only just joined the mesh of this node. */
    public void onUp(NodeIdentity peer) {
        wills.onUp(peer.id());
        hasMetStore |= peer.hasDisk() || peers.placement().isSidecar(peer.id());
        long nowNs = peers.clock().nowNs();
        boolean isNewcomer = peers.clock().next() - peer.startedAtMs() * 1_000_000 < YOUNG_NS;
        if (peers.isOnDemand(peer.id()) && epochsDueNs.isEmpty() && (!isNewcomer || nowNs - startedNs < YOUNG_NS)) {
            epochsDueNs = OptionalLong.of(nowNs + GATHER_NS);
        }
    }

    /** To be called about once a second. */
    public void tick() {
        wills.tick();
        copies.standby().reconsider();
        if (mirrorKeeper.isEmpty()) {
            nameCopies.standby().reconsider();
        }
        rivals.tick();
        if (fallbacks.isEmpty()) {
            holdings.forgetOld();
        }
        if (++ticks % MOVE_UP_TICKS == 0 && searches.isEmpty()) {
            holdings.moveUp();
        }
        servedNs = peers.placement().lacksServer() ? servedNs : peers.clock().nowNs();
        endings.trim(key -> holdings.get(key) != null || holdings.isLeaving(key));
        if (former != null) {
            former.tick().ifPresent(frontend::onMembers);
        }
        noteSilence();
        if (epochsDueNs.isPresent() && epochsDueNs.getAsLong() - peers.clock().nowNs() <= 0) {
            epochsDueNs = OptionalLong.empty();
            RivalEpochs.notes(holdings.epochs()).forEach(peers.waves()::flood);
        }
    }

    private void noteSilence() {
        silentSinceNs.keySet().removeIf(node -> !peers.isMember(node) || peers.isReachable(node));
        for (NodeId node : peers.members()) {
            if (!peers.isReachable(node) && !peers.isArriving(node)) {
                silentSinceNs.putIfAbsent(node, peers.clock().nowNs());
            }
        }
    }

    /** A member is a new neighbour, or notes to or from it may have been lost. */
    public void onReset(NodeId peer) {
        holdings.transfers().onReset(peer);
        copies.standby().onReset(peer);
        nameCopies.standby().onReset(peer);
        searches.values().forEach(search -> search.canvass.repeat(peer));
        if (peers.isMember(peer)) {
            RivalEpochs.notes(holdings.epochs()).forEach(note -> peers.send(peer, note));
        }
    }

    /** A member was removed. It may have passed sessions to members that have answered already. */
    public void onDown(NodeId peer, RemovalReason reason) {
        wills.onDown(peer, reason);
        List<Parcel> inherited = names.take(peer);
        // A dismissed node still has its names. One that has left had no time to pass these on.
        if (reason != RemovalReason.DISMISSED) {
            inherited.forEach(this::inherit);
        }
        reception.onDown(peer);
        unanswered.removeIf(asked -> asked.by().equals(peer));
        searches.values().forEach(search -> search.canvass.onDown(peer));
    }

    private void inherit(Parcel copy) {
        String key = copy.epoch().getKey();
        if (frontend.isAboutToContinue(copy.epoch())) {
            fallbacks.add(copy);
        } else if (holdings.get(key) == null
                && !holdings.isLeaving(key)
                && endings.after(copy.epoch()).isEmpty()) {
            // This node continues it, or passes it on if it drains.
            holdings.onReturned(copy);
            isMoving = true;
        }
    }

    /** Whether a drain has to wait: sessions are on their way to other nodes, or a node that may be dead has not taken back its copies. */
    public boolean isMoving() {
        return isMoving || names.heldBytes() > 0;
    }

    /** The number of sessions that this node holds or is passing on. */
    public int sessions() {
        return holdings.size() + holdings.leaving();
    }

    /** The number of sessions that have left the frontend and have reached no other node. */
    public int undelivered() {
        return holdings.leaving();
    }

    /** Does what the last inputs allow; returns whether something waits for a timeout. */
    public boolean advance() {
        List<Parcel> waiting = List.copyOf(fallbacks);
        fallbacks.clear();
        waiting.stream()
                .filter(copy -> holdings.get(copy.epoch().getKey()) == null
                        && holdings.movedTo(copy.epoch().getKey()).isEmpty())
                .forEach(this::inherit);
        isMoving = holdings.advance();
        boolean isConfirming = reception.advance();
        noteArrivals();
        boolean isWaiting = advanceSearches();
        rivals.advance();
        return isWaiting || isConfirming;
    }

    private void noteArrivals() {
        List<Title> arrivals = holdings.takeArrivals();
        if (!arrivals.isEmpty()) {
            Set<String> sought = new HashSet<>();
            searches.values().forEach(search -> sought.add(search.epoch.getKey()));
            arrivals.stream().filter(epoch -> !sought.contains(epoch.getKey())).forEach(rivals::onUnasked);
        }
    }

    private boolean advanceSearches() {
        if (peers.isDraining(peers.self())) {
            wills.executeAll();
            // The copies of a node that may be dead must not end with this one.
            names.holders().stream()
                    .filter(holder -> !peers.isReachable(holder))
                    .forEach(holder -> names.take(holder).forEach(this::inherit));
        }
        boolean isCopyingNames = nameCopies.advance();
        boolean isCopying = copies.advance() || isCopyingNames;
        if (searches.isEmpty() && unanswered.isEmpty()) {
            return isMoving || isCopying;
        }
        restartOvertaken();
        Set<NodeId> reachable = new LinkedHashSet<>(searches.isEmpty() ? List.of() : peers.reachable());
        Set<NodeId> expected = new LinkedHashSet<>(reachable);
        if (!searches.isEmpty()) {
            noteSilence();
            silentSinceNs.forEach((node, sinceNs) -> {
                // The sessions of a sidecar are at its keeper too.
                if (peers.clock().nowNs() - sinceNs < SILENCE_NS
                        && !peers.isDraining(node)
                        && !peers.placement().isSidecar(node)) {
                    expected.add(node);
                }
            });
        }
        boolean isComplete =
                searches.isEmpty() || !(peers.isAnyArriving() || peers.joining().expectsNamed());
        Map<String, Title> oldestOpen = new HashMap<>();
        searches.values().removeIf(search -> {
            // A client that wants its session waits for a member that may only have paused.
            Set<NodeId> members = search.claim.isClean() ? reachable : expected;
            boolean isDecided = !oldestOpen.containsKey(search.epoch.getKey()) && decide(search, members, isComplete);
            if (!isDecided) {
                oldestOpen.putIfAbsent(search.epoch.getKey(), search.epoch);
            }
            return isDecided;
        });
        unanswered.removeIf(asked -> answer(asked, oldestOpen.get(asked.key())));
        return isMoving || isCopying || !searches.isEmpty() || !unanswered.isEmpty();
    }

    private boolean decide(Search search, Set<NodeId> reachable, boolean isComplete) {
        Title epoch = search.epoch;
        if (isComplete) {
            turnToKeepers(search, reachable);
        }
        if (frontend.isReading(epoch.getKey()) && search.untilNs - peers.clock().nowNs() > 0) {
            return false;
        }
        Title held = holdings.get(epoch.getKey());
        Outcome outcome = Outcome.GRANTED;
        if (search.rival > epoch.getStamp()) {
            outcome = Outcome.SUPERSEDED;
        } else if (held != null && (!holdings.isRestored(epoch.getKey()) || holdings.excludes(held, epoch))) {
            outcome = holdings.excludes(held, epoch) || holdings.hasOtherHolder(epoch.getKey(), search.claim.resumer())
                    ? Outcome.FOREIGN
                    : Outcome.GRANTED;
        } else if (search.isForeign) {
            outcome = Outcome.FOREIGN;
        } else if (peers.isDraining(peers.self())) {
            // The holder keeps the session and answers like a node without one. A new one would replace it.
            outcome = Outcome.UNDECIDED;
        } else if (holdings.isLeaving(epoch.getKey())
                || !(search.claim.isAssigned() || ask(search, reachable, isComplete))) {
            if (search.untilNs - peers.clock().nowNs() > 0) {
                return false;
            }
            outcome = Outcome.UNDECIDED;
        }
        if (outcome == Outcome.GRANTED) {
            holdings.hold(epoch);
            if (SessionEpochs.isName(epoch)) {
                onNameGranted(search, held == null);
            }
            rivals.onGranted(epoch);
            if (search.claim.isClean() && !search.claim.isAssigned()) {
                // A keeper continues the new session under a lower stamp, which the ending must not void.
                endings.add(
                        isRemote || former != null
                                ? epoch.toBuilder()
                                        .setStamp(epoch.getStamp() - STANDBY_STEPS)
                                        .build()
                                : epoch);
            }
            wills.onClaimed(epoch);
            if (held == null && !search.claim.isAssigned()) {
                // They end their session under this id when they run again.
                silentSinceNs.keySet().forEach(node -> peers.send(node, RivalEpochs.note(List.of(epoch))));
            }
        }
        frontend.onDecided(new Decided(
                search.claim.id(),
                outcome,
                epoch,
                hasMetStore
                        || peers.joining().mayHaveUnmetNodes()
                        || peers.placement().missesEqual()));
        return true;
    }

    /** Asks for the replicas of the holders that cannot answer. */
    private void turnToKeepers(Search search, Set<NodeId> reachable) {
        Predicate<NodeId> isSilent = holder ->
                !holder.equals(peers.self()) && !reachable.contains(holder) && !search.answered.contains(holder);
        frontend.storedFor(search.epoch).stream()
                .filter(isSilent)
                .forEach(holder -> frontend.takeOver(holder, search.epoch));
        search.keepersByHolder.forEach((holder, storing) -> {
            if (isSilent.test(holder)
                    && storing.stream().noneMatch(search.canvass::awaits)
                    && search.silentHolders.add(holder)) {
                storing.forEach(search.canvass::repeat);
            }
        });
    }

    /** Continues a name from its copy if no node has sent it. */
    private void onNameGranted(Search search, boolean isMissing) {
        Title epoch = search.epoch;
        holdings.setHolder(epoch, search.claim.holder());
        if (isMissing) {
            names.find(epoch.getKey()).ifPresent(search::note);
            search.spare().ifPresent(copy -> {
                frontend.onArrived(InheritedNames.parcel(copy));
                // Otherwise the standby would continue it too.

                peers.waves().tell(RivalEpochs.note(List.of(epoch)));
            });
        }
        names.onHeld(epoch);
    }

    /** Asks the members that were not asked yet; returns whether all have answered. */
    private boolean ask(Search search, Set<NodeId> reachable, boolean isComplete) {
        Canvass canvass = search.canvass;
        canvass.giveUp(node -> !reachable.contains(node));
        Seek.Builder seek = Seek.newBuilder()
                .setTitle(search.epoch)
                .setClean(search.claim.isClean())
                .setResumer(search.claim.resumer())
                .addAllSilentHolders(
                        search.silentHolders.stream().map(NodeId::value).toList());
        canvass.ask(
                reachable.stream()
                        .filter(node -> !canvass.awaits(node) && peers.isMember(node))
                        .toList(),
                Note.newBuilder().setSeek(seek).build(),
                node -> searches.containsKey(search.epoch.getStamp()) && canvass.awaits(node));
        // A new session need not wait for the start of this node: an earlier one ends when its node gets the epochs.
        return canvass.isAnswered() && isComplete && (search.claim.isClean() || hasMetHolders(search.epoch));
    }

    private boolean hasMetHolders(Title epoch) {
        return peers.joining().isSettled(false)
                && !(peers.placement().lacksServer() && peers.clock().nowNs() - servedNs < FormerMembers.EXPECTED_NS)
                && (former == null || holdings.get(epoch.getKey()) != null || !former.areMissing());
    }

    /**
     * Answers another node, unless the session has to leave first.
     *
     * @param own the epoch of an open search of this node for the same id, or null
     */
    private boolean answer(Asked asked, Title own) {
        Title wanted = asked.seek().getTitle();
        Title held = holdings.get(wanted.getKey());
        boolean isForeign = held != null
                && (holdings.excludes(held, wanted)
                        || holdings.hasOtherHolder(wanted.getKey(), asked.seek().getResumer()));
        boolean ends =
                asked.seek().getClean() || (held != null && !held.getOwner().equals(wanted.getOwner()));
        if (holdings.isLeaving(wanted.getKey())
                || frontend.isReading(wanted.getKey())
                || (own != null && precedes(own, wanted, asked.by()))) {
            return false;
        }
        boolean isLater =
                held != null && held.getOwner().equals(wanted.getOwner()) && held.getStamp() > wanted.getStamp();
        if (isLater) {
            // The answer of a wave can overtake the epoch, so it makes its author ask again.

            peers.send(asked.by(), RivalEpochs.note(List.of(held)));
            Sought.Builder sought = Sought.newBuilder()
                    .setStamp(wanted.getStamp())
                    .setMovedTo(peers.self().value());
            peers.waves().answer(asked.by(), asked.question(), Note.newBuilder().setSought(sought));
            return true;
        }
        if (held != null && !isForeign && !ends && !peers.isMember(asked.by())) {
            // A wave can precede the news of its author, which must not conclude that there is no session.
            return peers.clock().nowNs() - asked.atNs() > NotePeers.PATIENCE_NS;
        }
        boolean isWanted = ends || !peers.isDraining(asked.by());
        if (held != null && !isForeign && isWanted) {
            // A node that is no member has given up on this one, and has granted the id long ago.
            Cause cause =
                    !peers.isMember(asked.by()) && peers.clock().next() - wanted.getStamp() > NotePeers.PATIENCE_NS
                            ? Cause.OUTDATED
                            : peers.isMember(asked.by()) ? Cause.TAKEOVER_WITH_WILL : Cause.TAKEOVER;
            holdings.release(held, ends ? Optional.empty() : Optional.of(asked.by()), cause);
            return false;
        }
        String movedTo = holdings.movedTo(wanted.getKey()).map(NodeId::value).orElse("");
        List<NodeId> storedFor = frontend.storedFor(wanted);
        if (held == null
                && !ends
                && movedTo.isEmpty()
                && storedFor.isEmpty()
                && former != null
                && peers.placement().isBelow(asked.by())
                && former.mayBeMissingElsewhere()) {
            // A node without a disk does not know that servers have yet to return.
            return false;
        }
        Sought.Builder sought = Sought.newBuilder()
                .setStamp(wanted.getStamp())
                .setForeign(isForeign)
                .setMovedTo(movedTo)
                .addAllStoredFor(NodeId.values(storedFor));
        holdings.takeWill(wanted.getKey()).ifPresent(sought::setWill);
        names.find(wanted.getKey())
                .ifPresent(spare -> sought.setSpare(spare.copy())
                        .setSpareHolder(spare.holder().value()));
        peers.waves().answer(asked.by(), asked.question(), Note.newBuilder().setSought(sought));
        return true;
    }

    private boolean precedes(Title own, Title other, NodeId node) {
        return own.getStamp() == other.getStamp()
                ? peers.self().compareTo(node) < 0
                : own.getStamp() < other.getStamp();
    }
}
