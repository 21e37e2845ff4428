import { useMemo } from "preact/hooks";
import type { Mesh as MeshView, NodeInfo, PeerView } from "../api/types";
import { count, duration, milliseconds, NONE, signed } from "../format";
import { link, route } from "../route";
import { meshAnswer } from "../state/answers";
import { Pairs, summary } from "../state/mesh";
import { sample } from "../state/live";
import { deadServers, mesh } from "../state/resources";
import { Mark } from "../ui/mark";
import { Empty, Loaded, Problems, Tabs } from "../ui/notes";
import { type Column, Table } from "../ui/table";
import { Graph } from "./mesh-graph";
import { Matrix } from "./mesh-matrix";
import { SparseGraph } from "./mesh-sparse";

export function Mesh() {
  return (
    <>
      <h1>Mesh</h1>
      <Loaded resource={mesh.value}>{(data) => (data.views === undefined ? <Empty>Loading…</Empty> : <Whole mesh={data} />)}</Loaded>
    </>
  );
}

function Whole({ mesh: data }: { mesh: MeshView }) {
  const { parameters } = route.value;
  const view = parameters.get("view") === "matrix" ? "matrix" : "graph";
  const from = data.nodes.find(({ id }) => id === parameters.get("from")) ?? data.nodes.find(({ id }) => id === data.self)!;
  const answer = meshAnswer(data, deadServers.value);
  const open = (changed: Record<string, string>) => link("mesh", { ...Object.fromEntries(parameters), ...changed });
  const select = (id: string) => (location.hash = open({ from: id }));
  const isPartial = data.views?.find(({ id }) => id === from.id)?.partial === true;
  const lines = summary(data);
  return (
    <>
      <p class="verdict">
        <Mark level={answer.level} />
        {answer.text}
      </p>
      <Problems lines={lines} most={8} more={data.sparse ? undefined : "more; the matrix shows all"} />
      <div class="bar-of-tools">
        {!data.sparse && (
          <Tabs
            label="View of the mesh"
            current={view}
            options={[
              { id: "graph", title: "Graph", href: open({ view: "graph" }) },
              { id: "matrix", title: "Matrix", href: open({ view: "matrix" }) },
            ]}
          />
        )}
        <label>
          As seen by{" "}
          <select value={from.id} onChange={(event) => (location.hash = open({ from: event.currentTarget.value }))}>
            {data.nodes.map((node) => (
              <option key={node.id} value={node.id}>
                {node.name}
                {node.id === data.self ? " (this node)" : ""}
              </option>
            ))}
          </select>
        </label>
      </div>
      {data.sparse ? (
        <SparseGraph mesh={data} from={from.id} onSelect={select} />
      ) : view === "graph" ? (
        <Graph mesh={data} from={from.id} onSelect={select} />
      ) : (
        <Matrix mesh={data} from={from.id} />
      )}
      <h2>
        {isPartial ? "Neighbours" : "Other nodes"}, as {from.name} sees them
      </h2>
      <Peers mesh={data} from={from} isPartial={isPartial} />
    </>
  );
}

interface Row {
  node: NodeInfo;
  view?: PeerView;
  problem?: string;
  queued?: number;
}

function Peers({ mesh: data, from, isPartial }: { mesh: MeshView; from: NodeInfo; isPartial: boolean }) {
  const pairs = useMemo(() => new Pairs(data), [data]);
  const queues = new Map(from.id === data.self ? sample.value?.peers.map((peer) => [peer.id, peer.queued]) : []);
  const rows = data.nodes
    .filter((node) => node.id !== from.id)
    .map((node): Row => {
      const pair = pairs.get(from.id, node.id);
      return { node, view: pair.view, problem: pair.problem?.text, queued: queues.get(node.id) };
    })
    .filter((row) => !isPartial || row.view !== undefined);
  const columns: Column<Row>[] = [
    {
      id: "name",
      title: "Node",
      value: (row) => row.node.name,
      cell: (row) => (
        <>
          <span class="whole">
            <Mark level={row.problem === undefined ? "good" : "bad"} />
            {row.node.name}
          </span>
          <span class="below">
            {row.node.endpoint}, {row.node.version}
          </span>
        </>
      ),
    },
    {
      id: "state",
      title: "State",
      value: (row) => stateOf(row),
      cell: stateOf,
    },
    { id: "rtt", title: "Round trip", unit: "ms", number: true, value: (row) => row.view?.round_trip_us ?? Number.NaN, cell: (row) => milliseconds(row.view?.round_trip_us) },
    { id: "clock", title: "Clock", unit: "ms", number: true, value: (row) => Math.abs(row.view?.clock_ahead_ms ?? Number.NaN), cell: (row) => signed(row.view?.clock_ahead_ms) },
    { id: "queued", title: "Waiting", unit: "messages", number: true, value: (row) => row.queued ?? Number.NaN, cell: (row) => count(row.queued) },
    { id: "tls", title: "TLS", minor: true, value: (row) => tlsOf(row.view), cell: (row) => tlsOf(row.view) },
    { id: "silent", title: "Last heard", number: true, minor: true, value: (row) => row.view?.silent_ms ?? Number.NaN, cell: (row) => (row.view?.silent_ms === undefined ? NONE : `${duration(row.view.silent_ms)} ago`) },
    { id: "uptime", title: "Started", number: true, minor: true, value: (row) => row.node.started_at_ms ?? 0, cell: (row) => (row.node.started_at_ms ? `${duration(data.at_ms - row.node.started_at_ms)} ago` : "") },
  ];
  return (
    <Table
      caption={`Nodes as ${from.name} sees them`}
      columns={columns}
      rows={rows}
      keyOf={(row) => row.node.id}
      sortBy="name"
      textOf={(row) => `${row.node.name} ${row.node.endpoint} ${stateOf(row)}`}
      empty={
        isPartial
          ? "This node has not listed its neighbours."
          : "No other node is known. Nodes on one network find each other by multicast; elsewhere, set peers.static or peers.dns."
      }
    />
  );
}

function stateOf({ view, node, problem }: Row): string {
  if (view === undefined) {
    return problem === undefined ? NONE : (node.problem ?? "not known");
  }
  return view.linked ? view.state : `${view.state}, ${view.on_demand ? "link on demand" : "no link"}`;
}

function tlsOf(view: PeerView | undefined): string {
  return view?.tls === undefined ? NONE : view.tls ? "yes" : "no";
}
