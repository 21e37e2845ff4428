package io.nexusd.core.roaming;

import io.nexusd.bus.Storage.Table;
import io.nexusd.core.disk.Disk;
import io.nexusd.model.Bytes;
import io.nexusd.model.SessionEpochs;
import io.nexusd.proto.notes.Wire.Title;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;

/** The {@link Endings} in the data directory: a row for each key and principal, with the stamp as its number. */
public record EndingRows(Disk disk) {
    public Future<List<Title>> load() {
        List<Title> endings = new ArrayList<>();
        return disk.load(Table.ENDINGS, row -> {
                    int slash = row.key().indexOf('/');
                    endings.add(SessionEpochs.of(
                            row.key().substring(0, slash), row.key().substring(slash + 1), row.number()));
                })
                .map(endings);
    }

    public void write(Title ending, boolean isKept) {
        // While the disk fails, the changes of clients with random ids would collect without a bound.
        if (disk.isOn() && !disk.isFailing()) {
            String key = ending.getKey() + "/" + ending.getOwner();
            disk.delete(Table.ENDINGS, key, 0, Long.MAX_VALUE);
            if (isKept) {
                disk.put(Table.ENDINGS, key, ending.getStamp(), Bytes.EMPTY, null);
            }
        }
    }
}
