/**
 * The subscriptions that outlast their connections and move between nodes: those with a name, and those of MQTT clients. Start
 * at {@code HeldSessions}.
 */
package io.nexusd.core.session.durable;
