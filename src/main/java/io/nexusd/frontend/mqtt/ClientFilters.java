package io.nexusd.frontend.mqtt;

import io.nexusd.core.session.AcknowledgementRules;
import io.nexusd.core.session.QueuedMessage;
import io.nexusd.core.session.SessionException;
import io.nexusd.core.session.SubscribeOptions;
import io.nexusd.core.session.durable.HeldSubscription;
import io.nexusd.model.Envelope;
import io.nexusd.model.Position;
import io.nexusd.model.SharedFilter;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The subscriptions of one session. All that are not shared are one subscription of the core, which keeps their messages while the client
 * is away. Each shared one is a member of a group, for as long as the client is connected.
 */
final class ClientFilters {

    private static final int MAX_UNSUBSCRIBED = 32;

    private final ClientSession session;
    private final FilterSet own = new FilterSet();
    private final Map<String, Filter> shared = new LinkedHashMap<>(2);
    private final Map<String, Feed> members = new HashMap<>(2);
    private final List<Integer> unsubscribed = new ArrayList<>(0);
    /** Null until the first filter that is not shared. */
    private Feed feed;
    /** The number of messages that came from another node. They wait in the same backlog as retained ones. */
    private int movedMessages;

    private int lastRequest;
    /** Whether the shared filters count as those of an absent member. */
    private boolean isAbsent;

    ClientFilters(ClientSession session) {
        this.session = session;
    }

    List<Filter> all() {
        return Stream.concat(own.all().stream(), shared.values().stream()).toList();
    }

    /** The filters that are not shared, under their names in the mesh. */
    List<String> unshared() {
        return own.topics();
    }

    boolean hasNoLocal() {
        return own.hasNoLocal();
    }

    /** Continues the subscriptions that another node had. */
    void restore(List<Filter> filters, HeldSubscription.Remainder moved) {
        movedMessages = moved.messages().size();
        for (Filter filter : filters) {
            lastRequest = Math.max(lastRequest, filter.request());
            if (filter.isShared()) {
                shared.put(filter.text(), filter);
                session.node().meters().sharedFilters++;
            } else {
                own.put(filter);
            }
        }
        setAbsent(true);
        if (!own.all().isEmpty()
                || !moved.messages().isEmpty()
                || session.journal().hasLoadedMessages()) {
            openFeed(moved);
        }
    }

    /** The hashes of the last filters that the client of a stored session has removed. */
    List<Integer> unsubscribed() {
        return unsubscribed;
    }

    /** Adds the subscriptions of an earlier copy of the session that the client may still have, and the messages that this one lacks. */
    void merge(List<Filter> filters, List<Envelope> messages, Optional<Position> position) {
        Set<String> known = messages.stream()
                .filter(message -> wasWanted(message) && session.journal().knows(message))
                .map(Envelope::messageId)
                .collect(Collectors.toSet());
        setAbsent(false);
        filters.stream()
                .filter(filter -> !unsubscribed.contains(filter.text().hashCode()))
                .filter(filter -> session.node()
                        .access()
                        .partialSubscription(session.caller(), List.of(filter.topics()), filter.group())
                        .isEmpty())
                .forEach(this::inherit);
        setAbsent(session.connection() == null);
        if (feed == null && !own.all().isEmpty()) {
            openFeed(new HeldSubscription.Remainder(List.of(), position));
        }
        if (feed != null) {
            feed.subscription()
                    .merge(
                            messages.stream()
                                    .filter(message -> matches(message, QueuedMessage.Kind.LIVE))
                                    .toList(),
                            position,
                            message -> !known.contains(message.messageId()));
        }
        apply(List.of());
    }

    /** The memory of the {@link EarlyMessages}. */
    long earlyBytes() {
        return feed == null ? 0 : feed.early().bytes();
    }

    private boolean wasWanted(Envelope message) {
        return matches(message, QueuedMessage.Kind.REPLAYED)
                || (feed != null && feed.early().contains(message));
    }

    private boolean matches(Envelope message, QueuedMessage.Kind kind) {
        return own.match(new QueuedMessage(message, 0, kind, true, 0), session.sender()) != null;
    }

