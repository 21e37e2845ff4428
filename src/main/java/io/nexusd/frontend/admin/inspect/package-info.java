/** Reads and judges the state of the node and the mesh, as generated messages. It knows neither JSON nor a transport. */
package io.nexusd.frontend.admin.inspect;
