package io.nexusd.frontend.mqtt;

import io.nexusd.core.session.storage.Journal;
import io.nexusd.core.session.storage.Pages;
import io.nexusd.model.Bytes;
import io.nexusd.proto.notes.Wire.Title;
import java.util.List;

/** A session as its journal writes it. Each open exchange is a part of its own, so that a message does not rewrite the session. */
record SessionSource(ClientSession session) implements Journal.Source {
    /** The slot of a packet to the client is its id. Those of the client follow. */
    private static final int FIRST_RECEIVED = 1 << 16;

    static int slotOfReceived(int packetId) {
        return FIRST_RECEIVED + packetId;
    }

    @Override
    public Title epoch() {
        return session.epoch();
    }

    @Override
    public boolean isConnected() {
        return session.connection() != null;
    }

    @Override
    public Bytes head() {
        return SessionCodec.head(session, System.nanoTime());
    }

    @Override
    public List<String> filters() {
        return session.filters().unshared();
    }

    @Override
    public long filtersDigest() {
        return Pages.digest(session.filters().all().stream()
                .map(filter -> filter.qos() + " " + filter.since() + " " + filter.text()));
    }

    @Override
    public Bytes part(int slot) {
        if (slot >= FIRST_RECEIVED) {
            int id = slot - FIRST_RECEIVED;
            return session.isStorable(id) ? SessionCodec.unreleased(id) : Bytes.EMPTY;
        }
        PacketIds.Packet packet = session.packets().get(slot);
        if (packet == null) {
            return Bytes.EMPTY;
        }
        // As at the end of a connection, the message of a shared subscription goes to another client.
        boolean isShared = packet.state == PacketIds.State.SENT && packet.feed.isShared();
        return isShared && packet.qos == 1
                ? Bytes.EMPTY
                : SessionCodec.packet(packet, isShared || packet.state == PacketIds.State.RELEASED);
    }
}
