package io.nexusd.core.routing;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Interests;
import io.nexusd.bus.Interests.Subscribe;
import io.nexusd.bus.Interests.Subscribed;
import io.nexusd.bus.Lifecycle;
import io.nexusd.core.jobs.service.JobService;
import io.nexusd.core.retained.RetainedMessages;
import io.nexusd.model.Envelope;
import io.nexusd.model.NodeId;
import io.nexusd.model.Position;
import io.nexusd.model.SharedFilter;
import io.nexusd.telemetry.MeterId;
import io.nexusd.telemetry.Meters;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Adds and removes the local subscriptions, and announces the interest that follows from them. In: requests of the frontends. Out: changes of
 * the routes, LOCAL_INTEREST. Lives on the event loop of the router.
 */
final class LocalSubscriptions {
    private final Vertx vertx;
    private final Bus bus;
    private final RouteTable routes;
    private final RetainedMessages retained;
    private final Supplier<Position> start;
    private final JobService jobs;
    private final Interest interest = new Interest();
    private final AnnouncementThrottle announcements = new AnnouncementThrottle();
    /** For each subscription that waits for retained messages, its last request for them. */
    private final Map<Long, Future<Void>> scanning = new HashMap<>();

    private final StoredInterest stored;
    /** By shared filter, the marks in the interest for groups that have only MQTT members here. */
    private final Map<String, String> mqttOnlyMarks = new HashMap<>();

    /** Read by metrics scrapes on other threads. */
    private final AtomicInteger filters = new AtomicInteger();

    private boolean isAnnouncementScheduled;

    LocalSubscriptions(
            Vertx vertx,
            Bus bus,
            NodeId self,
            Meters meters,
            RouteTable routes,
            RetainedMessages retained,
            Supplier<Position> start,
            JobService jobs) {
        this.jobs = jobs;
        this.start = start;
        this.vertx = vertx;
        this.bus = bus;
        this.routes = routes;
        this.retained = retained;
        stored = new StoredInterest(self, routes, this::changeInterest);
        meters.gauge(MeterId.ACTIVE_TOPICS, filters);
    }

    /** Registers the handlers of the requests. */
    void listen() {
        // Gossip is deployed later, and may have missed the interest that was restored from the disk.
        bus.on(Lifecycle.STARTED, () -> {
            if (interest.size() > 0) {
                onInterestChanged();
            }
        });
        bus.answer(Interests.SUBSCRIBE, this::onSubscribe);
        bus.answer(Interests.REFILTER, this::onRefilter);
        bus.on(Interests.UNSUBSCRIBE, unsubscribe -> onUnsubscribe(unsubscribe.handle()));
        bus.answer(
                Interests.RETAINED,
                wanted -> retained.matching(wanted.filters(), () -> true).map(Interests.Retained::new));
        bus.answer(Interests.TOPICS, () -> Future.succeededFuture(new Interests.Topics(interest.counts())));
        bus.answer(Interests.INTEREST_REVISION, () -> Future.succeededFuture(interest.revision()));
    }

    Interest interest() {
        return interest;
    }

    StoredInterest stored() {
        return stored;
    }

    private Future<Subscribed> onSubscribe(Subscribe subscribe) {
        boolean isMember = !subscribe.group().isEmpty();
        List<String> added = isMember
                ? subscribe.filters().stream()
                        .map(filter -> new SharedFilter(subscribe.group(), filter).interest())
                        .toList()
                : subscribe.filters();
        routes.addSubscription(subscribe.handle(), added);
        if (isMember) {
            if (subscribe.isMqtt()) {
                added.forEach(group -> routes.groups().spread(group, subscribe.handle()));
            }
            jobs.onJoined(subscribe, added);
        }
        if (!subscribe.storedKey().isEmpty()) {
            stored.add(subscribe.handle(), subscribe.storedKey());
        }
        changeInterest(subscribe.handle(), added, List.of());
        Position position = start.get();
        if (!subscribe.wantsRetained() || isMember) {
            return Future.succeededFuture(new Subscribed(List.of(), position));
        }

        return retainedOf(subscribe.handle(), subscribe.filters(), () -> retained.onSubscribe(subscribe.handle()))
                .map(messages -> new Subscribed(messages, position));
    }

    private Future<Subscribed> onRefilter(Interests.Refilter change) {
        List<String> before = routes.removeSubscription(change.handle());
        if (!change.filters().isEmpty()) {
            routes.addSubscription(change.handle(), change.filters());
        }
        changeInterest(change.handle(), change.filters(), before);
        Position position = start.get();
        return retainedOf(change.handle(), change.retainedOf(), () -> {})
                .map(messages -> new Subscribed(messages, position));
    }

    /**
     * Answers the requests of one subscription in their order.
     *
     * @param onFound runs in the turn whose state the messages show, unless the subscription has ended
     */
    private Future<List<Envelope>> retainedOf(long handle, List<String> wanted, Runnable onFound) {
        Promise<Void> answered = Promise.promise();
        Promise<List<Envelope>> reply = Promise.promise();
        Future<Void> earlier = scanning.put(handle, answered.future());
        (earlier == null ? retained.checked() : earlier)
                .compose(v -> retained.matching(wanted, () -> scanning.containsKey(handle)))
                .onComplete(found -> {
                    if (scanning.containsKey(handle)) {
                        onFound.run();
                    }
                    scanning.remove(handle, answered.future());
                    reply.handle(found);
                    answered.complete();
                });
        return reply.future();
    }

    private void onUnsubscribe(long handle) {
        scanning.remove(handle);
        retained.onUnsubscribe(handle);
        jobs.onLeft(handle);
        changeInterest(handle, List.of(), routes.removeSubscription(handle));
        stored.remove(handle);
    }

    private void changeInterest(long handle, List<String> added, List<String> removed) {
        changeInterest(added, removed);
        stored.onChanged(handle, added, removed);
        added.forEach(this::updateMqttOnlyMark);
        removed.forEach(this::updateMqttOnlyMark);
    }

    private void updateMqttOnlyMark(String element) {
        Optional<String> mark = routes.groups().mqttOnlyMark(element);
        if (mark.isPresent() && mqttOnlyMarks.put(element, mark.get()) == null) {
            changeInterest(List.of(mark.get()), List.of());
        } else if (mark.isEmpty() && mqttOnlyMarks.containsKey(element)) {
            changeInterest(List.of(), List.of(mqttOnlyMarks.remove(element)));
        }
    }

    private void changeInterest(List<String> added, List<String> removed) {
        boolean changed = false;
        for (String filter : added) {
            changed |= interest.add(filter);
        }
        for (String filter : removed) {
            changed |= interest.remove(filter);
        }
        if (changed) {
            onInterestChanged();
        }
    }

    private void onInterestChanged() {
        filters.set(interest.size());
        if (!isAnnouncementScheduled) {
            isAnnouncementScheduled = true;
            vertx.setTimer(announcements.delayMs(System.nanoTime()), timer -> {
                isAnnouncementScheduled = false;
                long startedNs = System.nanoTime();
                bus.publish(Interests.LOCAL_INTEREST, interest.snapshot());
                announcements.onAnnounced(startedNs, System.nanoTime());
            });
        }
    }
}
