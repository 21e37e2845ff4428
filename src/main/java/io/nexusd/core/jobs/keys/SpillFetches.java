package io.nexusd.core.jobs.keys;

import io.nexusd.core.cluster.NotePeers;
import io.nexusd.core.jobs.context.JobPost;
import io.nexusd.core.jobs.store.FetchChoice;
import io.nexusd.core.jobs.store.Horizon;
import io.nexusd.core.jobs.store.Horizons;
import io.nexusd.core.jobs.store.JobParts;
import io.nexusd.core.jobs.store.OrderedSpill;
import io.nexusd.core.jobs.store.Room;
import io.nexusd.model.NodeId;
import io.nexusd.proto.jobs.KeyNote;
import io.nexusd.proto.jobs.SpillFetch;
import io.nexusd.proto.jobs.SpillFetched;
import io.nexusd.proto.notes.Wire.Capability;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * The holder's side of spilled ordered jobs. They stay on the volume of whichever holder has spilled them, so it merges the rows of all
 * servers: one round finds where the next page ends, and another one loads it. Does no I/O. Not thread-safe.
 */
final class SpillFetches {
    /** Choosing a fetch may read all keys. */
    private static final long FULL_PAUSE_NS = 20_000_000L;

    private static final long RETRY_NS = 100_000_000L;
    /** Longer than a failover. */
    private static final long WARNING_NS = 30_000_000_000L;

    private final NotePeers peers;
    private final JobParts parts;
    private final Horizons horizons;
    private final KeyHolders holders;
    private final FetchChoice choice;
    private final OrderedSpill spill;
    private final JobPost post;
    private final Map<Horizon, Merge> merges = new LinkedHashMap<>();
    private long lastSerial;

    SpillFetches(JobParts parts, Room room, KeyHolders holders, OrderedSpill spill, JobPost post) {
        this.parts = parts;
        peers = parts.peers();
        horizons = parts.store().horizons();
        this.holders = holders;
        choice = new FetchChoice(parts, room);
        this.spill = spill;
        this.post = post;
    }

    void onFetched(NodeId from, long serial, SpillFetched answer) {
        merges.values().stream()
                .filter(merge -> merge.serial == serial)
                .forEach(merge -> merge.answers.put(from, answer));
    }

    /** Returns whether something waits for a timeout. */
    boolean advance() {
        if (horizons.all().isEmpty()) {
            return false;
        }
        boolean waits = false;
        for (Horizon horizon : List.copyOf(horizons.all())) {
            waits |= merges.computeIfAbsent(horizon, Merge::new).advance();
        }
        return waits;
    }

    /** To be called about once a second. */
    void tick() {
        merges.values().forEach(merge -> merge.isPollDue = true);
    }

    private List<NodeId> servers() {
        return Stream.concat(
                        Stream.of(peers.self()),
                        peers.placement().jobOwners(Capability.ORDERED_SPILL).stream()
                                .filter(member -> !peers.placement().isSidecar(member)))
                .toList();
    }

    /** The rounds of one group. */
    private final class Merge {
        private final Horizon horizon;
        private final Map<NodeId, SpillFetched> answers = new HashMap<>();
        /** The volumes that each server has answered for. */
        private final Map<NodeId, Set<String>> volumes = new HashMap<>();

        private List<NodeId> asked = List.of();
        private SpillFetch fetch = SpillFetch.getDefaultInstance();
        /** That of the open round; 0 for none. */
        private long serial;
        /** When the open round fails, or else the next one may begin. */
        private long dueNs = peers.clock().nowNs();

        private long warningNs = dueNs + WARNING_NS;
        private long pageEnd;
        private int turn;
        private boolean needsEvacuation;
        private boolean isPollDue;

        Merge(Horizon horizon) {
            this.horizon = horizon;
        }

        boolean advance() {
            KeyClaim claim = holders.claim(horizon.name);
            if (serial != 0
                    && (answers.size() == asked.size()
                            || isDue()
                            || !asked.stream().skip(1).allMatch(peers::isReachable))) {
                end();
            }
            if (!holders.isOwn(claim) || horizon.lowest() == Horizon.END) {
                horizons.remove(horizon);
                merges.remove(horizon);
                if (claim.isReady()) {
                    tell(claim, KeyNote.newBuilder().setSpillEnded(horizon.group));
                }
                return false;
            }
            if (serial != 0 || !isDue() || !claim.isReady()) {
                return true;
            }
            dueNs = peers.clock().nowNs() + FULL_PAUSE_NS;
            next().ifPresent(chosen ->
                    begin(claim, chosen.setGroup(horizon.group).build()));
            return serial != 0;
        }

