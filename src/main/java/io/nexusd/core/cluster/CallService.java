package io.nexusd.core.cluster;

import io.nexusd.bus.Bus;
import io.nexusd.bus.Calls;
import io.nexusd.model.NodeId;
import io.nexusd.proto.notes.Wire.CallOutcome;
import io.nexusd.proto.notes.Wire.Note;

/** Connects the {@link CallForwarder} to the frontend. Lives on the event loop of the router. */
public final class CallService implements NoteExchange.Protocol {
    private final Bus bus;
    private final NoteExchange notes;
    private final CallForwarder forwarder;

    public CallService(Bus bus, NoteExchange notes) {
        this.bus = bus;
        this.notes = notes;
        forwarder = new CallForwarder(notes.peers());
        bus.answer(
                Calls.FORWARD,
                wanted -> notes.<Calls.Forwarded>ask(done -> forwarder.forward(
                        wanted.call(),
                        wanted.node(),
                        (outcome, node) -> done.accept(new Calls.Forwarded(outcome, node)))));
    }

    @Override
    public void onNote(NodeId from, Note note) {
        if (note.hasCallOutcome()) {
            forwarder.onOutcome(from, note.getCallOutcome());
        } else if (note.hasCall()) {
            // A node without its frontend has no subscriptions.
            bus.request(Calls.SERVE, note.getCall())
                    .otherwise(CallOutcome.newBuilder()
                            .setSerial(note.getCall().getSerial())
                            .build())
                    .onSuccess(outcome -> {
                        notes.peers()
                                .waves()
                                .answer(from, note, Note.newBuilder().setCallOutcome(outcome));
                        notes.wake();
                    });
        }
    }

    @Override
    public boolean advance() {
        return forwarder.advance();
    }
}
