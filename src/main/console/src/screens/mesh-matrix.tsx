import { useState } from "preact/hooks";
import type { Mesh, NodeInfo } from "../api/types";
import { milliseconds, signed } from "../format";
import { groups, type Pair, type PairProblem, Pairs } from "../state/mesh";
import { Plot } from "./mesh-plot";

type Measure = "latency" | "clock" | "tls";

const SIGNS: Record<PairProblem["kind"], { sign: string; text: string }> = {
  no_link: { sign: "×", text: "no link" },
  suspected: { sign: "!", text: "silent" },
  unknown: { sign: "?", text: "not known" },
  no_response: { sign: "/", text: "no answer from this node" },
};

/** Beyond this number of nodes, problems are marked and values are left out. */
const MOST_WITH_VALUES = 16;

/** Each row is what one node reports about the others. */
export function Matrix(props: { mesh: Mesh; from: string }) {
  return props.mesh.nodes.length > MOST_WITH_VALUES ? <Plot {...props} /> : <Values {...props} />;
}

function Values({ mesh, from }: { mesh: Mesh; from: string }) {
  const [measure, setMeasure] = useState<Measure>("latency");
  const pairs = new Pairs(mesh);
  const byId = new Map(mesh.nodes.map((node) => [node.id, node]));
  // Side by side, the nodes that reach each other are a block.
  const nodes = groups(mesh).flatMap((group) => group.map((id) => byId.get(id)!));
  return (
    <div class="matrix">
      <p class="hint">
        <label>
          Cells show{" "}
          <select value={measure} onChange={(event) => setMeasure(event.currentTarget.value as Measure)}>
            <option value="latency">round trip, ms</option>
            <option value="clock">clock difference, ms</option>
            <option value="tls">encryption</option>
          </select>
        </label>{" "}
        {Object.values(SIGNS).map(({ sign, text }) => (
          <span class="sign" key={sign}>
            <b>{sign}</b> {text}
          </span>
        ))}
      </p>
      <div class="scroll" tabIndex={0} role="region" aria-label="Matrix of the mesh">
        <table>
          <caption class="for-readers">What the node of each row reports about the node of each column</caption>
          <thead>
            <tr>
              <td class="corner">from ↓ to →</td>
              {nodes.map((node) => (
                <th key={node.id} scope="col">
                  <span>{node.name}</span>
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {nodes.map((row) => (
              <tr key={row.id} class={row.id === from ? "selected" : undefined}>
                <th scope="row">{row.name}</th>
                {nodes.map((column) => (
                  <Cell key={column.id} row={row} column={column} pair={pairs.get(row.id, column.id)} measure={measure} />
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </div>
  );
}

function Cell({ row, column, pair, measure }: { row: NodeInfo; column: NodeInfo; pair: Pair; measure: Measure }) {
  if (row.id === column.id) {
    return <td class="self" />;
  }
  if (pair.problem !== undefined) {
    const { sign, text } = SIGNS[pair.problem.kind];
    return (
      <td class={pair.problem.kind === "no_response" ? "silent" : "broken"} title={pair.problem.text}>
        {sign}
        <span class="for-readers"> {text}</span>
      </td>
    );
  }
  return <td>{valueOf(pair, measure)}</td>;
}

function valueOf({ view }: Pair, measure: Measure): string {
  switch (measure) {
    case "latency":
      return milliseconds(view?.round_trip_us);
    case "clock":
      return signed(view?.clock_ahead_ms);
    case "tls":
      return view?.tls === undefined ? "–" : view.tls ? "TLS" : "plain";
  }
}
