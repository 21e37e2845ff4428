package io.nexusd.core.jobs.segment;

/** Names a place for copies: a data directory, or the memory of a process that has none. Two processes that use one directory in turn are one store. */
public record StoreId(String value) implements Comparable<StoreId> {
    @Override
    public int compareTo(StoreId other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
