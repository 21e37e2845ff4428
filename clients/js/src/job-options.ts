const JOB_HEADERS = ['nexusd-delay-ms', 'nexusd-deliver-at', 'nexusd-dedup-id', 'nexusd-order-key', 'nexusd-keep-ms', 'nexusd-keep-group'];
const MARKER_PREFIX = 'nexusd-applied-';

/** The headers without the job options of a received message, which equal their markers. */
export function withoutCopiedOptions(headers: Record<string, string>): Record<string, string> {
  if (!Object.keys(headers).some((name) => name.startsWith(MARKER_PREFIX))) {
    return headers;
  }
  const copied = JOB_HEADERS.flatMap((name) => {
    const marker = name.replace('nexusd-', MARKER_PREFIX);
    if (!(marker in headers)) {
      return [];
    }
    return headers[name] === headers[marker] ? [name, marker] : [marker];
  });
  return copied.length === 0 ? headers : Object.fromEntries(Object.entries(headers).filter(([name]) => !copied.includes(name)));
}
