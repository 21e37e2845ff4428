package io.nexusd.measure;

import java.util.BitSet;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/** Compares the numbered messages that one publisher had confirmed with those that each of its receivers saw. Thread-safe. */
public final class Ledger {
    /** What a receiver may expect. */
    public enum Promise {
        ONCE_IN_ORDER,
        AT_LEAST_ONCE
    }

    /**
     * The sums over all receivers.
     *
     * @param excused missing messages that a killed daemon may have held; they do not count as lost
     * @param renamed repeated arrivals with another id than the first
     * @param overtaken first arrivals after a later message with the same key
     */
    public record Balance(
            String name,
            Promise promise,
            int confirmed,
            int failed,
            int lost,
            int excused,
            int repeated,
            int renamed,
            int overtaken) {
        public boolean isKept() {
            return confirmed > 0 && lost == 0 && (promise == Promise.AT_LEAST_ONCE || repeated + overtaken == 0);
        }
    }

    private final String name;
    private final Promise promise;
    private final List<Arrivals> receivers;
    private final BitSet confirmed = new BitSet();
    private final BitSet excused = new BitSet();
    private int failed;

    public Ledger(String name, Promise promise, int receivers) {
        this.name = name;
        this.promise = promise;
        this.receivers = Stream.generate(Arrivals::new).limit(receivers).toList();
    }

    public static Table table(String title, List<Balance> balances) {
        Table table = new Table(
                title,
                "traffic",
                "confirmed",
                "not confirmed",
                "lost",
                "lost with a killed daemon",
                "repeated",
                "with another id",
                "overtaken");
        balances.forEach(one -> table.row(
                one.name(),
                one.confirmed(),
                one.failed(),
                one.lost(),
                one.excused(),
                one.repeated(),
                one.renamed(),
                one.overtaken()));
        return table;
    }

    public Arrivals receiver(int index) {
        return receivers.get(index);
    }

    /** Notes the result of a publish. */
    public synchronized void onResult(int number, boolean isConfirmed) {
        confirmed.set(number, isConfirmed);
        failed += isConfirmed ? 0 : 1;
    }

    /** Notes that a confirmed message need not arrive, because a daemon was killed that may have held it. */
    public synchronized void excuse(int number) {
        excused.set(number);
    }

    public synchronized Balance balance() {
        int missingExcused = sum(receiver -> receiver.missingOf(excused));
        return new Balance(
                name,
                promise,
                confirmed.cardinality(),
                failed,
                sum(receiver -> receiver.missingOf(confirmed)) - missingExcused,
                missingExcused,
                sum(Arrivals::repeated),
                sum(Arrivals::renamed),
                sum(Arrivals::overtaken));
    }

    private int sum(ToIntFunction<Arrivals> figure) {
        return receivers.stream().mapToInt(figure).sum();
    }
}
