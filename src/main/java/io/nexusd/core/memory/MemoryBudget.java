package io.nexusd.core.memory;

import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory of one node: what each {@link Holder} has, and what it may have. Firm holders ask for {@link #room} before they accept
 * something. Elastic holders share the rest, and each keeps itself within its {@link #allowance}. Thread-safe; like a meter, it is read and
 * written on any event loop.
 */
@SuppressWarnings("EnumOrdinal") // The order of the holders is their rank, and is never stored.
public final class MemoryBudget {
    private static final Holder[] HOLDERS = Holder.values();

    /** The parts of the limit that stay for elastic holders and for requests, however much the firm holders have. */
    private static final int MIN_ELASTIC_PERCENT = 10;

    private static final int MIN_REQUESTS_PERCENT = 8;

    /** Granted to connections and subscriptions even if a handover has exceeded the threshold of replicas. */
    private static final int MIN_CLIENTS_PERCENT = 2;

    /** Stays free for what other holders take before the elastic ones, on their own event loops, have given way. */
    private static final int HEADROOM_PERCENT = 6;

    private static final long MAX_HEADROOM_BYTES = 4L << 20;

    private final AtomicLong[] held = new AtomicLong[HOLDERS.length];
    // Sums, which are read for each message.
    private final AtomicLong allBytes = new AtomicLong();
    private final AtomicLong firmBytes = new AtomicLong();
    private final AtomicLong noteBytes = new AtomicLong();

    private volatile long limitBytes;
    private volatile long storedBytes;

    public MemoryBudget(long limitBytes) {
        this.limitBytes = limitBytes;
        Arrays.setAll(held, holder -> new AtomicLong());
    }

    public void setLimit(long bytes) {
        limitBytes = bytes;
    }

    public long limit() {
        return limitBytes;
    }

    /** Opens the account of one owner of state. A holder may have several. */
    public Account open(Holder holder) {
        return new Account(this, holder);
    }

    /** Charges memory, or releases it if the number is negative. */
    public void charge(Holder holder, long bytes) {
        held[holder.ordinal()].addAndGet(bytes);
        allBytes.addAndGet(bytes);
        if (holder.isFirm()) {
            firmBytes.addAndGet(bytes);
        }
    }

    /** Charges the links with notes, or releases them. Unlike messages they cannot be dropped, so they reduce what is guaranteed to others. */
    public void chargeNotes(long bytes) {
        charge(Holder.LINKS, bytes);
        noteBytes.addAndGet(bytes);
    }

    public long held(Holder holder) {
        return held[holder.ordinal()].get();
    }

    /** The memory of all holders. */
    public long held() {
        return allBytes.get();
    }

    /** The memory of each holder, by its name, in the order of the holders. */
    public Map<String, Long> byHolder() {
        Map<String, Long> all = new LinkedHashMap<>();
        for (Holder holder : HOLDERS) {
            all.put(holder.text(), held(holder));
        }
        return Collections.unmodifiableMap(all);
    }

    /** The memory of the firm holders, and of the stored messages in the queues. */
    public long firm() {
        return firmBytes.get() + protectedBytes();
    }

    /** The memory of the firm holders from which this one gets no more. */
    public long threshold(Holder firm) {
        return percent(limitBytes, firm.admittedPercent);
    }

    /** What a firm holder may still accept; negative if the others have gone beyond its threshold. */
    public long room(Holder firm) {
        long room = threshold(firm) - firm();
        if (firm != Holder.CONNECTIONS && firm != Holder.SUBSCRIPTIONS) {
            return room;
        }
        // Only workers can shrink a backlog, so no amount of data may shut them out.
        long clients = held(Holder.CONNECTIONS) + held(Holder.SUBSCRIPTIONS);
        long reserved = threshold(firm) - threshold(Holder.JOBS) - clients;
        long free = percent(limitBytes, 100 - MIN_ELASTIC_PERCENT - MIN_REQUESTS_PERCENT) - firm();
        long guaranteed = percent(limitBytes, MIN_CLIENTS_PERCENT) - clients;
        return Math.max(guaranteed, Math.min(Math.max(room, reserved), free));
    }

    /** How near the firm holders are to the first refusal, which comes at 1. */
    public double committedRatio() {
        return (double) firm() / threshold(Holder.JOBS);
    }

    /** What all requests together may hold. */
    public long requestAllowance() {
        long limit = limitBytes;
        return Math.max(percent(limit, MIN_REQUESTS_PERCENT), percent(limit, 100 - MIN_ELASTIC_PERCENT) - firm());
    }

    /**
     * What an elastic holder may have at present: its guaranteed part, or more if that is free or can be taken from holders that give way
     * earlier.
     */
    public long allowance(Holder elastic) {
        long limit = limitBytes;
        long stored = protectedBytes();
        long shared = elasticBytes();
        long left = shared - Math.min(percent(limit, HEADROOM_PERCENT), MAX_HEADROOM_BYTES);
        for (Holder other : HOLDERS) {
            if (other.ordinal() < elastic.ordinal()) {
                left -= Math.min(held(other), percent(shared, other.guaranteedPercent));
            } else if (other != elastic && other.isElastic()) {
                left -= other == Holder.QUEUES ? Math.max(0, held(other) - stored) : held(other);
            }
        }
        long guaranteed = percent(Math.max(shared / 4, shared - noteBytes.get()), elastic.guaranteedPercent);
        return Math.max(left, guaranteed) + (elastic == Holder.QUEUES ? stored : 0);
    }

    private long elasticBytes() {
        long limit = limitBytes;
        return Math.max(percent(limit, MIN_ELASTIC_PERCENT), limit - firm() - held(Holder.REQUESTS));
    }

    /** Sets the part of the queues that is in the data directory too. Their publishers were told that these messages are safe. */
    public void setStored(long bytes) {
        storedBytes = bytes;
    }

    /** The memory of stored messages that counts as firm: up to two thirds of the limit. Refusals keep them below that. */
    public long protectedBytes() {
        return Math.min(storedBytes, limitBytes / 3 * 2);
    }

    /** Whether there are stored messages, and all are protected. */
    public boolean protectsAllStored() {
        return storedBytes > 0 && protectedBytes() == storedBytes;
    }

    /** The reason to refuse something for which a firm holder has no {@link #room}, with the remedy. */
    public String refusal(String what) {
        return "this node has no memory for " + what + ": jobs, retained messages, subscriptions and connections hold "
                + firm() + " of its " + limitBytes
                + " bytes (memory.limit-bytes); try again later, use another node, or give this one more memory";
    }

    private static long percent(long bytes, int percent) {
        return bytes / 100 * percent;
    }
}
