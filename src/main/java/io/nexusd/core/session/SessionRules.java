package io.nexusd.core.session;

import io.nexusd.model.Settings;
import io.nexusd.security.Access;
import io.nexusd.security.Audit;
import java.util.function.Supplier;

/**
 * The limits and rights that apply to subscriptions. Both may change.
 *
 * @param audit is notified of refused and revoked subscriptions
 */
public record SessionRules(Supplier<Settings> settings, Supplier<Access> access, Audit audit) {}
