import type { Delivery } from "../api/types";
import { count, plural } from "../format";
import { reasons, sum } from "../state/ledger";

/** How well this node protects messages from failures. */
export function Recovery({ delivery }: { delivery: Delivery }) {
  const gaps = sum(delivery.gaps);
  return (
    <p class="hint">
      The origin log covers {count(delivery.log_covered_ms / 1000)} s. Since this node started: {plural(delivery.recovered, "message")} recovered, {plural(gaps, "gap")}
      {gaps > 0 && ` (${reasons(delivery.gaps)})`}. Jobs published here have {plural(delivery.job_copies, "copy", "copies")}.
    </p>
  );
}
