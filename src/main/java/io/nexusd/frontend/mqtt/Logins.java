package io.nexusd.frontend.mqtt;

import io.netty.channel.Channel;
import io.nexusd.model.Bytes;
import io.nexusd.security.Access;
import io.nexusd.security.Caller;
import io.nexusd.security.PasswordHash;
import io.nexusd.security.Refusal;
import io.nexusd.transport.listen.Callers;
import io.nexusd.transport.tls.PeerCertificates;
import io.vertx.core.Future;
import io.vertx.core.WorkerExecutor;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Establishes the caller of a CONNECT. Its password is a token, or else that of its user in {@code auth.passwords}. Hashes are computed on
 * one thread of their own, so that they can take neither an event loop nor all processors. Lives on the event loop of the sessions.
 */
final class Logins {
    private static final int MAX_WAITING = 4096;
    /** One host, which may be a load balancer, leaves room for others. */
    private static final int MAX_WAITING_PER_HOST = MAX_WAITING / 2;

    /**
     * What a client states about itself.
     *
     * @param user null for none
     * @param password null for none
     */
    record Login(String user, Bytes password) {
        /** Null for none. */
        String token() {
            return password == null || password.isEmpty() ? null : password.toUtf8String();
        }

        @Override
        public String toString() {
            return "(hidden)";
        }
    }

    private final MqttNode node;
    private final Map<String, Integer> waitingByHost = new HashMap<>();
    private int waiting;
    /** Null until the first password. */
    private WorkerExecutor hashing;

    Logins(MqttNode node) {
        this.node = node;
    }

    /** Completes at once unless a hash is computed. Fails with a {@link Violation} if too many wait for that. */
    Future<Callers.Result> identify(Channel channel, Login login) {
        Access access = node.access();
        if (access.credentials().passwords().isEmpty() || login.user() == null || login.password() == null) {
            return byToken(channel, login);
        }
        Caller connection = Callers.ofConnection(channel);
        boolean isEncrypted = PeerCertificates.isEncrypted(channel);
        boolean isCertificateRefused =
                access.authenticate(connection, isEncrypted, null).caller().isEmpty();
        boolean isOtherCredential = login.token() == null
                ? !access.credentials().passwords().get().has(login.user())
                : access.authenticate(connection, isEncrypted, "Bearer " + login.token())
                        .caller()
                        .isPresent();
        if (isCertificateRefused || isOtherCredential) {
            return byToken(channel, login);
        }
        boolean isToken = login.token() != null && access.isToken(login.token());
        if (!isEncrypted && !access.isAllowedInClear(connection)) {
            return isToken
                    ? byToken(channel, login)
                    : Future.succeededFuture(refused(
                            connection,
                            "passwords are accepted over TLS only; use TLS, or set auth.tokens-in-clear to always"));
        }
        Optional<PasswordHash> hash = access.credentials().passwords().get().hashFor(login.user());
        Future<Boolean> matched =
                hash.isEmpty() ? Future.succeededFuture(false) : compare(connection, hash.get(), login);
        // A token that is no password either is refused for its own reason.
        return matched.compose(isMatch -> isToken && !isMatch
                ? byToken(channel, login)
                : Future.succeededFuture(result(connection, login.user(), hash.filter(any -> isMatch))));
    }

    private Future<Callers.Result> byToken(Channel channel, Login login) {
        return Future.succeededFuture(Callers.of(channel, login.token(), node.access(), node.audit()));
    }

    private Future<Boolean> compare(Caller connection, PasswordHash hash, Login login) {
        String host = connection.address().substring(0, connection.address().lastIndexOf(':') + 1);
        if (waiting >= MAX_WAITING || waitingByHost.getOrDefault(host, 0) >= MAX_WAITING_PER_HOST) {
            return Future.failedFuture(
                    new Violation(Reason.BUSY, waiting + " passwords wait for their check on this node; try again"));
        }
        if (hashing == null) {
            hashing = node.vertx().createSharedWorkerExecutor("passwords", 1);
        }
        waiting++;
        waitingByHost.merge(host, 1, Integer::sum);
        return hashing.executeBlocking(() -> hash.matches(login.password().array()), false)
                .andThen(done -> {
                    waiting--;
                    waitingByHost.computeIfPresent(host, (same, count) -> count == 1 ? null : count - 1);
                });
    }

    /** The file may have changed while the hash was computed. */
    private Callers.Result result(Caller connection, String user, Optional<PasswordHash> matched) {
        Optional<Caller> caller = matched.flatMap(
                hash -> node.access().credentials().passwords().flatMap(file -> file.caller(user, hash, connection)));
        caller.ifPresent(node.audit()::authenticated);
        return caller.map(known -> new Callers.Result(known, null))
                .orElseGet(() -> refused(connection, "the user name or the password is wrong"));
    }

    private Callers.Result refused(Caller connection, String text) {
        Refusal refusal = Refusal.unauthenticated(text);
        node.audit().unauthenticated(connection, refusal, Caller.Proof.PASSWORD.name());
        return new Callers.Result(connection, refusal);
    }
}
