package io.nexusd.security;

import io.nexusd.model.Settings.TlsMode;
import io.nexusd.model.TlsEngine;
import io.nexusd.model.TlsVersion;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The certificates and rules of TLS in force. Equal values need no new connections.
 *
 * @param mesh the mode between nodes
 * @param app the mode of the application port
 * @param admin the mode of the admin port
 * @param node the identity of this node, for links and all listeners
 * @param listener the identity for applications, where it is another one
 * @param nodeAuthorities the authorities of other nodes
 * @param clientAuthorities the authorities of applications; empty if they are not asked for certificates
 * @param denied fingerprints of refused certificates
 * @param peers patterns of the names of nodes; empty for any name
 * @param peerLimits the patterns of rejected reloads; a node must match each of these lists too
 */
public record TlsSettings(
        TlsMode mesh,
        TlsMode app,
        TlsMode admin,
        Optional<Identity> node,
        Optional<Identity> listener,
        List<X509Certificate> nodeAuthorities,
        List<X509Certificate> clientAuthorities,
        Set<String> denied,
        List<String> peers,
        Set<List<String>> peerLimits,
        DeclaredSidecars sidecars,
        TlsVersion minVersion,
        TlsEngine engine) {
    /** No TLS. */
    public static final TlsSettings OFF = new TlsSettings(
            TlsMode.OFF,
            TlsMode.OFF,
            TlsMode.OFF,
            Optional.empty(),
            Optional.empty(),
            List.of(),
            List.of(),
            Set.of(),
            List.of(),
            Set.of(),
            DeclaredSidecars.NONE,
            TlsVersion.TLS_1_2,
            TlsEngine.AUTO);

    public TlsSettings {
        nodeAuthorities = List.copyOf(nodeAuthorities);
        clientAuthorities = List.copyOf(clientAuthorities);
        denied = Set.copyOf(denied);
        peers = List.copyOf(peers);
        peerLimits = Set.copyOf(peerLimits);
    }

    TlsSettings denying(Set<String> fingerprints) {
        return new TlsSettings(
                mesh,
                app,
                admin,
                node,
                listener,
                nodeAuthorities,
                clientAuthorities,
                fingerprints,
                peers,
                peerLimits,
                sidecars,
                minVersion,
                engine);
    }

    /** Whether no listener uses TLS. */
    public boolean isOff() {
        return mesh == TlsMode.OFF && app == TlsMode.OFF && admin == TlsMode.OFF;
    }

    /** Whether links of the other settings correspond to these, so that they need not be renewed. */
    public boolean hasSameLinks(TlsSettings other) {
        return node.equals(other.node)
                && nodeAuthorities.equals(other.nodeAuthorities)
                && denied.equals(other.denied)
                && peers.equals(other.peers)
                && peerLimits.equals(other.peerLimits)
                && minVersion == other.minVersion
                && engine == other.engine;
    }

    /** The identity that applications and operators see. */
    public Optional<Identity> listenerIdentity() {
        return listener.or(() -> node);
    }
}
