import { bytes } from "../format";

/** Who holds how much of the memory budget of this node. */
export function Memory({ limit, held }: { limit: number; held: Record<string, number> }) {
  const holders = Object.entries(held)
    .filter(([, size]) => size > 0)
    .sort(([, one], [, other]) => other - one);
  const total = holders.reduce((sum, [, size]) => sum + size, 0);
  return (
    <p class="hint">
      Memory budget: {bytes(total)} of {bytes(limit)}
      {holders.length > 0 && ` (${holders.map(([holder, size]) => `${holder.replaceAll("_", " ")} ${bytes(size)}`).join(", ")})`}.
    </p>
  );
}
