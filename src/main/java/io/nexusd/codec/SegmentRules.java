package io.nexusd.codec;

import com.google.protobuf.ByteString;
import io.nexusd.proto.jobs.FinishedSeries;
import io.nexusd.proto.jobs.Predecessor;
import io.nexusd.proto.jobs.SegmentDigest;
import io.nexusd.proto.jobs.SegmentHead;
import io.nexusd.proto.jobs.SegmentNote;
import io.nexusd.proto.jobs.SegmentPart;
import io.nexusd.proto.notes.Wire;
import java.io.IOException;
import org.roaringbitmap.RoaringBitmap;

/** Validates the notes about segments on their arrival. */
final class SegmentRules {
    private static final int JOBS = 1024;

    private SegmentRules() {}

    static void check(Wire.Segments segments) {
        SegmentNote note = segments.getNote();
        int slots = 0;
        for (SegmentPart part : note.getMerge().getPartsList()) {
            part(part);
            slots += part.getSlotsCount();
        }
        NoteRules.require(slots == segments.getJobs().getMessagesCount(), "slots and jobs differ in number");
        note.getCompare().getDigestsList().forEach(SegmentRules::digest);
        note.getStored().getDigestsList().forEach(SegmentRules::digest);
        for (FinishedSeries finished : note.getCompare().getFinishedList()) {
            series(finished.getGroup(), finished.getSeries());
            try {
                RoaringBitmap indexes = new RoaringBitmap();
                indexes.deserialize(finished.getIndexes().asReadOnlyByteBuffer());
                NoteRules.require(indexes.validate(), "the indexes of finished segments are malformed");
            } catch (IOException | RuntimeException e) {
                throw new NoteRules.Invalid("the indexes of finished segments are malformed");
            }
        }
    }

    private static void part(SegmentPart part) {
        head(part.getHead());
        NoteRules.require(part.getSlotsCount() == part.getRevisionsCount(), "slots and revisions differ in number");
        part.getSlotsList().forEach(SegmentRules::slot);
        part.getStatusesList().forEach(status -> slot(status.getSlot()));
        for (Predecessor predecessor : part.getPredecessorsList()) {
            head(predecessor.getHead());
            slot(predecessor.getSlot());
        }
    }

    private static void digest(SegmentDigest digest) {
        head(digest.getHead());
        slots(digest.getBodies());
        slots(digest.getResting());
    }

    private static void head(SegmentHead head) {
        series(head.getGroup(), head.getSeries());
        NoteRules.node(head.getOwner());
        if (!head.getReplica().isEmpty()) {
            NoteRules.require(
                    !NoteRules.node(head.getReplica()).equals(head.getOwner()),
                    "the owner of a segment is also its replica");
        }
        NoteRules.require(
                head.getIndex() >= 0 && head.getSize() >= 0 && head.getSize() <= JOBS,
                "the index or size of a segment is out of range");
        slots(head.getEnded());
        slots(head.getOffered());
    }

    private static void series(String group, String name) {
        NoteRules.group(group);
        NoteRules.require(!NoteRules.node(name).contains(" "), "the name of a series has a space");
    }

    private static void slots(ByteString bits) {
        NoteRules.require(bits.size() <= JOBS / Byte.SIZE, "a set has more jobs than a segment");
    }

    private static void slot(int slot) {
        NoteRules.require(slot >= 0 && slot < JOBS, "the number of a job in its segment is out of range");
    }
}
