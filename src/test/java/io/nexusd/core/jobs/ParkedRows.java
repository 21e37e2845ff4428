package io.nexusd.core.jobs;

import io.nexusd.bus.Storage.Row;
import io.nexusd.bus.Storage.Table;
import io.nexusd.codec.StoredMessageCodec;
import io.nexusd.model.Bytes;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The rows of a {@link FakeDisk} in a file, so that they do not count as heap. */
record ParkedRows(FakeDisk disk, Path file, int rows, long bytes) {
    static ParkedRows of(FakeDisk disk) {
        try {
            Path file = Files.createTempFile("nexusd-rows", "");
            int rows = 0;
            try (DataOutputStream out = new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(file)))) {
                for (Row row : disk.takeRows()) {
                    rows++;
                    out.writeUTF(row.table().name());
                    out.writeUTF(row.key());
                    out.writeLong(row.number());
                    out.writeInt(row.state().size());
                    out.write(
                            row.state().array(),
                            row.state().offset(),
                            row.state().size());
                    byte[] message = row.message()
                            .map(envelope -> StoredMessageCodec.encode(envelope, 0, 0))
                            .orElse(new byte[0]);
                    out.writeInt(message.length);
                    out.write(message);
                }
            }
            return new ParkedRows(disk, file, rows, Files.size(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void putBack() {
        try {
            try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
                for (int i = 0; i < rows; i++) {
                    Table table = Table.valueOf(in.readUTF());
                    String key = in.readUTF();
                    long number = in.readLong();
                    Bytes state = Bytes.wrap(in.readNBytes(in.readInt()));
                    byte[] message = in.readNBytes(in.readInt());
                    disk.put(
                            table,
                            key,
                            number,
                            state,
                            message.length == 0 ? null : StoredMessageCodec.decode(message, 0, 0));
                }
            }
            Files.delete(file);
            disk.answer();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