    private void inherit(Filter earlier) {
        if (!earlier.isShared()) {
            Filter present = own.get(earlier.topics());
            // With 0, the next change would date the filter to the present.
            long since = Math.max(
                    1,
                    present == null || present.since() == 0
                            ? earlier.since()
                            : Math.min(present.since(), earlier.since()));
            own.put((present == null ? earlier.requestedBy(0) : present).since(since));
        } else if (shared.putIfAbsent(earlier.text(), earlier) == null) {
            session.node().meters().sharedFilters++;
            if (session.connection() != null) {
                join(earlier);
            }
        }
    }

    /**
     * Adds or replaces a subscription. Unless it is shared, it takes effect with {@link #apply}.
     *
     * @return whether it is new
     * @throws Violation if a limit is reached
     */
    boolean put(Filter filter) {
        Filter before = filter.isShared() ? shared.get(filter.text()) : own.get(filter.topics());
        int limit = session.node().settings().app().maxTopicsPerSubscription();
        if (before == null && own.all().size() + shared.size() >= limit) {
            throw new Violation(
                    Reason.QUOTA_EXCEEDED,
                    "the client has " + limit + " filters, as many as are allowed (app.max-topics-per-subscription)");
        }
        if (before == null) {
            admit(filter);
        }
        if (filter.isShared() && filter.qos() > 0) {
            admit(() -> session.node().sessions().admitWorker(filter.group(), List.of(filter.topics())));
        }
        if (filter.isShared()) {
            putShared(filter, before);
        } else {
            if (feed == null) {
                openFeed(HeldSubscription.Remainder.NONE);
            }
            own.put(before == null ? filter : filter.since(before.since()).requestedBy(before.request()));
        }
        unsubscribed.remove(Integer.valueOf(filter.text().hashCode()));
        return before == null;
    }

    private void admit(Filter filter) {
        if (filter.isShared() || feed == null) {
            admit(() -> session.node().sessions().admitHeld(session.caller()));
        }
        admit(() -> session.node().sessions().admitFilter(filter.topics()));
    }

    private static void admit(Runnable check) {
        try {
            check.run();
        } catch (SessionException refused) {
            throw new Violation(Reason.QUOTA_EXCEEDED, refused.getMessage());
        }
    }

    private void putShared(Filter filter, Filter before) {
        MqttMeters meters = session.node().meters();
        int limit = session.node().settings().app().maxSubscriptions();
        if (before == null && meters.sharedFilters >= limit) {
            throw new Violation(
                    Reason.QUOTA_EXCEEDED,
                    "the MQTT clients of this node have " + limit
                            + " shared filters, as many as are allowed (app.max-subscriptions); use another node");
        }
        if (before != null && (before.qos() == 0) == (filter.qos() == 0)) {
            // A new member would get the unacknowledged messages a second time.
            members.get(filter.text()).filters().put(filter);
        } else {
            remove(filter.text());
            join(filter);
            meters.sharedFilters++;
        }
        shared.put(filter.text(), filter);
    }

    /** Removes a subscription, and returns whether it existed. Unless it is shared, this takes effect with {@link #apply}. */
    boolean remove(String text) {
        if (session.journal().isOn() && !unsubscribed.contains(text.hashCode())) {
            unsubscribed.add(text.hashCode());
            unsubscribed
                    .subList(0, Math.max(0, unsubscribed.size() - MAX_UNSUBSCRIBED))
                    .clear();
        }
        Feed member = members.remove(text);
        if (member != null) {
            leaveGroup(member, true);
        }
        if (shared.remove(text) != null) {
            session.node().meters().sharedFilters--;
            return true;
        }
        return !SharedFilter.isShared(text) && own.remove(MqttTopics.toMesh(text));
    }

    /** A message of QoS 2 that was sent stays with this session, because no other member may get it (MQTT-4.8.2-5). */
    private void leaveGroup(Feed member, boolean isWanted) {
        member.flush();
        for (PacketIds.Packet packet : List.copyOf(session.packets().all())) {
            if (packet.qos == 2 && packet.state == PacketIds.State.SENT && member.equals(packet.feed)) {
                if (feed == null) {
                    openFeed(HeldSubscription.Remainder.NONE);
                }
                member.subscription()
                        .passTo(feed.subscription(), packet.deliveryId)
                        .ifPresent(id -> session.packets().reassign(packet, feed, id));
            }
        }
        member.subscription().end(isWanted);
    }

