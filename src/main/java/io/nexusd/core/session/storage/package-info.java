/**
 * The rows of durable subscriptions and MQTT sessions in the data directory. Start at {@code SessionStore}.
 */
package io.nexusd.core.session.storage;
