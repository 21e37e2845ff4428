package io.nexusd.core.replay;

import io.nexusd.proto.notes.Wire.Bequest;
import java.util.List;

/** What a draining node passes to an heir along with its own log, for subscribers that resume there. */
public interface Attachment {
    /** Whether the drain of this node has added to it. */
    boolean hasOwn();

    /** Everything in parts of about the given size. */
    List<Bequest> parts(String self, int partBytes);

    /** Takes its share of a part from another node; returns false if the part is one of a log. */
    boolean inherit(Bequest part);

    /** Forgets what was made before a reading of the clock of the mesh. */
    void removeBefore(long reading);
}
