import { ALL, sample, totals as own } from "../state/live";
import type { Traffic } from "../state/traffic";
import { Chart } from "../ui/chart";
import { Empty } from "../ui/notes";

/** The messages of this node, or of the given ones, over the recorded minutes. */
export function Totals({ height, totals = own }: { height: number; totals?: Traffic["totals"] }) {
  if (sample.value === undefined) {
    return <Empty>Waiting for values…</Empty>;
  }
  return (
    <Chart
      title="Messages"
      unit="per second"
      height={height}
      times={[...totals.times]}
      lines={[
        { title: "published", values: totals.series(ALL, "published"), series: 1 },
        { title: "delivered", values: totals.series(ALL, "delivered"), series: 2 },
        { title: "forwarded", values: totals.series(ALL, "forwarded"), series: 3 },
        { title: "dropped", values: totals.series(ALL, "dropped"), series: 4, dashed: true },
      ]}
    />
  );
}
