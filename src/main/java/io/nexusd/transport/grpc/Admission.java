package io.nexusd.transport.grpc;

import io.netty.channel.Channel;
import io.nexusd.bus.AlignedTimer;
import io.nexusd.model.MonotonicClock;
import io.nexusd.security.Access;
import io.nexusd.security.Audit;
import io.nexusd.security.Caller;
import io.nexusd.security.Refusal;
import io.nexusd.security.Requirement;
import io.nexusd.transport.NettyChannels;
import io.nexusd.transport.http2.GuardedConnections;
import io.nexusd.transport.listen.Callers;
import io.nexusd.transport.listen.ConnectionQuota;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.SocketAddress;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Decides for the requests of one event loop whether their callers may use a method, whatever the protocol. Remembers the callers of calls that
 * last, and ends these calls when a credential expires or a right is revoked. Runs on that event loop.
 */
public final class Admission {
    private static final int DELAY_MS = 1000;
    private static final long EXPIRY_CHECK_MS = 1000;

    private final Supplier<Access> access;
    private final Audit audit;
    private final OpenCalls openCalls;
    private final FailedAuthentications failures = new FailedAuthentications();
    /** Null until a call has a credential that can expire. */
    private AlignedTimer expiryChecks;

    Admission(Supplier<Access> access, Audit audit) {
        this.access = access;
        this.audit = audit;
        this.openCalls = new OpenCalls(audit);
    }

    /** Answers a request whose caller is refused, in the form of its protocol. */
    @FunctionalInterface
    public interface Refuser {
        void refuse(Refusal refusal);
    }

    /**
     * Returns the caller of a request if it may use a method.
     *
     * @param refuser called otherwise, later if the other host has sent many invalid credentials
     * @return null if the caller is refused
     */
    public Caller admit(HttpServerRequest request, Requirement requirement, Refuser refuser) {
        Access now = access.get();
        Callers.Result identified = Callers.of(request, now, audit);
        Caller caller = identified.caller();
        if (identified.refusal() != null && requirement != Requirement.NONE) {
            refuseCredential(request, identified, refuser);
            return null;
        }
        Optional<Refusal> refusal = now.refusal(caller, requirement);
        if (refusal.isEmpty()) {
            boolean isCounted = now.hasRules() && requirement != Requirement.NONE && requirement != Requirement.PEER;
            return !isCounted || admitConnection(request, caller, now, refuser) ? caller : null;
        }
        audit.refused(caller, refusal.get());
        if (refusal.get().kind() != Refusal.Kind.DENIED && refusal.get().kind() != Refusal.Kind.UNAVAILABLE) {
            Callers.countFailure(request);
        }
        refuser.refuse(refusal.get());
        return null;
    }

    /** Refuses a caller with too many connections, and closes this one unless others use it. */
    private boolean admitConnection(HttpServerRequest request, Caller caller, Access now, Refuser refuser) {
        Channel channel = NettyChannels.of(request.connection());
        Optional<Refusal> refusal =
                channel == null ? Optional.empty() : ConnectionQuota.admit(channel, caller, now, audit.usage(), 0);
        if (refusal.isPresent()) {
            audit.refused(caller, refusal.get());
            if (!ConnectionQuota.isCounted(channel)) {
                GuardedConnections.closeAfterAnswer(request);
            }
            refuser.refuse(refusal.get());
        }
        return refusal.isEmpty();
    }

    /** Returns the reason to refuse a request whose caller was admitted before its body came; empty if the caller may still use the method. */
    public Optional<Refusal> revocation(Caller caller, Requirement requirement) {
        Optional<Refusal> refusal = access.get().revocation(caller, requirement);
        refusal.ifPresent(revoked -> audit.revoked(caller, revoked));
        return refusal;
    }

    /** Whether invalid tokens are refused. Otherwise everybody may do everything, and tokens are ignored. */
    public boolean verifiesTokens() {
        return !access.get().isOpenToAll();
    }

    /** Establishes the caller of a request that is refused for another reason, since the limits of a connection depend on its callers. */
    public void identify(HttpServerRequest request) {
        Callers.of(request, access.get(), audit);
    }

    /** Delays the answer to other hosts that have sent many invalid credentials, so that they cannot try them fast. */
    private void refuseCredential(HttpServerRequest request, Callers.Result identified, Refuser refuser) {
        SocketAddress from = request.connection().remoteAddress();
        boolean isDelayed = !identified.caller().local()
                && identified.refusal().kind() != Refusal.Kind.UNAVAILABLE
                && failures.add(String.valueOf(from.hostAddress()), MonotonicClock.nowMs());
        if (isDelayed) {
            Vertx.currentContext().owner().setTimer(DELAY_MS, timer -> {
                if (!request.response().closed()) {
                    refuser.refuse(identified.refusal());
                }
            });
        } else {
            refuser.refuse(identified.refusal());
        }
    }

    /** Remembers a call that lasts, until {@link #forget}. */
    public void remember(Caller caller, Requirement requirement, OpenCall call) {
        remember(caller, requirement, null, call);
    }

    /** Remembers a call whose token can be renewed under an id; null for none. */
    void remember(Caller caller, Requirement requirement, String streamId, OpenCall call) {
        openCalls.add(caller, requirement, streamId == null ? "" : StreamKeys.of(caller, streamId), call);
        if (access.get().canExpire(caller)) {
            watchExpiry();
        }
    }

    /** Whether a stream with one of the {@link StreamKeys} is open on this event loop. */
    public boolean has(String key) {
        return openCalls.has(key);
    }

    /** Gives a stream of this event loop the credential of a caller; returns whether it did. */
    public boolean renew(String key, Caller caller) {
        if (access.get().canExpire(caller)) {
            watchExpiry();
        }
        return openCalls.renew(key, caller, access.get());
    }

    /** The call has ended. */
    public void forget(OpenCall call) {
        openCalls.remove(call);
    }

    /** Ends the open calls whose callers would be refused now. */
    void judge() {
        openCalls.judge(access.get());
        if (openCalls.canExpire(access.get())) {
            watchExpiry();
        } else if (expiryChecks != null) {
            expiryChecks.stop();
        }
    }

    /** Checks the open calls periodically, while one of their credentials can expire. */
    private void watchExpiry() {
        if (expiryChecks == null) {
            expiryChecks = new AlignedTimer(Vertx.currentContext().owner(), this::judge);
        }
        expiryChecks.every(EXPIRY_CHECK_MS);
    }
}
