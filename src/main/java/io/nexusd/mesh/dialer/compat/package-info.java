/** What the dialer keeps for peers of protocol 1 and for clients without positions. */
package io.nexusd.mesh.dialer.compat;
