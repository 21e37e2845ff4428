/**
 * The requests of frontends to subscribe, resume and acknowledge, and their validation. Start at {@code Sessions}.
 */
package io.nexusd.core.session.service;
