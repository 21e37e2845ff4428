package io.nexusd.core.routing;

import io.nexusd.bus.Links.Isolation;
import io.nexusd.bus.Routing.Assignment;
import io.nexusd.bus.Routing.Delivery;
import io.nexusd.bus.Routing.Incoming;
import io.nexusd.bus.Routing.PeerMessages;
import io.nexusd.bus.Routing.Receiver;
import io.nexusd.bus.Routing.Redelivery;
import io.nexusd.bus.Routing.Refused;
import io.nexusd.core.cluster.Latecomers;
import io.nexusd.core.jobs.intake.Acceptance;
import io.nexusd.core.jobs.intake.JobPlan;
import io.nexusd.core.jobs.service.Backlogs;
import io.nexusd.core.retained.RetainedPublishes;
import io.nexusd.core.roaming.StoredPromise;
import io.nexusd.core.store.Store;
import io.nexusd.model.Envelope;
import io.nexusd.model.JobHeaders;
import io.nexusd.model.JobOptions;
import io.nexusd.model.NodeId;
import io.nexusd.model.PresentValues;
import io.nexusd.model.Repetition;
import io.nexusd.model.Sender;
import io.nexusd.telemetry.Spans;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * The routing decisions: which local subscriptions and which peers get a message. Does no I/O; the router
 * carries out the decisions. Not thread-safe.
 */
final class Dispatch {
    /** The header of a request. */
    private static final String REPLY_TO = "reply-to";

    /** Receives each message after it was routed. */
    interface Listener {
        /**
         * A message was routed.
         *
         * @param subscriptions number of local subscriptions that get it
         * @param peers number of peers that get it
         */
        void onRouted(Envelope envelope, boolean fromPeer, int subscriptions, int peers);
    }

    /** The origin log. */
    interface Log {
        /** Keeps a publish, and returns it with its number. */
        Envelope append(Envelope envelope, long nowNs);

        /** Returns a publish with a number, and does not keep it. */
        Envelope number(Envelope envelope, long nowNs);
    }

    /** The store of the messages that may have receivers of which this node has yet to learn. */
    interface Early {
        boolean isKeeping();

        /** Why a message without a known receiver cannot be published; empty if it can. */
        Optional<String> refusal(Envelope message);

        /** Returns whether the message is kept, so that its confirmation has to wait for the disk. */
        boolean keep(Envelope numbered, boolean hasReceivers);
    }

    private final Backlogs backlogs;
    private final Log log;
    private final RouteTable routes;
    private final Store store;
    private final Latecomers latecomers;
    private final RetainedPublishes retained;
    private final Listener listener;
    private final PublishChains chains = new PublishChains();

    /** Why the other nodes refuse this one; empty unless they do. */
    private Optional<String> shutOut = Optional.empty();

    private Function<Envelope, Optional<String>> fullSessions = message -> Optional.empty();

    private Optional<Early> early = Optional.empty();

    /** Whether the messages of this burst go to that store. */
    private boolean isEarly;

    Dispatch(
            RouteTable routes,
            Store store,
            Log log,
            Backlogs backlogs,
            Latecomers latecomers,
            RetainedPublishes retained,
            Listener listener) {
        this.routes = routes;
        this.store = store;
        this.log = log;
        this.backlogs = backlogs;
        this.latecomers = latecomers;
        this.retained = retained;
        this.listener = listener;
    }

    /** Sets what gives the reason to refuse a publish that a full session wants. */
    void setFullSessions(Function<Envelope, Optional<String>> refusal) {
        fullSessions = refusal;
    }

    void setEarly(Early store) {
        early = Optional.of(store);
    }

    /** The memory of the chains that this node remembers. */
    long chainBytes() {
        return chains.bytes();
    }

    void onIsolation(Isolation isolation) {
        shutOut = isolation.isShutOut()
                ? Optional.of("the message is not published: " + isolation.reason())
                : Optional.empty();
    }

