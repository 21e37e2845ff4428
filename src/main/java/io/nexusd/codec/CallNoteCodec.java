package io.nexusd.codec;

import io.nexusd.model.Bytes;
import io.nexusd.model.note.CallNote;
import io.nexusd.model.note.Note;
import io.nexusd.proto.notes.Wire;
import java.util.Optional;

/** The codec of forwarded calls. */
final class CallNoteCodec {
    private CallNoteCodec() {}

    static void encode(CallNote note, Wire.Note.Builder out) {
        if (note instanceof CallNote.Call call) {
            out.getCallBuilder()
                    .setSerial(call.serial())
                    .setKey(call.key())
                    .setMethod(number(call.method()))
                    .setRequest(EnvelopeEncoder.toProto(call.request()))
                    .setNeedsStream(call.needsStream());
        } else if (note instanceof CallNote.Outcome outcome) {
            out.getCallOutcomeBuilder()
                    .setSerial(outcome.serial())
                    .setPresence(number(outcome.presence()))
                    .setStatus(outcome.status())
                    .setResponse(EnvelopeEncoder.toProto(outcome.response()));
        }
    }

    /** Empty for a note of another kind, and for a value of a later version. */
    static Optional<Note> decode(Wire.Note in) {
        if (in.hasCall()) {
            Wire.Call call = in.getCall();
            Bytes request = Bytes.wrap(call.getRequest().toByteArray());
            return constant(CallNote.Method.values(), call.getMethod())
                    .map(method ->
                            new CallNote.Call(call.getSerial(), call.getKey(), method, request, call.getNeedsStream()));
        }
        if (in.hasCallOutcome()) {
            Wire.CallOutcome outcome = in.getCallOutcome();
            Bytes response = Bytes.wrap(outcome.getResponse().toByteArray());
            return constant(CallNote.Presence.values(), outcome.getPresence())
                    .map(presence ->
                            new CallNote.Outcome(outcome.getSerial(), presence, outcome.getStatus(), response));
        }
        return Optional.empty();
    }

    @SuppressWarnings("EnumOrdinal") // The enums state that their order is fixed.
    private static int number(Enum<?> constant) {
        return constant.ordinal();
    }

    private static <T> Optional<T> constant(T[] all, int number) {
        return number >= 0 && number < all.length ? Optional.of(all[number]) : Optional.empty();
    }
}
