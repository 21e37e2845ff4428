/** The limits of the time between two rounds of dials. */
export interface Backoff {
  readonly initialMs: number;
  readonly maxMs: number;
}

/**
 * Returns the time to wait before the next dial. The addresses of a list are dialed one after the other without a wait. After each round
 * follows a random wait, whose upper limit doubles from round to round, so that clients do not return to a restarted daemon all at once.
 *
 * @param failures the number of failures since a daemon last answered
 * @param addresses the number of addresses in the list
 */
export function redialDelayMs(
  failures: number,
  addresses: number,
  limits: Backoff,
  random: () => number = Math.random,
): number {
  if (failures === 0 || failures % addresses !== 0) {
    return 0;
  }
  const round = failures / addresses;
  return random() * Math.min(limits.maxMs, limits.initialMs * 2 ** Math.min(round - 1, 30));
}

const OUTAGE_PER_WAIT = 8;

/** Limits waits to a share of the outage: a load balancer can lead to a stopping daemon several times in a row while others are ready. */
export function limitsAfter(outageMs: number, { initialMs, maxMs }: Backoff): Backoff {
  return { initialMs, maxMs: Math.min(maxMs, Math.max(initialMs, outageMs / OUTAGE_PER_WAIT)) };
}

/** The four waits between five deliveries take at least 1.5 s. */
const RETRIES: Backoff = { initialMs: 200, maxMs: 30_000 };

/** Returns the wait after a failed handler: a random one in the upper half of a limit that doubles with each delivery. */
export function retryDelayMs(deliveries: number, random: () => number = Math.random): number {
  const limitMs = Math.min(RETRIES.maxMs, RETRIES.initialMs * 2 ** Math.max(0, deliveries - 1));
  return Math.round((limitMs * (1 + random())) / 2);
}