    /**
     * Routes accepted publishes of this node to local subscriptions and to peers. It stops before a publish that must be {@linkplain #submit
     * submitted} first, unless the batch has been.
     *
     * @param spans null while tracing is off
     */
    void route(List<Envelope> accepted, DispatchBatch batch, long nowNs, Spans.Maker spans) {
        boolean refusesAll = backlogs.refusesAll();
        isEarly = early.isPresent() && early.get().isKeeping();
        IntFunction<String> topics = i -> accepted.get(i).topic();
        for (int i = 0; i < accepted.size(); i++) {
            store.prefetch(topics, i, accepted.size());
            JobOptions options = JobOptions.of(accepted.get(i));
            Envelope envelope = withoutInstructions(accepted.get(i));
            JobPlan plan = batch.isSubmitted(i)
                    ? batch.planOf(i)
                    : refusesAll || shutOut.isPresent() ? JobPlan.NONE : backlogs.plan(envelope, options);
            if (isSubmitted(plan, options) && !batch.isHeld() && backlogs.hasOtherReceivers(envelope, plan.pulling())) {
                return;
            }
            Optional<Refused> refusal = refusal(accepted.get(i), plan, options, i, batch);
            if (refusal.isPresent()) {
                batch.refuse(refusal.get());
                continue;
            }
            if (envelope.retain()
                    && !isRefusable(envelope)
                    && retained.refusal(envelope).isPresent()) {
                retained.onUnstored(envelope);
                batch.addUnstored();
                envelope = envelope.unretained();
            } else if (envelope.retain() && !PresentValues.isMarked(envelope.messageId())) {
                batch.addRetained(i, envelope.topic(), isRefusable(envelope));
            }
            Spans.Span span = spans == null ? null : spans.begin(Spans.Step.ROUTE, envelope);
            publish(
                    i,
                    log.append(envelope.retain() ? retained.onPublish(envelope) : envelope, nowNs),
                    plan,
                    options,
                    nowNs,
                    span,
                    batch);
        }
    }

    /** Submits the jobs that their owners may refuse, and routes nothing. The batch is routed when it has the verdicts. */
    DispatchBatch submit(List<Envelope> accepted, long nowNs) {
        DispatchBatch batch = new DispatchBatch(accepted.size());
        batch.hold();
        for (int i = 0; i < accepted.size() && !backlogs.refusesAll(); i++) {
            JobOptions options = JobOptions.of(accepted.get(i));
            Envelope envelope = withoutInstructions(accepted.get(i));
            JobPlan plan = backlogs.isSubmitted(options) ? backlogs.plan(envelope, options) : JobPlan.NONE;
            if (isSubmitted(plan, options)) {
                Optional<Refused> refusal = refusal(accepted.get(i), plan, options, i, batch);
                batch.setPlan(i, plan);
                if (refusal.isPresent()) {
                    batch.defer(i, 0)
                            .accept(Acceptance.refused(
                                    refusal.get().cause(), refusal.get().reason()));
                } else {
                    boolean isShared = backlogs.hasOtherReceivers(envelope, plan.pulling());
                    backlogs.add(plan, log.number(envelope, nowNs), options, isShared, i, batch);
                }
            } else {
                // It is checked again when it is routed. The jobs behind it are submitted before that.
                chains.admit(options.resendId());
            }
        }
        return batch;
    }

    private boolean isSubmitted(JobPlan plan, JobOptions options) {
        return !plan.takers().isEmpty() && backlogs.isSubmitted(options);
    }

    private static boolean isRefusable(Envelope retained) {
        return retained.sender().retaining() == Sender.Retaining.OR_REFUSE;
    }

    private static Envelope withoutInstructions(Envelope envelope) {
        return envelope.headers().isEmpty()
                ? envelope
                : envelope.without(JobHeaders.REQUIRE_JOB)
                        .without(JobHeaders.RESEND_ID)
                        .without(JobHeaders.TRACKED_BY)
                        .without(JobHeaders.DEAD_LETTER_PRINCIPAL)
                        .without(Repetition.HEADER);
    }

    /** The refusal of a publish, which also stops its chain. A publish that has been submitted is not checked again. */
    private Optional<Refused> refusal(
            Envelope accepted, JobPlan plan, JobOptions options, int index, DispatchBatch batch) {
        Optional<Refused> refusal =
                batch.isSubmitted(index) ? batch.takeRefusal(index) : check(accepted, plan, options, index);
        if (refusal.isPresent()) {
            chains.onRefused(options.resendId());
        }
        return refusal;
    }

