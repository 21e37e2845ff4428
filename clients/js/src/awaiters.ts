import { setImmediate as nextTurn } from 'node:timers/promises';

const MAX_FRAMES = 200;

let lastNumber = 0;

/**
 * Tells whether some work awaits the calling code, which therefore cannot wait for it. It reads the asynchronous stack trace once when it is
 * asked; an `AsyncLocalStorage` would slow down every promise of the process.
 */
export class Awaiter {
  readonly #name = `nexusdHandlers${++lastNumber}_`;

  run(work: () => Promise<void>): Promise<void> {
    const named = {
      async [this.#name](): Promise<void> {
        await work();
      },
    };
    return (named[this.#name] as () => Promise<void>)();
  }

  isIn(trace: string): boolean {
    return trace.includes(this.#name);
  }
}

/** Returns the trace of the functions that await the caller. */
export async function awaiters(): Promise<string> {
  // By then, all of them have reached their await.
  await nextTurn();
  const limit = Error.stackTraceLimit;
  Reflect.set(Error, 'stackTraceLimit', MAX_FRAMES);
  const { stack } = new Error();
  Reflect.set(Error, 'stackTraceLimit', limit);
  return String(stack);
}