        private boolean isDue() {
            return dueNs - peers.clock().nowNs() <= 0;
        }

        private Optional<SpillFetch.Builder> next() {
            boolean mayEvacuate = needsEvacuation
                    && spill.isOn()
                    && !spill.isCongested()
                    && parts.disk().refusal(horizon.group).isEmpty();
            Optional<SpillFetch.Builder> page =
                    mayEvacuate && fetch.getThrough() != 0 ? Optional.empty() : choice.choose(horizon, turn);
            if (page.isPresent()) {
                return page.map(next -> next.setThrough(
                        next.getAfter() >= fetch.getAfter() && next.getAfter() < pageEnd ? pageEnd : 0));
            }
            // A fetch of no key raises no horizon.
            SpillFetch.Builder none = SpillFetch.newBuilder().setOnly(true);
            return mayEvacuate
                    ? Optional.of(none.setEvacuates(true))
                    : Optional.of(none.setAfter(Horizon.END)).filter(any -> isPollDue);
        }

        private void begin(KeyClaim claim, SpillFetch next) {
            fetch = next;
            asked = servers();
            serial = ++lastSerial;
            isPollDue = false;
            dueNs = peers.clock().nowNs() + NotePeers.PATIENCE_NS;
            answers.clear();
            horizon.begin(fetch);
            tell(claim, KeyNote.newBuilder().setSerial(serial).setFetch(fetch));
        }

        private void tell(KeyClaim claim, KeyNote.Builder note) {
            asked.forEach(server -> post.send(server, KeyHolders.note(claim, note)));
        }

        private void end() {
            boolean isValid = isComplete();
            long clearThrough = isValid ? least(SpillFetched::getClearThrough) : Horizon.UNKNOWN;
            long end = least(SpillFetched::getPageEnd);
            serial = 0;
            dueNs = peers.clock().nowNs() + (isValid ? 0 : RETRY_NS);
            pageEnd = isValid && fetch.getThrough() == 0 && clearThrough < end ? end : 0;
            turn += pageEnd == 0 ? 1 : 0;
            needsEvacuation = answers.values().stream().anyMatch(SpillFetched::getNeedsEvacuation);
            if (isValid && noteVolumes()) {
                horizon.reset();
            }
            horizons.raise(horizon, clearThrough);
            if (!isValid && warningNs - dueNs <= 0) {
                warn();
            }
            warningNs = isValid || warningNs - dueNs <= 0 ? dueNs + WARNING_NS : warningNs;
        }

        private void warn() {
            parts.effects()
                    .warn(
                            "spilled ordered jobs of the group '" + horizon.name
                                    + "' wait for a server or its disk; start the nodes that GROUPS names, check their disks, or lower jobs.holder-wait-ms");
        }

        /** Whether the answers cover all volumes: no server has left rows to a node that was not asked. */
        private boolean isComplete() {
            return answers.size() == asked.size()
                    && (parts.disk().isOn() || asked.stream().anyMatch(peers.placement()::hasDisk))
                    && answers.values().stream()
                            .allMatch(answer -> !answer.getUnsettled()
                                    && NodeId.all(answer.getSourcesList()).stream()
                                            .allMatch(source -> asked.contains(source) || neverSpills(source)));
        }

        private boolean neverSpills(NodeId node) {
            return peers.isMember(node)
                    && (!peers.has(node, Capability.ORDERED_SPILL)
                            || peers.placement().isSidecar(node));
        }

        private long least(ToLongFunction<SpillFetched> number) {
            return answers.values().stream().mapToLong(number).min().orElse(Horizon.UNKNOWN);
        }

        /** Returns whether there is a new one, whose rows may lie below the horizon. */
        private boolean noteVolumes() {
            boolean isAnyNew = false;
            volumes.keySet().retainAll(asked);
            for (NodeId server : asked) {
                isAnyNew |= volumes.computeIfAbsent(server, first -> new HashSet<>())
                        .addAll(answers.get(server).getVolumesList());
            }
            return isAnyNew;
        }
    }
}
