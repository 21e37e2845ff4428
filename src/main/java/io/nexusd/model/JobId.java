package io.nexusd.model;

/** Identifies a job by its group, and the origin and number of its message. */
public record JobId(String group, String source, long number) {}
