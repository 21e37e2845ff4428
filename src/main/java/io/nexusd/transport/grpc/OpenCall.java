package io.nexusd.transport.grpc;

import io.nexusd.codec.GrpcStatusException;
import io.nexusd.security.Caller;

/** A call that lasts, so that the rights of its caller can change while it is open. Runs on the event loop of its connection. */
public interface OpenCall {
    /** Whether either side has ended the call. */
    boolean isOver();

    /** Ends the call, because its caller would be refused now. */
    void revoke(GrpcStatusException reason);

    /** Ends the call, because its credential has expired. What was accepted before may still be answered. */
    default void expire(GrpcStatusException reason) {
        revoke(reason);
    }

    /** The caller has presented another credential, whose rights apply from now on. */
    default void renew(Caller renewed) {}
}
