package io.nexusd.mesh.gossip;

import io.nexusd.model.IpAddress;
import io.nexusd.model.NodeId;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Selects the address that this node advertises. It is the address found on this host, unless connections to members exist and
 * none of them uses that address: then it is the local address of most connections, because the routing table of a host with
 * several networks does not say which of them leads to the peers. Holds one address per member. Not thread-safe.
 */
final class OwnHost {
    private final Map<NodeId, InetAddress> usedByMember = new HashMap<>();
    private AdvertisedHost found = new AdvertisedHost("", true, Set.of());

    /** Sets the result of the last look-up on this host. */
    void setFound(AdvertisedHost newlyFound) {
        found = newlyFound;
    }

    /**
     * A connection to or from a member exists. Connections within this host, and those without known addresses, are ignored.
     *
     * @param localIp the local address of the connection
     * @param remoteIp the remote address of the connection
     */
    void onConnection(NodeId id, String localIp, String remoteIp) {
        if (localIp.isEmpty() || IpAddress.canonical(localIp).equals(IpAddress.canonical(remoteIp))) {
            return;
        }
        literal(localIp)
                .filter(address -> AdvertisedHost.first(List.of(address)).isPresent())
                .ifPresent(address -> usedByMember.put(id, address));
    }

    void onRemoved(NodeId id) {
        usedByMember.remove(id);
    }

    /** The address to advertise; empty before the first look-up. */
    String current() {
        Map<String, Integer> uses = new TreeMap<>();
        if (!found.isConfigured()) {
            for (InetAddress used : usedByMember.values()) {
                // The host may have lost an address since the connection was made.
                if (found.available().contains(used)) {
                    AdvertisedHost.first(List.of(used)).ifPresent(text -> uses.merge(text, 1, Integer::sum));
                }
            }
        }
        if (uses.isEmpty() || uses.containsKey(found.host())) {
            return found.host();
        }
        return uses.entrySet().stream()
                .max(Map.Entry.<String, Integer>comparingByValue()
                        .thenComparing(Map.Entry.comparingByKey(Comparator.reverseOrder())))
                .orElseThrow()
                .getKey();
    }

    private static Optional<InetAddress> literal(String ip) {
        try {
            int zone = ip.indexOf('%');
            return Optional.of(InetAddress.getByName(zone < 0 ? ip : ip.substring(0, zone)));
        } catch (UnknownHostException e) {
            return Optional.empty();
        }
    }
}
