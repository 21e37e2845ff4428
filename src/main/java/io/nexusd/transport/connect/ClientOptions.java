package io.nexusd.transport.connect;

import io.nexusd.transport.tls.ClientTls;
import java.util.Optional;

/**
 * How a client connects to a daemon and identifies itself.
 *
 * @param serverName the name that the certificate of the daemon has to have, if it is not the host that is dialed
 * @param token sent with each call
 * @param socket path of a unix socket to use instead of host and port
 */
public record ClientOptions(
        Optional<ClientTls> tls, Optional<String> serverName, Optional<String> token, Optional<String> socket) {
    /** No TLS and no credential. */
    public static final ClientOptions PLAIN =
            new ClientOptions(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    /** Without the token. */
    @Override
    public String toString() {
        return "ClientOptions[tls=" + tls.isPresent() + "]";
    }

    /**
     * Returns the options for a daemon that was found by multicast. Anybody can send such an announcement, so another host does not get the
     * token unless it proves its name by TLS.
     */
    public ClientOptions forDiscovered(boolean isThisHost) {
        return new ClientOptions(
                tls, serverName, isThisHost || tls.isPresent() ? token : Optional.empty(), Optional.empty());
    }
}
