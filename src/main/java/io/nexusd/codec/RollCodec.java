package io.nexusd.codec;

import io.nexusd.model.MqttClients;
import io.nexusd.model.note.RoamingNote.Roll;
import io.nexusd.model.note.RoamingNote.RollCall;
import io.nexusd.proto.notes.Wire;

/** The codec of the notes by which operators list and end MQTT sessions. */
final class RollCodec {
    private RollCodec() {}

    static Wire.RollCall toWire(RollCall call) {
        MqttClients.Selection selection = call.selection();
        return Wire.RollCall.newBuilder()
                .setId(call.id())
                .setPattern(selection.isOfNames() ? "" : selection.pattern())
                .setNamePattern(selection.isOfNames() ? selection.pattern() : "")
                .setPrincipal(selection.principal())
                .setAwayOnly(selection.isAwayOnly())
                .setAfter(selection.after())
                .setLimit(selection.limit())
                .setEnds(selection.ends())
                .build();
    }

    static RollCall fromWire(Wire.RollCall in) {
        boolean isOfNames = !in.getNamePattern().isEmpty();
        return new RollCall(
                in.getId(),
                new MqttClients.Selection(
                        isOfNames ? in.getNamePattern() : in.getPattern(),
                        in.getAwayOnly(),
                        in.getAfter(),
                        in.getLimit(),
                        in.getEnds(),
                        isOfNames,
                        in.getPrincipal()));
    }

    static Wire.Roll toWire(Roll roll) {
        Wire.Roll.Builder out = Wire.Roll.newBuilder()
                .setId(roll.id())
                .setConnected(roll.clients().connected())
                .setAway(roll.clients().away());
        for (MqttClients.Client client : roll.clients().first()) {
            out.addFirstBuilder()
                    .setId(client.id())
                    .setNode(client.node())
                    .setPrincipal(client.principal())
                    .setAddress(client.address())
                    .setConnected(client.isConnected())
                    .setVersion(client.version())
                    .setFilters(client.filters())
                    .setQueued(client.queued())
                    .setPublished(client.published())
                    .setSinceMs(client.sinceMs())
                    .setExpiresInMs(client.expiresInMs());
        }
        return out.build();
    }

    static Roll fromWire(Wire.Roll in) {
        return new Roll(
                in.getId(),
                new MqttClients(
                        in.getFirstList().stream().map(RollCodec::fromWire).toList(), in.getConnected(), in.getAway()));
    }

    private static MqttClients.Client fromWire(Wire.Roll.Client in) {
        return new MqttClients.Client(
                in.getId(),
                in.getNode(),
                in.getPrincipal(),
                in.getAddress(),
                in.getConnected(),
                in.getVersion(),
                in.getFilters(),
                in.getQueued(),
                in.getPublished(),
                in.getSinceMs(),
                in.getExpiresInMs());
    }
}
