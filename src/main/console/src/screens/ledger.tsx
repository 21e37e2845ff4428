import type { DroppedTopic, Ledger as Values, MeshDrops, NodeDrops } from "../api/types";
import { count, moment } from "../format";
import { link } from "../route";
import { sample } from "../state/live";
import { allDropped, lines, reasons, sum } from "../state/ledger";
import { useResource } from "../state/resources";
import { Levels } from "../ui/levels";
import { Mark } from "../ui/mark";
import { SilentNodes } from "../ui/missing";
import { Empty, Loaded } from "../ui/notes";
import { type Column, Table } from "../ui/table";
import { Recovery } from "./recovery";

const STATES = {
  balanced: { level: "good", text: "Balanced: every message is accounted for" },
  moving: { level: "good", text: "Balanced, apart from messages that are being processed" },
  unbalanced: { level: "bad", text: "Not balanced: messages are unaccounted for. This is a fault of the daemon; please report it" },
} as const;

const EXPLANATIONS: Record<string, string> = {
  delivered: "to applications of this node",
  forwarded: "acknowledged by other nodes",
  dropped: "with a reason; no loss are superseded (another copy took the place) and purged (an operator deleted it)",
  queued: "for a slow receiver, a link, a worker or an acknowledgement",
};

/** The drops of all nodes, and the account of all messages since the start of this node. */
export function Ledger() {
  const drops = useResource<MeshDrops>("drops", 5000);
  const ledger = sample.value?.ledger;
  return (
    <>
      <h1>Ledger</h1>
      <h2>Dropped messages of all nodes</h2>
      <Loaded resource={drops.value}>{(data) => <Drops found={data} />}</Loaded>
      <h2>Account of this node</h2>
      {ledger === undefined ? <Empty>Waiting for values…</Empty> : <Account ledger={ledger} />}
      {sample.value !== undefined && <Recovery delivery={sample.value.delivery} />}
    </>
  );
}

function Drops({ found }: { found: MeshDrops }) {
  const losing = found.nodes.filter((node) => reasons(node.dropped) !== "");
  const topics = found.nodes.flatMap(({ name, topics: own }) => own.map((topic) => ({ ...topic, node: name })));
  const omitted = found.nodes.reduce((total, node) => total + node.omitted_topics, 0);
  return (
    <>
      <p>
        <Mark level={losing.length + found.silent_nodes.length === 0 ? "good" : "watch"} />
        {losing.length === 0 ? "None on the nodes that answered" : reasons(allDropped(losing))}, counted since the start of each node.
      </p>
      <SilentNodes of={found.silent_nodes} effect="the drops there are not counted" />
      {losing.length > 0 && <Table caption="Nodes with dropped messages" columns={NODE_COLUMNS} rows={losing} keyOf={(row) => row.id} sortBy="node" empty="" />}
      {topics.length > 0 && (
        <Table
          caption="Topics with dropped messages"
          columns={COLUMNS}
          rows={topics}
          keyOf={(row) => `${row.node} ${row.topic}`}
          textOf={(row) => `${row.topic} ${row.node} ${reasons(row.dropped)}`}
          sortBy="last"
          empty=""
        />
      )}
      {omitted > 0 && <p class="hint">{count(omitted)} topics with older drops are not listed.</p>}
    </>
  );
}

const NODE_COLUMNS: Column<NodeDrops>[] = [
  { id: "node", title: "Node", value: (row) => row.name, cell: (row) => row.name },
  { id: "reasons", title: "Dropped", cell: (row) => reasons(row.dropped) },
];

const COLUMNS: Column<DroppedTopic & { node: string }>[] = [
  {
    id: "topic",
    title: "Topic",
    value: (row) => row.topic,
    cell: (row) => (
      <a class="code" href={link("explain", { topic: row.topic })}>
        <Levels of={row.topic} />
      </a>
    ),
  },
  { id: "node", title: "Node", value: (row) => row.node, cell: (row) => row.node },
  { id: "dropped", title: "Dropped", number: true, value: (row) => sum(row.dropped), cell: (row) => count(sum(row.dropped)) },
  { id: "reasons", title: "Reasons", cell: (row) => reasons(row.dropped) },
  { id: "last", title: "Last", number: true, value: (row) => row.last_at_ms, cell: (row) => moment(row.last_at_ms, Date.now()) },
];

function Account({ ledger }: { ledger: Values }) {
  const state = STATES[ledger.state];
  return (
    <>
      <p class="verdict">
        <Mark level={state.level} />
        {state.text}
      </p>
      <p class="hint">
        Each published message has a number of targets: subscriptions of this node, and other nodes. For each target it ends as delivered, forwarded or dropped. The numbers count since the
        start of this node.
      </p>
      <table class="account">
        <caption class="for-readers">Messages by what became of them</caption>
        <tbody>
          <tr class="sum">
            <th scope="row">
              Targets <small>of {count(ledger.published)} messages published here, and of messages from other nodes</small>
            </th>
            <td class="sign">=</td>
            <td class="number">{count(ledger.targets)}</td>
          </tr>
          {lines(ledger).map((line, i) => (
            <tr key={line.name}>
              <th scope="row">
                {line.name} <small>{EXPLANATIONS[line.name]}</small>
                <ul class="parts">
                  {line.parts.map(([name, value]) => (
                    <li key={name}>
                      {name} <b>{count(value)}</b>
                    </li>
                  ))}
                </ul>
              </th>
              <td class="sign">{i === 0 ? "" : "+"}</td>
              <td class="number">{count(line.total)}</td>
            </tr>
          ))}
          <tr class={ledger.state === "unbalanced" ? "broken" : ""}>
            <th scope="row">
              unaccounted <small>0 unless messages are being processed</small>
            </th>
            <td class="sign">+</td>
            <td class="number">{count(ledger.unaccounted)}</td>
          </tr>
        </tbody>
      </table>
    </>
  );
}
