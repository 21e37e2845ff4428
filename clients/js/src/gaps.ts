import { type Int64, toNumber } from './int64.js';
import type { sidecar } from './rpc.js';
import type { Gap } from './subscription.js';

/** Returns what covers all parts of a gap, whose number of messages is known only as a whole. Unknown properties are absent. */
export function extentOf(parts: readonly sidecar.IGap[]): Omit<Gap, 'missed' | 'filters'> {
  const reason = [...new Set(parts.map((part) => part.reason))].join();
  const [sourceNode, ...otherSources] = new Set(parts.map((part) => part.sourceNodeId));
  const starts = parts.map((part) => toNumber(part.fromMs as Int64));
  const ends = parts.map((part) => toNumber(part.untilMs as Int64));
  const areKnown = (times: number[]): boolean => times.length > 0 && !times.includes(0);
  return {
    ...(reason && { reason }),
    ...(sourceNode && otherSources.length === 0 && { sourceNode }),
    ...(areKnown(starts) && { from: new Date(Math.min(...starts)) }),
    ...(areKnown(ends) && { until: new Date(Math.max(...ends)) }),
  };
}
