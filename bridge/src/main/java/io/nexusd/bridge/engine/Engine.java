package io.nexusd.bridge.engine;

import io.nexusd.bridge.model.BridgeSettings.RouteSettings;
import io.nexusd.bridge.model.SourceGroups;

/** A system that stores records, such as NATS JetStream. Every method connects, and may block for some seconds. Each route has an instance of its own, used by its thread. */
public interface Engine {
    /** Opens a connection that writes records. */
    Sink openSink(RouteSettings route) throws EngineException;

    /** Opens a connection that reads the records of a route, from where its group has stopped. */
    Source openSource(RouteSettings route, SourceGroups groups) throws EngineException;

    /** Opens a connection that reads the table of a route for retained messages. Its sinks write to the same table. */
    Table openTable(RouteSettings route) throws EngineException;

    /** Describes where the engine would store a record, such as {@code "stream PLANT"}. */
    String placement(OutboundRecord record) throws EngineException;
}
