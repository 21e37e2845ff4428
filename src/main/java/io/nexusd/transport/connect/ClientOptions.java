package io.nexusd.transport.connect;

import io.nexusd.security.CredentialFiles;
import io.nexusd.transport.tls.ClientTls;
import java.io.IOException;
import java.util.Optional;

/**
 * How a client connects to a daemon and identifies itself.
 *
 * @param serverName the name that the certificate of the daemon has to have, if it is not the host that is dialed
 * @param token sent with each call
 * @param socket path of a unix socket to use instead of host and port
 * @param tokenFile the file of the token, if it can be read again
 */
public record ClientOptions(
        Optional<ClientTls> tls,
        Optional<String> serverName,
        Optional<String> token,
        Optional<String> socket,
        Optional<String> tokenFile) {
    /** No TLS and no credential. */
    public static final ClientOptions PLAIN =
            new ClientOptions(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

    /** Options whose token does not change. */
    public ClientOptions(
            Optional<ClientTls> tls, Optional<String> serverName, Optional<String> token, Optional<String> socket) {
        this(tls, serverName, token, socket, Optional.empty());
    }

    /** Returns the options with the token that its file has now, or with the last one while that cannot be read. Blocks. */
    public ClientOptions refreshed() {
        try {
            return tokenFile.isEmpty()
                    ? this
                    : new ClientOptions(
                            tls, serverName, Optional.of(CredentialFiles.token(tokenFile.get())), socket, tokenFile);
        } catch (IOException e) {
            return this;
        }
    }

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
                tls,
                serverName,
                isThisHost || tls.isPresent() ? refreshed().token() : Optional.empty(),
                Optional.empty());
    }

    /** Whether these equal {@link #PLAIN}. The first comparison of records takes 20 ms of a command. */
    public boolean isPlain() {
        return tls.isEmpty() && serverName.isEmpty() && token.isEmpty() && socket.isEmpty() && tokenFile.isEmpty();
    }
}
