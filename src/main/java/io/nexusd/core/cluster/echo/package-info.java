/** The algorithm by which a question reaches all nodes. Shared by the router, gossip and the admin port, which each have their own frames. */
package io.nexusd.core.cluster.echo;
