package io.nexusd.core.session.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.codec.SessionRowCodec;
import io.nexusd.model.Bytes;
import io.nexusd.model.Envelope;
import io.nexusd.model.Envelopes;
import io.nexusd.model.SessionEpochs;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class SessionImageTest {
    private final SessionImage image = new SessionImage();

    private void addSession(String key) {
        SessionRowCodec.Head head =
                new SessionRowCodec.Head(SessionEpochs.of(key, "", 5), 0, 0, false, Bytes.EMPTY, List.of());
        image.put(new Row(Table.SESSIONS, key, Journal.HEAD, SessionRowCodec.encode(head), Optional.empty()));
        image.put(new Row(Table.SESSIONS, key, Journal.FIRST_MESSAGE + 1, Bytes.EMPTY, Optional.empty()));
    }

    private Envelope recoveredMessage(String key) {
        return image.recover(key, OptionalLong.empty()).parcel().messages().get(0);
    }

    @Test
    void shouldNotCopyAMessageForEachOfItsSessions() {
        Envelope message = Envelopes.unencoded(Envelopes.of("id", "firmware"));
        image.put(new Row(Table.SESSIONS, StoredMessages.KEY, 1, Bytes.EMPTY, Optional.of(message)));
        List.of("a", "b").forEach(this::addSession);

        assertThat(recoveredMessage("a")).isSameAs(recoveredMessage("b"));
        assertThat(image.bytes())
                .isEqualTo(image.rows().stream().mapToLong(SessionImage::sizeOf).sum());
    }
}
