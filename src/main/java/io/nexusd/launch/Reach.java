package io.nexusd.launch;

import io.nexusd.model.IpAddress;
import io.nexusd.model.Settings;
import io.nexusd.model.ShellWord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Says which hosts can reach a node. Does no I/O. */
final class Reach {
    private Reach() {}

    /** Returns one sentence for each side of the node: the mesh, and the applications. */
    static List<String> describe(Settings settings) {
        List<String> open = new ArrayList<>();
        if (!IpAddress.isLoopback(settings.app().bind())) {
            open.add("the application port");
        }
        if (settings.mqtt().port() != 0 && !IpAddress.isLoopback(settings.mqtt().bind())) {
            open.add("the MQTT port");
        }
        if (settings.admin().port() != 0
                && !IpAddress.isLoopback(settings.admin().bind())) {
            open.add("the admin port");
        }
        return List.of(
                describeMesh(settings),
                open.isEmpty()
                        ? "only applications on this host can connect; --app-bind 0.0.0.0 admits other hosts"
                        : "other hosts can connect to " + String.join(" and ", open));
    }

    private static String describeMesh(Settings settings) {
        if (IpAddress.isLoopback(settings.mesh().bind())) {
            return "this node is private: only nodes on this host can join it; for a mesh on the network, start each node with"
                    + " --cluster NAME, and without a loopback address in --bind or mesh.bind";
        }
        String joining = staysSilent(settings)
                ? "nodes on other hosts can dial this node, but find it by multicast only if its mesh has a name (--cluster NAME)"
                : "nodes on other hosts can join the cluster '"
                        + settings.cluster().id() + "'";
        return settings.mesh().tls().mode() == Settings.TlsMode.REQUIRED
                ? joining + "; they need a certificate"
                : joining
                        + "; a name prevents accidents, not intruders: create certificates with 'nexusd certs init', and set"
                        + " mesh.tls.mode to required";
    }

    /** Whether the node looks for others by multicast, and only on this host. */
    static boolean staysSilent(Settings settings) {
        return settings.multicastOn() && settings.discovery().multicast().isOnHostOnly();
    }

    /**
     * Returns what to tell the operator of a node without a named mesh, if its data directory belongs to a mesh of several hosts. Alone, the node
     * would run jobs that the other servers run too.
     */
    static Optional<String> separation(Settings settings, List<String> serversElsewhere) {
        return serversElsewhere.isEmpty()
                ? Optional.empty()
                : Optional.of("the data directory " + settings.data().dir() + " knows servers on other hosts ("
                        + String.join(", ", serversElsewhere)
                        + "), and a node whose mesh has no name does not look for them; to rejoin them, start with --cluster "
                        + ShellWord.of(settings.cluster().id())
                        + " or set cluster.id; to stay on this host, set mesh.bind to 127.0.0.1");
    }
}
