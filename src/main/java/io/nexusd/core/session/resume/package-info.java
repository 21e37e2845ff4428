/**
 * The position of a subscription, and the recovery of the messages that it has missed. Start at {@code CatchUp}.
 */
package io.nexusd.core.session.resume;
