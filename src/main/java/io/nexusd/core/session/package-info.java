/**
 * What frontends and sessions exchange: options, events and errors. Start at {@code SubscriberSink}, which each frontend
 * implements. Each subpackage uses only those after it: service, durable, registry, ack, resume, queue, storage, and this
 * package.
 */
package io.nexusd.core.session;
