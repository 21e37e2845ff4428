package io.nexusd.client;

import io.nexusd.security.CredentialFiles;
import io.nexusd.security.Identity;
import io.nexusd.transport.connect.ClientOptions;
import io.nexusd.transport.tls.ClientTls;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/**
 * The settings for TLS and authentication, and the socket of a daemon on this host. Files are read for each connection, so renewed ones come into use without a restart.
 *
 * @param tls whether to use TLS
 * @param authorities file with the certificate authorities of the daemon; null for those of the JVM
 * @param certificate file with the certificate of the client; null for none
 * @param key file with its private key
 * @param serverName the name in the certificate of the daemon, if it is not the host that is dialed; null for none
 * @param token null for none
 * @param tokenFile null for none
 * @param socket path of the unix socket that is used instead of the address; null for none
 */
record Credentials(
        boolean tls,
        Path authorities,
        Path certificate,
        Path key,
        String serverName,
        String token,
        Path tokenFile,
        Path socket) {

    static final Credentials NONE = new Credentials(false, null, null, null, null, null, null, null);

    Credentials withTls(Path newAuthorities) {
        return new Credentials(true, newAuthorities, certificate, key, serverName, token, tokenFile, socket);
    }

    Credentials withCertificate(Path newCertificate, Path newKey) {
        return new Credentials(true, authorities, newCertificate, newKey, serverName, token, tokenFile, socket);
    }

    Credentials withServerName(String name) {
        return new Credentials(true, authorities, certificate, key, name, token, tokenFile, socket);
    }

    Credentials withToken(String newToken, Path file) {
        return new Credentials(
                tls,
                authorities,
                certificate,
                key,
                serverName,
                newToken == null ? null : CredentialFiles.checkedToken(newToken),
                file,
                socket);
    }

    Credentials withSocket(Path path) {
        return new Credentials(tls, authorities, certificate, key, serverName, token, tokenFile, path);
    }

    /**
     * Reads the files for TLS. Blocks.
     *
     * @return the options without the token
     * @throws IllegalStateException naming the file that cannot be used
     */
    ClientOptions load() {
        Optional<String> path = Optional.ofNullable(socket).map(Path::toString);
        if (!tls) {
            return new ClientOptions(Optional.empty(), Optional.empty(), Optional.empty(), path);
        }
        try {
            List<X509Certificate> trusted =
                    authorities == null ? List.of() : CredentialFiles.certificates(authorities.toString());
            Optional<Identity> identity = certificate == null
                    ? Optional.empty()
                    : Optional.of(CredentialFiles.identity(certificate.toString(), key.toString()));
            return new ClientOptions(
                    Optional.of(ClientTls.ofApplication(trusted, identity)),
                    Optional.ofNullable(serverName),
                    Optional.empty(),
                    path);
        } catch (IOException e) {
            throw new IllegalStateException("the file " + e.getMessage(), e);
        }
    }

    /**
     * Reads the token. Blocks.
     *
     * @throws IllegalStateException if its file cannot be used
     */
    Optional<String> currentToken() {
        if (tokenFile == null) {
            return Optional.ofNullable(token);
        }
        try {
            return Optional.of(CredentialFiles.token(tokenFile.toString()));
        } catch (IOException e) {
            throw new IllegalStateException("the file " + e.getMessage(), e);
        }
    }

    /** Without the token. */
    @Override
    public String toString() {
        return "Credentials[tls=" + tls + "]";
    }
}
