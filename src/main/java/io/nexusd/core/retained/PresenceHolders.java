package io.nexusd.core.retained;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Retention;
import io.nexusd.bus.Routing;
import io.nexusd.bus.SharedState;
import io.nexusd.bus.SharedState.Handle;
import io.nexusd.bus.SharedState.Limit;
import io.nexusd.bus.SharedState.Opened;
import io.nexusd.core.cluster.NoteExchange;
import io.nexusd.core.memory.Account;
import io.nexusd.core.memory.Holder;
import io.nexusd.core.memory.MemoryBudget;
import io.nexusd.model.Envelope;
import io.nexusd.model.MessageIds;
import io.nexusd.model.NodeId;
import io.nexusd.model.PresentValues;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The present values of the clients of this node. Keeps one rule for each topic: the store shows a value of this node only while a client
 * holds the value, and shows some value while any client holds one. Lives on the event loop of the router.
 */
final class PresenceHolders {
    /** A client whose connection broke has this long to return. The departure of a killed client still arrives within a second. */
    static final long RECONNECT_MS = 500;

    private static final int HOLD_BYTES = 400;

    private static final class Hold {
        private final long handle;
        private final Promise<Void> ended = Promise.promise();
        private final int bytes;

        /** As it was last published. */
        private Envelope value;

        Hold(long handle, Envelope value) {
            this.handle = handle;
            this.value = value;
            bytes = HOLD_BYTES + value.memoryBytes();
        }
    }

    private final Vertx vertx;
    private final NoteExchange notes;
    private final RetainedStore store;
    private final SharedStateService.Publishing publishing;
    private final MemoryBudget budget;
    private final Account memory;
    private final String self;
    private final MessageIds ids = new MessageIds();
    private final Map<Long, Hold> byHandle = new HashMap<>();

    /** The newest hold of a topic is the last. */
    private final Map<String, List<Hold>> byTopic = new HashMap<>();

    /** The topics on which the rule may be broken. */
    private final Set<String> unsettled = new LinkedHashSet<>();

    /** The topics whose last publish was refused. The next tick tries again. */
    private final Set<String> postponed = new HashSet<>();

    private long lastHandle;
    private boolean isDraining;

    PresenceHolders(
            Vertx vertx, Bus bus, NoteExchange notes, RetainedStore store, SharedStateService.Publishing publishing) {
        this.vertx = vertx;
        this.notes = notes;
        this.store = store;
        this.publishing = publishing;
        budget = bus.memory();
        memory = budget.open(Holder.SUBSCRIPTIONS);
        self = notes.peers().self().value();
    }

    Future<Opened> announce(Envelope value) {
        if (value.payload().isEmpty()) {
            return withdraw(value);
        }
        Hold hold = new Hold(++lastHandle, value);
        if (budget.room(Holder.SUBSCRIPTIONS) < hold.bytes) {
            return Future.succeededFuture(opened(0, Optional.of(budget.refusal("a further present value"))));
        }
        byHandle.put(hold.handle, hold);
        byTopic.computeIfAbsent(value.topic(), first -> new ArrayList<>(1)).add(hold);
        memory.set(memory.bytes() + hold.bytes);
        return publish(hold, value.messageId()).map(refusal -> {
            if (refusal.isPresent()) {
                remove(hold);
            } else {
                removeIf(
                        value.topic(),
                        other -> other.handle < hold.handle && PresentValues.haveOneHolder(other.value, value));
            }
            return opened(hold.handle, refusal);
        });
    }

    /** The value may belong to another node, from which the client has just come. */
    private Future<Opened> withdraw(Envelope request) {
        removeIf(request.topic(), hold -> PresentValues.haveOneHolder(hold.value, request));
        Envelope shown = store.held(request.topic());
        boolean isShown = shown != null && PresentValues.isValue(shown) && PresentValues.haveOneHolder(shown, request);
        return isShown
                ? depart(shown).map(refusal -> opened(0, refusal))
                : Future.succeededFuture(opened(0, Optional.empty()));
    }

    private static Opened opened(long handle, Optional<String> refusal) {
        return new Opened(new Handle(handle), refusal.map(text -> new Limit(text, false)));
    }

    Future<Void> ended(Handle handle) {
        Hold hold = byHandle.get(handle.value());
        return hold == null ? Future.succeededFuture() : hold.ended.future();
    }

    void release(SharedState.Release release) {
        isDraining |= release.end() == SharedState.End.DRAINED;
        if (release.end() == SharedState.End.LOST) {
            vertx.setTimer(RECONNECT_MS, timer -> release(release.handle()));
        } else {
            release(release.handle());
        }
    }

