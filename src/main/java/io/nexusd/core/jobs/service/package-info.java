/** Connects the jobs to the bus, the router, the disk and the meters. Start at {@code JobService}. */
package io.nexusd.core.jobs.service;
