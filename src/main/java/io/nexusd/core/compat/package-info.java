/** What the core keeps for released nodes and for clients without positions. Only the router's wiring names these classes. */
package io.nexusd.core.compat;
