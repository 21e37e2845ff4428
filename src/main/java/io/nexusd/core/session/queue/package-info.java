/**
 * The messages that wait for a subscriber, their memory, and where they go if they are not delivered. Start at
 * {@code DeliveryQueue}.
 */
package io.nexusd.core.session.queue;
