/**
 * The web console on the admin port: its files, and the JSON API under {@code /api/v1} that it reads, see {@code docs/reference/api.md}. The answers come
 * from the read model in {@link io.nexusd.frontend.admin.inspect}. Everything runs on the event loop of the admin port.
 */
package io.nexusd.frontend.admin.console;
