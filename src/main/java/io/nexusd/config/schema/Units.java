package io.nexusd.config.schema;

/** The units of the limits in the tables of keys. Times are in milliseconds, sizes in bytes. */
public final class Units {
    public static final int SECOND = 1000;
    public static final int HOUR = 3600 * SECOND;
    public static final int DAY = 24 * HOUR;
    public static final long TEN_YEARS = 3650L * DAY;
    public static final int MIB = 1 << 20;
    public static final long ONE_TIB = 1L << 40;
    /** The largest number of anything that is counted. */
    public static final int MANY = 10_000_000;

    private Units() {}
}
