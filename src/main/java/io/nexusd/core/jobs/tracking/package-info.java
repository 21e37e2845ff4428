/** Looks up, watches and cancels tracked jobs through any node. */
package io.nexusd.core.jobs.tracking;
