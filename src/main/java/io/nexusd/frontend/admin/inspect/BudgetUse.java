package io.nexusd.frontend.admin.inspect;

import java.util.Map;

/**
 * The memory budget of the node at one moment.
 *
 * @param heldBytes by the name of each holder, in the order in which they give way
 */
public record BudgetUse(long limitBytes, Map<String, Long> heldBytes) {}
