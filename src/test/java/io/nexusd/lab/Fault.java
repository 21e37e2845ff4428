package io.nexusd.lab;

/** A temporary fault of a host or daemon. */
record Fault(Runnable begin, Runnable end) {}
