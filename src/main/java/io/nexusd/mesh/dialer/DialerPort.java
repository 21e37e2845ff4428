package io.nexusd.mesh.dialer;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Gossip;
import io.nexusd.bus.Links.KnownMember;
import java.util.function.Consumer;

/** The dialer's end of the addresses in {@link Gossip}. */
record DialerPort(Bus bus) {
    void listen(
            Consumer<Gossip.Neighbours> neighbours,
            Consumer<KnownMember> located,
            Consumer<Gossip.Frame> frames,
            Consumer<Gossip.SilentLink> silent) {
        bus.on(Gossip.NEIGHBOURS, neighbours);
        bus.on(Gossip.LOCATED, located);
        bus.on(Gossip.SEND, frames);
        bus.on(Gossip.LINK_SILENT, silent);
    }

    void publish(Gossip.LinksRead reads) {
        bus.publish(Gossip.LINKS_READ, reads);
    }
}
