package io.nexusd.frontend.http;

import io.nexusd.model.Envelope;
import io.nexusd.proto.sidecar.GetPeersRequest;
import io.nexusd.proto.sidecar.GetPeersResponse;
import io.nexusd.proto.sidecar.GetTopicsResponse;
import io.nexusd.proto.sidecar.PublishRequest;
import io.nexusd.proto.sidecar.PublishResponse;
import io.nexusd.security.Caller;
import io.vertx.core.Future;
import java.util.Optional;

/**
 * The calls of the application port besides subscriptions, as its owner serves them for every protocol. A future fails with a {@link
 * io.nexusd.codec.GrpcStatusException} if a call is refused. Runs on the event loop of a connection.
 */
public interface ApplicationCalls {
    /** Publishes a message. */
    Future<PublishResponse> publish(Caller caller, PublishRequest request);

    /** Returns the number of subscriptions by filter. */
    Future<GetTopicsResponse> topics(Caller caller);

    /** Returns the other nodes. */
    Future<GetPeersResponse> peers(Caller caller, GetPeersRequest request);

    /** Returns the retained message of a topic. */
    Future<Optional<Envelope>> retained(Caller caller, String topic);
}
