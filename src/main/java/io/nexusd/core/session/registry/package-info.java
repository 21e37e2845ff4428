/**
 * The sessions of this node: their states, their limits, and the delivery of messages to them. Start at {@code SessionRegistry}
 * for all of them, and at {@code Session} for one.
 */
package io.nexusd.core.session.registry;
