package io.nexusd.sim.load;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.tree.ClassNode;

/** The constants of the daemon that a backlog of jobs or many present values can exceed. A simulation may scale them down together with its load. */
public final class Bounds {
    static final String CORE = "io/nexusd/core/";

    /** Each is a class below {@link #CORE}, and a private constant of that class. */
    static final List<String> SCALED = List.of(
            "cluster/Standby.NOTE_BYTES",
            "cluster/Transfer.DISTANT_WINDOW_BYTES",
            "cluster/Transfer.MAX_REMEMBERED",
            "cluster/Transfer.WINDOW_BYTES",
            "jobs/dispatch/Grants.GRANT_BYTES",
            "jobs/dispatch/LeaseCalls.MAX_ORDERS",
            "jobs/dispatch/LeaseOwner.REMEMBERED",
            "jobs/dispatch/Leases.REMEMBERED",
            "jobs/dispatch/Leases.REMEMBERED_FAILURES",
            "jobs/dispatch/ReportedEnds.BATCH",
            "jobs/dispatch/ReportedEnds.BATCH_BYTES",
            "jobs/dispatch/ReportedEnds.RECENT_BYTES",
            "jobs/intake/KeyFences.MAX_TEXTS",
            "jobs/intake/LastSubmissions.MAX_INHERITED",
            "jobs/intake/Promises.MAX_PROMISES",
            "jobs/intake/Submitter.NOTE_BYTES",
            "jobs/operations/JobChanges.IDS_PER_NOTE",
            "jobs/replication/OpenSegments.BLOCK",
            "jobs/replication/OpenSegments.SEGMENT_BYTES",
            "jobs/replication/Repairs.WINDOW_BYTES",
            "jobs/replication/SegmentSender.COMPARE_BYTES",
            "jobs/replication/SegmentSender.MERGE_BYTES",
            "jobs/segment/SegmentReader.SCAN_BYTES",
            "jobs/store/JobRetention.EVICTED_AT_ONCE",
            "jobs/store/JobStore.VACATE_JOBS",
            "jobs/store/Outcomes.CACHED_BYTES",
            "jobs/store/Room.FIRST_PAGE_BYTES",
            "jobs/store/Room.MAX_PAGE_BYTES",
            "jobs/tracking/Answers.MAX_PUSHED_BYTES",
            "jobs/tracking/Outbox.NOTE_BYTES",
            "jobs/tracking/Watches.MAX_UNREAD_BYTES",
            "retained/RetainedTombstones.MAX_DEPARTURES");

    private Bounds() {}

    /** The values of the bounds that a class or its outer class declares. */
    static List<Object> valuesIn(String className) {
        String outer = className.replaceFirst("\\$.*", "");
        List<Object> values = new ArrayList<>();
        for (String bound : SCALED) {
            if ((CORE + bound).startsWith(outer + ".")) {
                values.add(constantsOf(outer).get(bound.substring(bound.indexOf('.') + 1)));
            }
        }
        return values;
    }

    /** The constants of a class of the daemon, by name. */
    static Map<String, Object> constantsOf(String className) {
        ClassNode type = new ClassNode();
        try (InputStream code = Bounds.class.getResourceAsStream("/" + className + ".class")) {
            new ClassReader(code).accept(type, ClassReader.SKIP_CODE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Map<String, Object> constants = new LinkedHashMap<>();
        type.fields.stream()
                .filter(field -> field.value != null)
                .forEach(field -> constants.put(field.name, field.value));
        return constants;
    }
}
