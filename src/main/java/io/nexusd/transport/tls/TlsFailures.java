package io.nexusd.transport.tls;

import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import io.nexusd.security.Identity;
import io.vertx.core.http.HttpClosedException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.channels.ClosedChannelException;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** The causes of failed TLS connections. */
public final class TlsFailures {
    public static final String UNVERIFIABLE_KEY =
            "the daemon cannot verify the kind of key of this certificate; set tls.engine to auto or jdk there, or use RSA, P-256 or P-384";

    private static final Pattern NO_COMMON_ALGORITHM =
            Pattern.compile("HANDSHAKE_FAILURE|ALERT_INTERNAL_ERROR|PEER_DID_NOT_RETURN_A_CERTIFICATE");

    private static final Pattern REFUSAL = Pattern.compile("fatal alert|_ALERT_");

    private TlsFailures() {}

    /** Whether the server did not understand the TLS handshake: it answered in another protocol, closed the connection or was silent. */
    public static boolean isPlainAnswer(Throwable failure) {
        return causes(failure).anyMatch(NotSslRecordException.class::isInstance) || isAbandoned(failure);
    }

    /** Whether the other side has closed the connection or was silent, instead of failing the handshake. */
    public static boolean isAbandoned(Throwable failure) {
        return causes(failure).anyMatch(cause -> {
            String text = String.valueOf(cause.getMessage());
            return cause instanceof ClosedChannelException
                    || text.contains("closed while SSL/TLS handshake")
                    || cause instanceof SslHandshakeTimeoutException
                    || isReset(cause);
        });
    }

    /** The JDK reports a reset during a read or a write with one of these two types, and with a text in the language of the system. */
    private static boolean isReset(Throwable cause) {
        return cause.getCause() == null
                && (cause.getClass() == SocketException.class || cause.getClass() == IOException.class);
    }

    /** Whether a call without TLS has failed because its server requires TLS. The HTTP client reports that only as text. */
    public static boolean isPlaintextRefused(Throwable failure) {
        return String.valueOf(failure.getMessage())
                .contains("GOAWAY error code = " + Http2Error.INADEQUATE_SECURITY.code() + ")");
    }

    /** Whether one side has refused the certificate of the other, or its lack of TLS. A call reports the alert of TLS 1.3 only as text. */
    public static boolean isRefusal(Throwable failure) {
        return !isAbandoned(failure)
                && causes(failure)
                        .anyMatch(cause -> cause instanceof SSLException
                                || REFUSAL.matcher(String.valueOf(cause.getMessage()))
                                        .find());
    }

    /** Whether OpenSSL has failed in a way that a key of the other side which it cannot verify would cause. */
    public static boolean hasNoCommonAlgorithm(Throwable failure) {
        return causes(failure)
                .anyMatch(cause -> NO_COMMON_ALGORITHM
                        .matcher(String.valueOf(cause.getMessage()))
                        .find());
    }

    /** Returns a failure whose own message has the reason. A daemon that refuses a certificate can send no more than a code. */
    public static Throwable explained(Throwable failure, Optional<Identity> own) {
        // With TLS 1.3 the handshake of the client is complete before the server judges its certificate.
        boolean isClosed =
                failure instanceof HttpClosedException || "Connection was closed".equals(failure.getMessage());
        if (!isClosed && causes(failure).noneMatch(SSLException.class::isInstance)) {
            return failure;
        }
        String reason = text(failure);
        if (reason.contains("No supported CertificateVerify")) {
            return new SSLException(UNVERIFIABLE_KEY, failure);
        }
        if (reason.startsWith("No subject alternative") || reason.startsWith("No name matching")) {
            return new SSLException(
                    "TLS failed: the certificate of the daemon is not for this address: "
                            + reason.replaceFirst("\\.$", "")
                            + "; add the name to the certificate, or set one that it has as the server name (--server-name)",
                    failure);
        }
        String hint = own.filter(
                        any -> isClosed || reason.toLowerCase(Locale.ROOT).contains("alert"))
                .map(identity -> identity.certificate().getNotAfter().toInstant())
                .map(end -> end.isBefore(Instant.now())
                        ? "; the certificate of this client expired at " + end
                        : "; the log of the daemon says why it refuses this client")
                .orElse("");
        return new SSLException("TLS failed: " + reason + hint, failure);
    }

    /** Returns the text of the innermost cause, which says what was wrong with a certificate. */
    public static String text(Throwable failure) {
        Throwable cause = causes(failure).reduce(failure, (outer, inner) -> inner);
        return cause instanceof ClosedChannelException
                ? "the other side closed the connection"
                : String.valueOf(cause.getMessage());
    }

    private static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, cause -> cause != null, Throwable::getCause)
                .limit(100);
    }
}
