import type { Message } from './message.js';

type Headers = Readonly<Record<string, string>>;

/** What an application has registered with OpenTelemetry. */
interface Registered {
  readonly context?: {
    active(): unknown;
    with(context: unknown, work: () => unknown): unknown;
  };
  readonly propagation?: {
    inject(context: unknown, carrier: Record<string, string>, setter: typeof SETTER): void;
    extract(context: unknown, carrier: Headers, getter: typeof GETTER): unknown;
  };
}

/** All copies of `@opentelemetry/api` in a process share this global, so the client needs none of its own. */
const REGISTERED = Symbol.for('opentelemetry.js.api.1');
const globals = globalThis as { [REGISTERED]?: Registered };

const SETTER = { set: (carrier: Record<string, string>, name: string, value: string): unknown => (carrier[name] = value) };
const GETTER = { keys: (carrier: Headers): string[] => Object.keys(carrier), get: (carrier: Headers, name: string): unknown => carrier[name] };

export function isTracing(): boolean {
  return globals[REGISTERED] !== undefined;
}

/** Returns the headers for the active context; undefined if there are none. */
export function traceHeaders(): Headers | undefined {
  const { context, propagation } = globals[REGISTERED] ?? {};
  if (context === undefined || propagation === undefined) {
    return undefined;
  }
  const carrier = {};
  propagation.inject(context.active(), carrier, SETTER);
  return Object.keys(carrier).length > 0 ? carrier : undefined;
}

/** Returns a handler that runs in the context of each message. */
export function traced(handler: (message: Message) => unknown): (message: Message) => unknown {
  return (message) => {
    const registered = globals[REGISTERED];
    if (registered?.context === undefined || registered.propagation === undefined) {
      return handler(message);
    }
    const { context, propagation } = registered;
    return context.with(propagation.extract(context.active(), message.headers, GETTER), () => handler(message));
  };
}
