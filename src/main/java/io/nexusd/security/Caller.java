package io.nexusd.security;

import java.util.Set;

/**
 * The party that calls an operation, as its connection and its credential have established it. It is the first argument of every operation
 * that a frontend offers.
 *
 * @param principal the name to which rights are granted, such as {@code gw-1}, {@code spiffe://prod/ns/iot/sa/gw} or {@code anonymous}
 * @param proof how the principal was established
 * @param address the remote address for logs, {@code host:port}; empty for a caller in this process
 * @param local whether the caller runs on this host
 * @param roles the roles that the credential grants, besides those of the rules
 * @param credential identifies the credential without revealing it, so that it can be revoked; empty for none
 * @param expiresAtMs the end of the credential's validity, in milliseconds since the epoch; {@link #NEVER} for none
 */
public record Caller(
        String principal,
        Proof proof,
        String address,
        boolean local,
        Set<String> roles,
        String credential,
        long expiresAtMs) {
    /** The principal of callers that present no credential. */
    public static final String ANONYMOUS = "anonymous";
    /** The credential of a caller with a certificate is this text and the fingerprint. */
    public static final String CERTIFICATE_PREFIX = "certificate:";

    /** The expiry of a credential that does not expire. */
    public static final long NEVER = Long.MAX_VALUE;

    /** How a principal was established. */
    public enum Proof {
        /** The caller presented no credential. */
        NONE,
        /** A static token. */
        TOKEN,
        /** A signed JSON Web Token. */
        JWT,
        /** The certificate of the TLS connection. */
        CERTIFICATE,
        /** The user id of the process at the other end of a unix socket. */
        UNIX,
        /** The user name and password of an MQTT client. */
        PASSWORD
    }

    public Caller {
        roles = Set.copyOf(roles);
    }

    /** A caller without roles whose credential does not expire. */
    public Caller(String principal, Proof proof, String address, boolean local) {
        this(principal, proof, address, local, Set.of(), "", NEVER);
    }

    /** A caller without a credential. */
    public static Caller anonymous(String address, boolean local) {
        return new Caller(ANONYMOUS, Proof.NONE, address, local);
    }

    /** This credential on the connection of another caller. */
    public Caller at(Caller connection) {
        return new Caller(principal, proof, connection.address, connection.local, roles, credential, expiresAtMs);
    }

    /** Whether the caller presented no credential. */
    public boolean isAnonymous() {
        return proof == Proof.NONE;
    }

    /** Returns the fingerprint of the certificate that identifies the caller; empty if another credential does. */
    String fingerprint() {
        return credential.startsWith(CERTIFICATE_PREFIX) ? credential.substring(CERTIFICATE_PREFIX.length()) : "";
    }
}
