import { MAX_INT32 } from './checks.js';

/** The time for the last calls to the daemon when handlers have used up the limit of closing. */
export const LAST_CALL_MS = 100;

/** As `setTimeout`, but a delay beyond its range, such as `Infinity`, never ends instead of ending at once. */
export function after(delayMs: number, action: () => void): NodeJS.Timeout | undefined {
  return delayMs > MAX_INT32 ? undefined : setTimeout(action, Math.max(0, delayMs));
}

/** Waits for work until a time of `performance.now()`, and returns whether it has ended. */
export function endsBy(deadlineMs: number, work: Promise<unknown>): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const timer = after(deadlineMs - performance.now(), () => resolve(false));
    work.finally(() => clearTimeout(timer)).then(() => resolve(true), reject);
  });
}