    /** What this node has against a publish. */
    private Optional<Refused> check(Envelope accepted, JobPlan plan, JobOptions options, int index) {
        if (!chains.admit(options.resendId())) {
            return Optional.of(new Refused(index, PublishChains.BROKEN, Refused.Cause.POSTPONED));
        }
        boolean mayBeJob = backlogs.mayBeJob(plan, accepted, options);
        return mayBeJob && !options.orderKey().isEmpty()
                ? backlogs.keepingOrder(
                        accepted, options, index, () -> ownRefusal(accepted, plan, options, true, index))
                : ownRefusal(accepted, plan, options, mayBeJob, index);
    }

    /** The refusal of a publish that does not depend on the refusal of an earlier one. */
    private Optional<Refused> ownRefusal(
            Envelope accepted, JobPlan plan, JobOptions options, boolean mayBeJob, int index) {
        if (shutOut.isPresent()) {
            return Optional.of(new Refused(index, shutOut.get(), Refused.Cause.SHUT_OUT));
        }
        Optional<String> excess = accepted.sender().excess();
        if (excess.isPresent()) {
            return Optional.of(new Refused(index, excess.get(), Refused.Cause.LIMITED));
        }
        Optional<String> full = fullSessions.apply(accepted);
        if (full.isPresent()) {
            return Optional.of(new Refused(index, full.get(), Refused.Cause.NO_ROOM));
        }
        Optional<Refused> refusal = mayBeJob ? backlogs.refusal(plan, accepted, options, index) : Optional.empty();
        if (isEarly
                && refusal.isEmpty()
                && plan.takers().isEmpty()
                && StoredPromise.covers(accepted)
                && !backlogs.hasOtherReceivers(accepted, List.of())) {
            return early.orElseThrow()
                    .refusal(accepted)
                    .map(reason -> new Refused(index, reason, Refused.Cause.POSTPONED));
        }
        return refusal.isPresent() || !accepted.retain() || !isRefusable(accepted)
                ? refusal
                : retained.refusal(withoutInstructions(accepted))
                        .map(reason -> new Refused(index, reason, Refused.Cause.NO_ROOM));
    }

    private void publish(
            int index,
            Envelope envelope,
            JobPlan plan,
            JobOptions options,
            long nowNs,
            Spans.Span span,
            DispatchBatch batch) {
        RouteTable.Route route = routes.route(envelope.topic());
        List<Assignment> assignments = List.of();
        List<Receiver> receivers = route.receivers();
        int interestedPeers = receivers.size();
        if (envelope.retain() || !route.sharedFilters().isEmpty()) {
            ReceiverList peers = new ReceiverList(route.peers());
            assignments = assignToGroups(envelope.topic(), route.sharedFilters(), plan.pulling(), peers);
            interestedPeers = peers.size();
            if (envelope.retain()) {
                peers.addAll(routes.neighbours(envelope.topic()));
                // Before its greeting, a message would hide the earlier ones from the keeper. It fetches this one then.
                for (NodeId keeper : retained.keepers()) {
                    if (routes.hasPeer(keeper)) {
                        peers.addKeeper(keeper);
                    }
                }
            }
            receivers = peers.receivers();
        }
        int subscriptions = route.subscriptions().size() + assignments.size();
        int jobs = plan.takers().size();
        if (jobs > 0 && !batch.isSubmitted(index)) {
            backlogs.add(plan, envelope, options, subscriptions + interestedPeers > 0, index, batch);
        }
        int known = subscriptions + interestedPeers + jobs;
        if (known == 0 && envelope.headers().containsKey(REPLY_TO) && latecomers.mayFindReceivers(nowNs)) {
            // Its client would report that there is no responder, although one may still get the request.
            batch.countUnknownReceiver(index);
        } else {
            batch.countReceivers(known);
        }
        boolean isKeptEarly =
                isEarly && StoredPromise.covers(envelope) && early.orElseThrow().keep(envelope, known > 0);
        if (isKeptEarly) {
            batch.addEarly(index, known == 0 && AwaitedCommit.isRefusable(envelope));
        }
        if (subscriptions > 0) {
            batch.deliver(index, new Delivery(envelope, route.subscriptions(), assignments, false));
            if (jobs > 0 || isKeptEarly || !route.storing().isEmpty()) {
                batch.awaitElsewhere();
            }
        }
        latecomers.keep(envelope, receivers, route.sharedFilters(), nowNs);
        batch.forward(index, envelope, receivers);
        if (!route.storing().isEmpty() && StoredPromise.covers(envelope)) {
            awaitCommits(index, envelope, route, batch);
        }
        if (span != null) {
            span.put("nexusd.subscriptions", subscriptions);
            span.put("nexusd.peers", receivers.size());
            span.end();
        }
        listener.onRouted(envelope, false, subscriptions + jobs, receivers.size());
    }