    /** Passes the changes to the router, and adds the retained messages of some filters. */
    Future<?> apply(List<Filter> retainedOf) {
        if (feed == null || feed.subscription().hasBegun()) {
            // A first filter is stored with its position, or the next holder would not know where it began.
            session.journal().onHeadChanged();
        }
        if (feed == null) {
            return Future.succeededFuture();
        }
        List<String> wanted = retainedOf.stream().map(Filter::topics).toList();
        int request = wanted.isEmpty() ? 0 : ++lastRequest;
        wanted.forEach(topics -> own.put(own.get(topics).requestedBy(request)));
        return feed.subscription()
                .setFilters(own.topics(), wanted, maxRetained(), request)
                .onSuccess(clock -> {
                    for (Filter filter : List.copyOf(own.all())) {
                        if (filter.since() == 0) {
                            own.put(filter.since(clock));
                        }
                    }
                    session.journal().onHeadChanged();
                });
    }

    private void openFeed(HeldSubscription.Remainder moved) {
        feed = new Feed(session, own, options(own.topics(), "", AcknowledgementRules.MAX_IN_FLIGHT), moved);
    }

    private void join(Filter filter) {
        FilterSet single = new FilterSet();
        single.put(filter);
        int window = filter.qos() == 0 ? 0 : session.connection().request().window();
        members.put(
                filter.text(),
                new Feed(
                        session,
                        single,
                        options(single.topics(), filter.group(), window),
                        HeldSubscription.Remainder.NONE));
    }

    /** Options with this many deliveries in flight, or without acknowledgements for 0. */
    private SubscribeOptions options(List<String> topics, String group, int window) {
        return new SubscribeOptions(
                "mqtt:" + session.name(),
                topics,
                group,
                0,
                false,
                group.isEmpty(),
                window == 0 ? Optional.empty() : Optional.of(new AcknowledgementRules(window, 0, 0, "")),
                Optional.empty(),
                0);
    }

    /** The client has connected. */
    void onConnected() {
        if (feed != null) {
            feed.subscription().restart(session.caller());
        }
        shared.values().forEach(this::join);
        setAbsent(false);
    }

    private void setAbsent(boolean now) {
        if (isAbsent != now) {
            isAbsent = now;
            session.services().absent().change(shared.values(), now ? 1 : -1);
        }
    }

    /** Sends the state of a retained topic again, because the last message that the client got on it was an older one. */
    void correct(RetainedOrder.Correction correction) {
        if (feed != null && correction.isCleared()) {
            feed.sendCleared(correction.topic());
        } else if (feed != null) {
            feed.subscription()
                    .setFilters(own.topics(), List.of(correction.topic()), maxRetained(), FilterSet.CORRECTION)
                    .onSuccess(clock -> flush());
        }
    }

    private int maxRetained() {
        return session.node().settings().retained().maxMessages() + movedMessages;
    }

    /** The memory of the messages that wait for the client. */
    long heldBytes() {
        return feed == null ? 0 : feed.subscription().heldBytes();
    }

    /** The number of messages that wait for the client or for its acknowledgement. */
    long waiting() {
        return Stream.concat(Stream.ofNullable(feed), members.values().stream())
                .mapToLong(one -> one.subscription().waiting())
                .sum();
    }

    /** The client has left. Other members of its groups get what it has not acknowledged with QoS 1. */
    void onDisconnected() {
        members.values().forEach(member -> leaveGroup(member, false));
        members.clear();
        session.packets().interrupt(Feed::isShared);
        flush();
        setAbsent(true);
    }

    /** Reports acknowledgements, and writes what the client accepts. */
    void flush() {
        if (feed != null) {
            feed.flush();
        }
        members.values().forEach(Feed::flush);
    }

    /** Ends the subscriptions of a client that is away. */
    void end(boolean isWanted) {
        endShared();
        if (feed != null) {
            feed.subscription().end(isWanted);
        }
    }

    /** Ends the subscriptions of a client that is away, so that another node can continue them. */
    HeldSubscription.Remainder leave() {
        endShared();
        return feed == null
                ? HeldSubscription.Remainder.NONE
                : feed.subscription().leave();
    }

    private void endShared() {
        setAbsent(false);
        session.node().meters().sharedFilters -= shared.size();
    }
}
