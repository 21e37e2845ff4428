package io.nexusd.sim;

import static java.time.Duration.ofMillis;

import io.nexusd.client.Message;
import io.nexusd.client.Presence;
import io.nexusd.client.ReceivedMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Clients that announce, change and withdraw present values and end at random, and maps that follow them and the retained messages of the
 * {@link ReferenceModel}. After the faults, every map has the live clients and the newest values.
 */
final class ModelState {
    private static final String PRESENT = "present/";
    private static final int CLIENTS = 4;

    /** A place for one client at a time. */
    private static final class Slot {
        /** Null while there is none. */
        private Application application;

        /** Null while no value is confirmed. */
        private Presence presence;

        private String confirmed;
        private boolean isBusy;
    }

    private final Simulation sim;
    private final Random random;
    private final List<Slot> slots = Stream.generate(Slot::new).limit(CLIENTS).toList();
    private final List<Watcher> ofClients = new ArrayList<>();
    private final List<Watcher> ofValues = new ArrayList<>();
    private int values;
    private boolean isActive = true;

    ModelState(Simulation sim, long seed) {
        this.sim = sim;
        random = Seeds.random(seed);
        for (int i = 0; i < 2; i++) {
            ofClients.add(new Watcher(sim.application(sim.anyOrder(random)), PRESENT + "#"));
            ofValues.add(new Watcher(sim.application(sim.anyOrder(random)), RandomRun.STATE + "#"));
        }
        sim.ledger.states.add(this);
        tick();
    }

    /** From now on the clients stay as they are. */
    void recover() {
        isActive = false;
    }

    private void tick() {
        if (isActive) {
            act(random.nextInt(CLIENTS));
            sim.after(ofMillis(random.nextInt(1000) + 2 * sim.now().toSeconds()), this::tick);
        }
    }

    private void act(int index) {
        Slot slot = slots.get(index);
        if (slot.isBusy) {
            return;
        }
        switch (slot.presence == null ? 0 : random.nextInt(8)) {
            case 1 -> end(slot).close();
            case 2 -> end(slot).kill();
            case 3 -> slot.application.breakConnection();
            case 4 -> {
                Presence withdrawn = slot.presence;
                slot.presence = null;
                slot.isBusy = true;
                slot.application.call(client -> withdrawn.withdrawAsync().thenRun(() -> slot.isBusy = false));
            }
            default -> announce(slot, Message.of(PRESENT + index, "v" + ++values), "v" + values);
        }
    }

    private static Application end(Slot slot) {
        Application ended = slot.application;
        slot.application = null;
        slot.presence = null;
        return ended;
    }

    private void announce(Slot slot, Message value, String text) {
        if (slot.application == null) {
            slot.application = sim.application(sim.anyOrder(random));
        }
        slot.isBusy = true;
        Presence known = slot.presence;
        slot.application.call(client -> (known == null
                        ? client.announceAsync(value)
                        : known.updateAsync(value).thenApply(done -> known))
                .whenComplete((presence, failure) -> {
                    slot.isBusy = false;
                    if (failure == null) {
                        slot.presence = presence;
                        slot.confirmed = text;
                    }
                }));
    }

    void check(ReferenceModel.Findings findings) {
        Map<String, String> live = new TreeMap<>();
        IntStream.range(0, CLIENTS)
                .filter(index -> slots.get(index).presence != null)
                .forEach(index -> live.put(PRESENT + index, slots.get(index).confirmed));
        if (hasServer()) {
            findings.report(
                    "maps that are not live",
                    Stream.concat(ofClients.stream(), ofValues.stream())
                            .filter(watcher -> !watcher.isLive())
                            .map(watcher -> watcher.application.host.name()));
            findings.report(
                    "maps that differ from the live clients " + live,
                    ofClients.stream()
                            .filter(Watcher::isLive)
                            .map(Watcher::texts)
                            .filter(map -> !map.equals(live)));
            findings.report(
                    "maps that lack the newest value",
                    ofValues.stream().filter(Watcher::isLive).flatMap(this::outdated));
        }
        findings.report(
                "older values that replaced newer ones",
                ofValues.stream()
                        .flatMap(watcher -> watcher.changes.stream())
                        .filter(change -> change.value().isPresent()
                                && change.previous().isPresent()
                                && isOlder(
                                        change.value().get(), change.previous().get())));
    }

    /** A sidecar without a server loads no map, and neither does a new server without a peer. */
    private boolean hasServer() {
        return sim.nodes().stream().anyMatch(node -> node.isUp() && !node.isSidecar() && node.members() > 0);
    }

    /** A map may keep a later value that the mesh has lost with its only node. */
    private Stream<String> outdated(Watcher watcher) {
        return sim.nodes().stream()
                .filter(SimNode::isUp)
                .flatMap(node -> Contents.of(sim, node.daemon()).messages().stream())
                .filter(newest -> newest.isRetained && newest.topic.startsWith(RandomRun.STATE))
                .filter(newest -> {
                    ReceivedMessage value = watcher.map.get(newest.topic);
                    Publication shown = value == null ? null : sim.ledger.find(value.text());
                    return shown == null || (shown != newest && !isLost(shown));
                })
                .map(newest -> newest + " in " + watcher.texts());
    }

    private boolean isLost(Publication value) {
        return sim.daemons.values().stream()
                .anyMatch(daemon -> daemon.heldAlone.messages().contains(value));
    }

    private static boolean isOlder(ReceivedMessage value, ReceivedMessage other) {
        return value.publishedAt().isBefore(other.publishedAt());
    }
}
