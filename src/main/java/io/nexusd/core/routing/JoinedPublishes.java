package io.nexusd.core.routing;

import io.nexusd.bus.Routing.Pending;
import io.nexusd.bus.Routing.Publish;
import io.nexusd.bus.Routing.Published;
import io.nexusd.bus.Routing.Source;
import io.nexusd.model.Envelope;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/**
 * Keeps a plain publish from waiting for the disk of another publisher in the same request. A request with both kinds is routed as two
 * batches, and the reply is that of the plain batch. Each publisher keeps its order. The windows of the publishing calls bound the outcomes
 * that wait. Lives on the event loop of the router.
 */
final class JoinedPublishes {
    private final Predicate<Envelope> awaitsDisk;
    private final IntPredicate isHeld;
    private final Function<Publish, Future<Published>> routing;
    private final Map<Long, Future<Published>> outcomesByTicket = new HashMap<>();
    private long lastTicket;

    /**
     * Creates the step before the routing of a batch.
     *
     * @param awaitsDisk whether the confirmation of a message may wait for a commit
     * @param isHeld whether a publisher has to wait behind its earlier publishes
     */
    JoinedPublishes(Predicate<Envelope> awaitsDisk, IntPredicate isHeld, Function<Publish, Future<Published>> routing) {
        this.awaitsDisk = awaitsDisk;
        this.isHeld = isHeld;
        this.routing = routing;
    }

    Future<Published> route(Publish publish) {
        int sources = publish.sources().size();
        if (sources < 2) {
            return routing.apply(publish);
        }
        BitSet waiting = waitingSources(publish);
        if (waiting.isEmpty() || waiting.cardinality() == sources) {
            return routing.apply(publish);
        }
        Future<Published> plain = routing.apply(select(publish, source -> !waiting.get(source)));
        Future<Published> others = routing.apply(select(publish, waiting::get));
        return plain.map(published -> {
            outcomesByTicket.put(++lastTicket, others);
            return published.without(
                    new Pending(lastTicket, waiting.stream().boxed().toList()));
        });
    }

    /** The outcome of the sources that a reply has left out. It can be taken once. */
    Future<Published> take(Pending pending) {
        return outcomesByTicket.remove(pending.ticket());
    }

    private BitSet waitingSources(Publish publish) {
        BitSet waiting = new BitSet();
        Set<Integer> publishers = new HashSet<>();
        int end = 0;
        for (int i = 0; i < publish.sources().size(); i++) {
            Source source = publish.sources().get(i);
            int publisher = source.publisher();
            boolean waits = isHeld.test(publisher) || (!publishers.isEmpty() && publishers.contains(publisher));
            for (int at = end; !waits && at < end + source.count(); at++) {
                waits = awaitsDisk.test(publish.envelopes().get(at));
            }
            end += source.count();
            waiting.set(i, waits);
            if (waits && publisher != Source.UNORDERED) {
                publishers.add(publisher);
            }
        }
        return waiting;
    }

    private static Publish select(Publish publish, IntPredicate isSelected) {
        List<Envelope> envelopes = new ArrayList<>();
        List<Source> sources = new ArrayList<>();
        int end = 0;
        for (int i = 0; i < publish.sources().size(); i++) {
            Source source = publish.sources().get(i);
            if (isSelected.test(i)) {
                envelopes.addAll(publish.envelopes().subList(end, end + source.count()));
                sources.add(source);
            }
            end += source.count();
        }
        return new Publish(envelopes, sources);
    }
}
