import type { Health, NodeFigures } from "../api/types";
import { count, plural } from "../format";
import type { Answer } from "./answers";
import type { Resource } from "./resources";

/** The verdict on all nodes. An old answer is none: the nodes may have changed since. */
export function healthAnswer({ data, problem }: Resource<Health>): Answer {
  if (problem !== undefined) {
    return { level: "watch", text: "The nodes could not be asked" };
  }
  if (data === undefined) {
    return { level: "unknown", text: "Asking every node…" };
  }
  const { levels, total_nodes: total } = data;
  const some = (amount: number, one: string, many: string) =>
    total === 1 ? `This node ${one}` : `${count(amount)} of ${count(total)} nodes ${amount === 1 ? one : many}`;
  if (levels.bad > 0) {
    return { level: "bad", text: some(levels.bad, "has a problem", "have problems") };
  }
  if (levels.watch > 0) {
    return { level: "watch", text: some(levels.watch, "needs attention", "need attention") };
  }
  if (levels.unknown > 0) {
    return { level: "unknown", text: `${plural(levels.good, "node is", "nodes are")} well, ${plural(levels.unknown, "reports", "report")} no figures` };
  }
  return { level: "good", text: total === 1 ? "This node is well" : `All ${count(total)} nodes are well` };
}

/** "0.2.0", or "0.2.0 (997), 0.1.0 (3)" with the most frequent one first. */
export function versionsOf({ versions }: Health): string {
  const all = Object.entries(versions).sort(([, a], [, b]) => b - a);
  return all.map(([version, nodes]) => `${version || "unknown"}${all.length > 1 ? ` (${count(nodes)})` : ""}`).join(", ");
}

/** The resident set, or the heap on systems that do not report it. */
export function memoryOf(figures: NodeFigures): number {
  return figures.resident_bytes || figures.heap_used_bytes;
}
