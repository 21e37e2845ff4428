import type { Ledger, NodeDrops } from "../api/types";
import { count } from "../format";

export interface Line {
  /** delivered, forwarded, dropped or queued. */
  name: "delivered" | "forwarded" | "dropped" | "queued";
  total: number;
  /** The parts that are not 0, the largest first. */
  parts: [string, number][];
}

const NAMES = ["delivered", "forwarded", "dropped", "queued"] as const;

/** The right side of the equation: targets = delivered + forwarded + dropped + queued + unaccounted. */
export function lines(ledger: Ledger): Line[] {
  return NAMES.map((name) => ({
    name,
    total: sum(ledger[name]),
    parts: Object.entries(ledger[name])
      .filter(([, value]) => value !== 0)
      .sort(([, a], [, b]) => b - a),
  }));
}

/** Numbers of dropped messages by reason as text: "12 queue full, 3 expired". Superseded and purged ones are no loss, and are left out. */
export function reasons(dropped: Record<string, number>): string {
  return Object.entries(dropped)
    .filter(([reason, amount]) => amount > 0 && reason !== "superseded" && reason !== "purged")
    .sort(([, a], [, b]) => b - a)
    .map(([reason, amount]) => `${count(amount)} ${reason.replaceAll("_", " ")}`)
    .join(", ");
}

/** The dropped messages of some nodes together, by reason. */
export function allDropped(nodes: Pick<NodeDrops, "dropped">[]): Record<string, number> {
  const all: Record<string, number> = {};
  nodes.flatMap(({ dropped }) => Object.entries(dropped)).forEach(([reason, amount]) => (all[reason] = (all[reason] ?? 0) + amount));
  return all;
}

export function sum(parts: Record<string, number>): number {
  return Object.values(parts).reduce((total, value) => total + value, 0);
}
