package io.nexusd.mesh.gossip;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Gossip;
import io.nexusd.bus.Links.KnownMember;
import java.util.function.Consumer;

/** The membership's end of the addresses in {@link Gossip}. */
record GossipPort(Bus bus) {
    void listen(Consumer<Gossip.Frame> frames, Consumer<Gossip.LinksRead> reads) {
        bus.on(Gossip.RECEIVED, frames);
        bus.on(Gossip.LINKS_READ, reads);
    }

    void publish(Gossip.Neighbours neighbours) {
        bus.publish(Gossip.NEIGHBOURS, neighbours);
    }

    void publish(KnownMember located) {
        bus.publish(Gossip.LOCATED, located);
    }

    void publish(Gossip.Frame frame) {
        bus.publish(Gossip.SEND, frame);
    }

    void publish(Gossip.SilentLink link) {
        bus.publish(Gossip.LINK_SILENT, link);
    }
}
