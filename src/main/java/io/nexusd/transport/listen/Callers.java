package io.nexusd.transport.listen;

import io.netty.channel.Channel;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.util.AttributeKey;
import io.netty.util.NetUtil;
import io.nexusd.model.Endpoint;
import io.nexusd.security.Access;
import io.nexusd.security.Audit;
import io.nexusd.security.Caller;
import io.nexusd.security.CertificateNames;
import io.nexusd.security.Refusal;
import io.nexusd.transport.NettyChannels;
import io.nexusd.transport.http2.GuardedConnections;
import io.nexusd.transport.http2.UnauthenticatedLimits;
import io.nexusd.transport.tls.PeerCertificates;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.SocketAddress;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.Objects;
import java.util.Set;
import jdk.net.ExtendedSocketOptions;
import jdk.net.UnixDomainPrincipal;

/**
 * The callers behind accepted connections. The identity of a connection is established when it makes the first request, and that of a call by
 * its credential. A connection remembers its last credential, because most clients send the same one with each call.
 */
public final class Callers {
    private static final AttributeKey<Known> KNOWN = AttributeKey.valueOf("nexusd.caller");
    private static final AttributeKey<Integer> FAILURES = AttributeKey.valueOf("nexusd.failed-authentications");
    private static final int MAX_FAILURES = 100;

    /** Istio passes on the calls of other pods from this address, or from ::6. Linkerd uses the address of the pod. */
    private static final String ISTIO_INBOUND = "127.0.0.6";

    /**
     * The last caller of a connection.
     *
     * @param connection the caller as the connection identifies it
     * @param access the state of the access rules for which the result holds
     * @param authorization the credential, null for none
     */
    private record Known(Caller connection, Access access, String authorization, Caller caller) {}

    /**
     * The result of an authentication.
     *
     * @param caller if the credential is refused, the caller as the connection identifies it
     * @param refusal null if the credential is accepted
     */
    public record Result(Caller caller, Refusal refusal) {}

    private Callers() {}

    /** Establishes the caller of a request. To be called on the connection's event loop. */
    public static Result of(HttpServerRequest request, Access access, Audit audit) {
        String authorization = request.getHeader(HttpHeaders.AUTHORIZATION);
        Channel channel = NettyChannels.of(request.connection());
        Known known = channel == null ? null : channel.attr(KNOWN).get();
        if (known != null
                && known.access() == access
                && Objects.equals(known.authorization(), authorization)
                && System.currentTimeMillis() < known.caller().expiresAtMs()) {
            return new Result(known.caller(), null);
        }
        Caller connection =
                known == null ? establish(request.connection().remoteAddress(), channel) : known.connection();
        boolean encrypted = channel != null && PeerCertificates.isEncrypted(channel);
        Access.Authenticated result = access.authenticate(connection, encrypted, authorization);
        if (result.caller().isEmpty()) {
            audit.unauthenticated(connection, result.refusal(), kind(connection, authorization));
            if (result.refusal().kind() != Refusal.Kind.UNAVAILABLE) {
                countFailure(request);
            }
            return new Result(connection, result.refusal());
        }
        Caller caller = result.caller().get();
        if (known == null || !caller.equals(known.caller())) {
            audit.authenticated(caller);
        }
        if (channel != null) {
            channel.attr(KNOWN).set(new Known(connection, access, authorization, caller));
            if (!access.lacksCredential(caller)) {
                UnauthenticatedLimits.lift(channel);
            }
        }
        return new Result(caller, null);
    }

    /**
     * Establishes the caller of a TCP connection that states its credential once.
     *
     * @param token null for none
     */
    public static Result of(Channel channel, String token, Access access, Audit audit) {
        String authorization = token == null ? null : "Bearer " + token;
        Caller connection = ofConnection(channel);
        Access.Authenticated result =
                access.authenticate(connection, PeerCertificates.isEncrypted(channel), authorization);
        result.caller()
                .ifPresentOrElse(
                        audit::authenticated,
                        () -> audit.unauthenticated(connection, result.refusal(), kind(connection, authorization)));
        return new Result(result.caller().orElse(connection), result.refusal());
    }

    /** Whether the connection of a request has had this credential accepted under the same rules. */
    static boolean isKnown(HttpServerRequest request, String authorization, Access access) {
        Channel channel = NettyChannels.of(request.connection());
        Known known = channel == null ? null : channel.attr(KNOWN).get();
        return known != null && known.access() == access && authorization.equals(known.authorization());
    }

    /** The caller as a TCP connection identifies it. Its certificate is not checked for revocation. */
    public static Caller ofConnection(Channel channel) {
        return establish(SocketAddress.inetSocketAddress((InetSocketAddress) channel.remoteAddress()), channel);
    }

    /** Returns the kind of an invalid credential, for the metrics. */
    private static String kind(Caller connection, String authorization) {
        if (authorization == null) {
            return connection.proof().name();
        }
        long dots = authorization.chars().filter(c -> c == '.').count();
        return (dots == 2 ? Caller.Proof.JWT : Caller.Proof.TOKEN).name();
    }

    /** Counts a call without a valid credential, and closes a connection with too many of them after the answer to the last one. */
    public static void countFailure(HttpServerRequest request) {
        Channel channel = NettyChannels.of(request.connection());
        if (channel == null) {
            return;
        }
        Integer before = channel.attr(FAILURES).get();
        int failures = before == null ? 1 : before + 1;
        channel.attr(FAILURES).set(failures);
        if (failures == MAX_FAILURES) {
            GuardedConnections.closeAfterAnswer(request);
        }
    }

    private static Caller establish(SocketAddress address, Channel channel) {
        if (channel != null && PeerCertificates.isUnixSocket(channel)) {
            return unixUser(channel);
        }
        String from = text(address);
        boolean local = isLoopback(address);
        X509Certificate[] chain = channel == null ? new X509Certificate[0] : PeerCertificates.chain(channel);
        if (chain.length == 0) {
            return Caller.anonymous(from, local);
        }
        return new Caller(
                CertificateNames.principal(chain[0]).orElse(""),
                Caller.Proof.CERTIFICATE,
                from,
                local,
                Set.of(),
                Caller.CERTIFICATE_PREFIX + CertificateNames.fingerprint(chain[0]),
                chain[0].getNotAfter().getTime());
    }

    /** The user of the process at the other end, as the kernel knows it. */
    private static Caller unixUser(Channel channel) {
        UnixDomainPrincipal user = channel.config().getOption(NioChannelOption.of(ExtendedSocketOptions.SO_PEERCRED));
        return user == null
                ? Caller.anonymous("unix", true)
                : new Caller("unix:" + user.user().getName(), Caller.Proof.UNIX, "unix", true);
    }

    /** The canonical form of an address, an IPv6 one in brackets. */
    private static String text(SocketAddress address) {
        String ip = address == null ? null : address.hostAddress();
        return ip == null || address.port() < 1 ? String.valueOf(address) : new Endpoint(ip, address.port()).toString();
    }

    /** Whether an address is a loopback address other than that of a proxy; false for one without an IP address, and for null. */
    public static boolean isLoopback(SocketAddress address) {
        String ip = address == null ? null : address.hostAddress();
        InetAddress parsed = ip == null ? null : NetUtil.createInetAddressFromIpAddressString(ip);
        return parsed != null
                && parsed.isLoopbackAddress()
                && !parsed.getHostAddress().equals(ISTIO_INBOUND);
    }
}