    private void release(Handle handle) {
        Hold hold = byHandle.get(handle.value());
        if (hold != null) {
            remove(hold);
            String topic = hold.value.topic();
            if (!isDraining && !store.has(topic) && !store.hidesPresentValues(topic)) {
                // This node has no room for the value, but other nodes may have it.
                depart(hold.value);
            }
        }
    }

    private void removeIf(String topic, Predicate<Hold> condition) {
        byTopic.getOrDefault(topic, List.of()).stream()
                .filter(condition)
                .toList()
                .forEach(this::remove);
    }

    private void remove(Hold hold) {
        if (byHandle.remove(hold.handle) == null) {
            return;
        }
        String topic = hold.value.topic();
        byTopic.computeIfPresent(topic, (same, holds) -> holds.remove(hold) && holds.isEmpty() ? null : holds);
        memory.set(memory.bytes() - hold.bytes);
        hold.ended.complete();
        unsettle(topic);
    }

    /** The store has changed the topic of a message. */
    void onChange(Envelope message) {
        if ((!byTopic.isEmpty() && byTopic.containsKey(message.topic()))
                || (PresentValues.isValue(message) && message.source().equals(self))) {
            unsettle(message.topic());
        }
    }

    /** A peer still has a value of this node, which the store no longer has. */
    void onStray(Envelope value) {
        if (!byTopic.containsKey(value.topic())) {
            depart(value);
        }
    }

    private void unsettle(String topic) {
        unsettled.add(topic);
        notes.wake();
    }

    /** A sidecar that has lost the right to a topic cannot publish the departure of its value, so each server does. */
    void onRulesChanged() {
        if (notes.peers().isRestricted(notes.peers().self())) {
            return;
        }
        for (NodeId host : notes.peers().members()) {
            store.present().topicsOf(host.value()).stream()
                    .filter(topic -> !notes.gate().mayRetain(host, topic))
                    .forEach(topic -> depart(store.held(topic)));
        }
    }

    /** Restores the rule on the topics that have changed. */
    void advance() {
        if (!unsettled.isEmpty()) {
            List<String> topics = List.copyOf(unsettled);
            unsettled.clear();
            topics.forEach(this::settle);
        }
    }

    private void settle(String topic) {
        if (isDraining || postponed.contains(topic)) {
            return;
        }
        Envelope shown = store.held(topic);
        List<Hold> holds = byTopic.getOrDefault(topic, List.of());
        if (shown == null) {
            if (!holds.isEmpty()) {
                publish(holds.get(holds.size() - 1), nextId());
                // A store without room for the value must not cause a loop.
                if (!store.has(topic)) {
                    postponed.add(topic);
                }
            }
        } else if (PresentValues.isValue(shown) && !shown.source().equals(self)) {
            // The client has moved, and this node has not noticed that its connection is dead.
            removeIf(topic, hold -> PresentValues.haveOneHolder(hold.value, shown));
        } else if (PresentValues.isValue(shown) && holds.stream().noneMatch(this::isShown)) {
            depart(shown);
        }
    }

    private boolean isShown(Hold hold) {
        Envelope shown = store.held(hold.value.topic());
        return shown != null && shown.messageId().equals(hold.value.messageId());
    }

    void tick() {
        unsettled.addAll(postponed);
        postponed.clear();
    }

    private String nextId() {
        return ids.next(System.currentTimeMillis());
    }

    private Future<Optional<String>> publish(Hold hold, String id) {
        Envelope before = hold.value;
        if (store.hidesPresentValues(before.topic())) {
            // The value would replace a confirmed message. It is published when the topic becomes empty.
            return Future.succeededFuture(Optional.empty());
        }
        Envelope renewed = before.withId(PresentValues.valueId(id))
                .publishedAt(store.timestampFor(before.topic(), System.currentTimeMillis()));
        Envelope published = PresentValues.lasting(renewed, 0, System.nanoTime());
        hold.value = published;
        Future<Optional<String>> refusal = route(published);
        Envelope shown = store.held(before.topic());
        if (shown != null && shown.messageId().equals(before.messageId())) {
            // The renewal was refused.
            hold.value = before;
        }
        return refusal;
    }

    /** The departure follows its value by a millisecond, so it cannot remove what the client has announced on another node since. */
    private Future<Optional<String>> depart(Envelope value) {
        Envelope clearing = RetainedSync.clearing(new Retention.Version(
                value.topic(), value.timestampMs() + 1, self, PresentValues.departureId(nextId()), true));
        return route(PresentValues.lasting(clearing.sentBy(value.sender()), 0, System.nanoTime()));
    }

    private Future<Optional<String>> route(Envelope message) {
        return publishing
                .route(message)
                .map(published -> published.refused().stream().findFirst().map(Routing.Refused::reason))
                .onSuccess(refusal -> refusal.ifPresent(any -> postponed.add(message.topic())));
    }
}
