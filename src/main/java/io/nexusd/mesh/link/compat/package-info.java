/** The calls of the mesh port that protocol 1 has defined. */
package io.nexusd.mesh.link.compat;
