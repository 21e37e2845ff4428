/**
 * The deliveries that await an acknowledgement, with their timeouts and retries. Start at {@code AcknowledgedDeliveries}.
 */
package io.nexusd.core.session.ack;
