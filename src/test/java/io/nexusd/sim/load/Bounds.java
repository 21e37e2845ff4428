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

/** The constants of the daemon that a backlog of jobs can exceed. A simulation may scale them down together with its backlog. */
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
            "jobs/intake/KeyFences.MAX_FENCES",
            "jobs/intake/Submitted.MAX_DECLINED",
            "jobs/intake/Submitter.NOTE_BYTES",
            "jobs/operations/JobChanges.IDS_PER_NOTE",
            "jobs/operations/JobTask.FIRST_PAGE_BYTES",
            "jobs/operations/JobTask.STEP_BYTES",
            "jobs/replication/Adoption.SUBMITTED_BYTES",
            "jobs/replication/Evictions.MAX_OWED_BYTES",
            "jobs/replication/HandedJobs.MAX_JOBS",
            "jobs/replication/HandedJobs.MAX_TAKEN",
            "jobs/replication/JobHandover.PARCEL_BYTES",
            "jobs/replication/JobHandover.QUICK_BYTES",
            "jobs/replication/Replication.FEW_JOBS",
            "jobs/replication/RowCoverage.MAX_WITHDRAWN",
            "jobs/replication/StoredCopies.MAX_RESERVE_BYTES",
            "jobs/replication/TakeoverReports.FEW_JOBS",
            "jobs/replication/TakeoverReports.NAMED_JOBS",
            "jobs/replication/TwinRows.MAX_LOADED",
            "jobs/store/DiskRoom.MAX_OWED_BYTES",
            "jobs/store/DueJobs.SMALL_PAGE_BYTES",
            "jobs/store/EndedJobs.MAX_JOBS",
            "jobs/store/JobRetention.EVICTED_AT_ONCE",
            "jobs/store/LoadDoubts.MAX_CLAIMED",
            "jobs/store/OrderedSpill.PROBE_BYTES",
            "jobs/store/OwnedIds.PAGE",
            "jobs/store/Room.MAX_PAGE_BYTES",
            "jobs/store/TakenRows.MAX_JOBS",
            "jobs/volumes/FoundReplicas.MAX_REMOVED",
            "jobs/volumes/FoundReplicas.PAGE_BYTES",
            "jobs/volumes/HintLog.PAGE_BYTES");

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
