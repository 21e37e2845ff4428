package io.nexusd.core.jobs.segment;

import io.nexusd.model.Bytes;
import io.nexusd.model.JobStatus;
import io.nexusd.model.Packed;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Draws parts of one segment. They use few jobs, epochs and revisions, so that they often collide. */
final class Parts {
    static final StoreId A = new StoreId("a");
    static final StoreId B = new StoreId("b");
    static final StoreId C = new StoreId("c");
    static final List<StoreId> STORES = List.of(A, B, C);

    private static final int JOBS = 6;

    private Parts() {}

    static Packed body(int job) {
        return new Packed("source", "jobs/" + job, Bytes.EMPTY, 0);
    }

    /** The content follows from the revision, as no two statuses share one. */
    static Status status(Revision revision) {
        return new Status(revision, "group", JobStatus.NEW.withError(revision.toString()));
    }

    static Assignment assignment(Random random, long epoch) {
        List<StoreId> order = new ArrayList<>(STORES);
        Collections.shuffle(order, random);
        return new Assignment(epoch, order.get(0), order.subList(1, 1 + random.nextInt(STORES.size())));
    }

    static Segment part(Random random) {
        Segment part = new Segment(assignment(random, random.nextInt(3)));
        for (int left = random.nextInt(10); left > 0; left--) {
            int job = random.nextInt(JOBS);
            switch (random.nextInt(5)) {
                case 0 -> part.end(job);
                case 1, 2 -> part.add(job, body(job));
                default -> part.update(job, status(new Revision(1 + random.nextInt(3), random.nextInt(2))));
            }
        }
        return part;
    }

    static Segment merged(Segment first, Segment... others) {
        Segment result = new Segment(first.assignment());
        result.merge(first);
        for (Segment other : others) {
            result.merge(other);
        }
        return result;
    }
}
