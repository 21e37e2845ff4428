import type { EventEmitter } from 'node:events';

/** Emits an event. The error of a listener becomes an uncaught exception, as usual, but does not interrupt the client's own work. */
export function emit(emitter: EventEmitter, event: string, details: unknown): boolean {
  try {
    return emitter.emit(event, details);
  } catch (error) {
    process.nextTick(() => {
      throw error;
    });
    return true;
  }
}

/**
 * Emits an event. Without a listener it becomes a warning of the process, which Node.js prints, so that no loss is silent.
 *
 * @param text the text of the warning
 */
export function emitOrWarn(emitter: EventEmitter, event: string, details: unknown, text: string): void {
  if (!emit(emitter, event, details)) {
    process.emitWarning(text, { type: 'NexusdWarning', code: `NEXUSD_${event.toUpperCase()}` });
  }
}
