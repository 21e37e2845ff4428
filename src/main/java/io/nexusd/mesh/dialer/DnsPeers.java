package io.nexusd.mesh.dialer;

import io.nexusd.model.Endpoint;
import io.nexusd.model.PeerName;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The endpoints of the names in peers.dns. A name that cannot be resolved keeps its last endpoints. Runs on dialer's event loop.
 */
final class DnsPeers {
    private static final Logger LOG = LoggerFactory.getLogger(DnsPeers.class);

    private List<PeerName> names;
    private final Resolver resolver;
    private final Map<PeerName, Set<Endpoint>> known = new LinkedHashMap<>();
    private final Set<PeerName> failing = new LinkedHashSet<>();
    private boolean running;
    private boolean namesChanged;

    DnsPeers(List<PeerName> names, Resolver resolver) {
        this.names = names;
        this.resolver = resolver;
    }

    /** Changes the names. Endpoints of removed names are forgotten. */
    void setNames(List<PeerName> newNames) {
        names = newNames;
        namesChanged = running;
        known.keySet().retainAll(newNames);
        failing.retainAll(newNames);
    }

    /**
     * Resolves all names.
     *
     * @return all endpoints known after that; fails while another refresh is running
     */
    Future<Set<Endpoint>> refresh() {
        if (running) {
            return Future.failedFuture("a refresh is running");
        }
        running = true;
        List<PeerName> resolving = names;
        List<Future<?>> lookups = new ArrayList<>();
        for (PeerName name : resolving) {
            lookups.add(lookUp(name)
                    .onSuccess(addresses -> resolved(name, addresses))
                    .onFailure(e -> unresolved(name, e)));
        }
        return Future.join(lookups).transform(done -> {
            running = false;
            if (namesChanged) {
                namesChanged = false;
                return refresh();
            }
            return Future.succeededFuture(known());
        });
    }

    /** All endpoints known now. */
    Set<Endpoint> known() {
        Set<Endpoint> all = new LinkedHashSet<>();
        known.values().forEach(all::addAll);
        return all;
    }

    private Future<Set<Endpoint>> lookUp(PeerName name) {
        return name.isService()
                ? resolver.resolveService(name.name())
                : resolver.resolve(name.name()).map(hosts -> at(hosts, name.port()));
    }

    private static Set<Endpoint> at(List<String> hosts, int port) {
        Set<Endpoint> addresses = new LinkedHashSet<>();
        hosts.forEach(host -> addresses.add(new Endpoint(host, port)));
        return addresses;
    }

    private void resolved(PeerName name, Set<Endpoint> addresses) {
        if (!names.contains(name)) {
            return;
        }
        failing.remove(name);
        if (!addresses.equals(known.put(name, addresses))) {
            LOG.info("peers resolved name={} endpoints={}", name, addresses);
        }
    }

    private void unresolved(PeerName name, Throwable e) {
        if (failing.add(name)) {
            LOG.info("DNS lookup failed, will retry name={} error={}", name, e.getMessage());
        }
    }
}