    /** Publishes messages of an earlier process again, for the stored sessions of other nodes. The receivers on this node have had them. */
    DispatchBatch repeat(List<Envelope> messages, long nowNs) {
        DispatchBatch batch = new DispatchBatch(messages.size());
        for (int i = 0; i < messages.size(); i++) {
            RouteTable.Route route = routes.route(messages.get(i).topic());
            batch.countReceivers(route.storing().size());
            if (!route.storing().isEmpty() && !messages.get(i).expiredAt(nowNs)) {
                Envelope envelope = log.append(messages.get(i), nowNs);
                batch.forward(i, envelope, route.receivers());
                awaitCommits(i, envelope, route, batch);
            }
        }
        return batch;
    }

    private static void awaitCommits(int index, Envelope envelope, RouteTable.Route route, DispatchBatch batch) {
        route.storing()
                .forEach(peer ->
                        batch.commitsAt(peer).add(index, envelope, route.peers().contains(peer)));
    }

    /** Chooses a member of each group that does not pull. Returns those on this node, and adds the nodes of the others to the peers. */
    private List<Assignment> assignToGroups(
            String topic, List<String> sharedFilters, List<String> jobGroups, ReceiverList peers) {
        List<Assignment> assignments = new ArrayList<>();
        for (String sharedFilter : sharedFilters) {
            if (jobGroups.contains(sharedFilter)) {
                continue;
            }
            Optional<Long> member = routes.groups().isTurnOfNodes(sharedFilter, topic)
                    ? Optional.empty()
                    : routes.groups().assignMember(sharedFilter, topic);
            if (member.isPresent()) {
                DispatchBatch.assign(assignments, new Assignment(member.get(), sharedFilter, 0));
            } else {
                routes.groups().assignNode(sharedFilter, topic).ifPresent(id -> peers.assign(id, sharedFilter));
            }
        }
        return assignments;
    }

    /**
     * Routes messages of a peer to local subscriptions only.
     *
     * @param spans null while tracing is off
     */
    DispatchBatch peerMessages(PeerMessages received, Spans.Maker spans) {
        DispatchBatch batch = new DispatchBatch(received.messages().size());
        IntFunction<String> topics = i -> received.messages().get(i).envelope().topic();
        for (int i = 0; i < received.messages().size(); i++) {
            store.prefetch(topics, i, received.messages().size());
            peerMessage(i, received.messages().get(i), spans, batch);
        }
        return batch;
    }

    private void peerMessage(int index, Incoming incoming, Spans.Maker spans, DispatchBatch batch) {
        Envelope envelope = incoming.envelope();
        Spans.Span span = spans == null ? null : spans.begin(Spans.Step.ROUTE, envelope);
        RouteTable.Route route = routes.route(envelope.topic());
        List<Long> subscriptions = incoming.direct() ? route.subscriptions() : List.of();
        if (envelope.retain()) {
            subscriptions = retained.onPeerMessage(envelope, subscriptions);
        }
        List<String> sharedFilters = incoming.sharedFilters();
        List<Assignment> assignments = sharedFilters.isEmpty() ? List.of() : new ArrayList<>();
        for (String sharedFilter : sharedFilters) {
            Optional<Long> member = routes.groups().assignMember(sharedFilter, envelope.topic());
            if (member.isPresent()) {
                DispatchBatch.assign(
                        assignments,
                        new Assignment(member.get(), sharedFilter, incoming.hops(), incoming.deliveries()));
            } else {
                batch.leaveUnassigned(
                        new Redelivery(envelope, sharedFilter, incoming.hops(), incoming.deliveries(), 0, 0));
            }
        }
        int targets = subscriptions.size() + assignments.size();
        if (targets > 0) {
            batch.deliver(index, new Delivery(envelope, subscriptions, assignments, true));
        }
        if (span != null) {
            span.put("nexusd.subscriptions", targets);
            span.end();
        }
        listener.onRouted(envelope, true, targets, 0);
    }
}
