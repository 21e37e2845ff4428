import { bytes, count, names, rate } from "../format";
import { link, route } from "../route";
import { peerRates, sample } from "../state/live";
import type { Rates as Recorded } from "../state/recorder";
import { place, type Traffic, traffic } from "../state/traffic";
import { Chart } from "../ui/chart";
import { Levels } from "../ui/levels";
import { TrafficHeading } from "../ui/node-choice";
import { Empty, Tabs } from "../ui/notes";
import { type Column, Table } from "../ui/table";
import { Totals } from "./totals";

type By = "topics" | "peers" | "clients";

interface Row {
  key: string;
  name: string;
  messages: number;
  bytes?: number;
  queued?: number;
  dropped?: number;
  total: number;
}

/** Rates now and over the recorded minutes, by topic, peer and client. */
export function Rates() {
  const { parameters } = route.value;
  const by = (["topics", "peers", "clients"] as const).find((each) => each === parameters.get("by")) ?? "topics";
  const chosen = parameters.get("key") ?? undefined;
  const now = traffic.value;
  if (now === undefined) {
    return (
      <>
        <TrafficHeading title="Rates" />
        <Empty>Waiting for values…</Empty>
      </>
    );
  }
  const rows = rowsOf(by, now);
  const name = rows.find((row) => row.key === chosen)?.name ?? chosen;
  return (
    <>
      <TrafficHeading title="Rates" silentNodes={now.silentNodes} />
      {chosen === undefined ? <Totals height={220} totals={now.totals} /> : <One now={now} by={by} id={chosen} name={name!} />}
      <div class="bar-of-tools">
        <Tabs label="Group by" current={by} options={(["topics", "peers", "clients"] as const).map((id) => ({ id, title: TITLES[id], href: link("rates", { by: id }) }))} />
        {chosen !== undefined && <a href={link("rates", { by })}>Show the totals</a>}
      </div>
      <Table
        key={by}
        caption={`Rates of ${by}`}
        columns={columnsOf(by)}
        rows={rows}
        keyOf={(row) => row.key}
        textOf={(row) => row.name}
        sortBy="messages"
        selected={chosen}
        empty={emptyText(by)}
      />
      {by === "topics" && <p class="hint">Messages are counted while a console shows their traffic; drops since the start of each node.</p>}
      {by === "peers" && <p class="hint">These are the links of this node, whichever node is chosen.</p>}
      {by === "topics" && now.omittedTopics > 0 && <p class="hint">{count(now.omittedTopics)} less busy topics are not counted.</p>}
    </>
  );
}

const TITLES: Record<By, string> = { topics: "Topics", peers: "Peers", clients: "Clients" };

function emptyText(by: By): string {
  return {
    topics: `No message has passed ${place.value} since this page was opened.`,
    peers: "This node has no peers.",
    clients: `No application has subscribed at ${place.value}.`,
  }[by];
}

function rowsOf(by: By, { topics, clients, topicRates, clientRates }: Traffic): Row[] {
  const peers = sample.value?.peers ?? [];
  switch (by) {
    case "topics":
      return topics.map(({ topic, messages, dropped }) => ({
        key: topic,
        name: topic,
        messages: topicRates.recent(topic, "messages"),
        bytes: topicRates.recent(topic, "bytes"),
        dropped,
        total: messages,
      }));
    case "peers":
      return peers.map(({ id, name, queued, forwarded }) => ({ key: id, name, messages: peerRates.recent(id, "messages"), queued, total: forwarded ?? Number.NaN }));
    case "clients":
      return clients.map(({ id, filters, address, node, queue_depth, delivered, dropped }) => ({
        key: id,
        name: `${names(filters, 2)}${address === undefined ? "" : ` at ${address}`}${node === undefined ? "" : ` on ${node}`}`,
        messages: clientRates.recent(id, "messages"),
        queued: queue_depth,
        dropped,
        total: delivered,
      }));
  }
}

function columnsOf(by: By): Column<Row>[] {
  const columns: Column<Row>[] = [
    { id: "name", title: TITLES[by].slice(0, -1), value: (row) => row.name, cell: (row) => <a class={by === "peers" ? "" : "code"} href={link("rates", { by, key: row.key })}><Levels of={row.name} /></a> },
    { id: "messages", title: "Messages", unit: "/s", number: true, value: (row) => row.messages, cell: (row) => rate(row.messages) },
  ];
  if (by === "topics") {
    columns.push({ id: "bytes", title: "Payload", unit: "/s", number: true, value: (row) => row.bytes!, cell: (row) => bytes(row.bytes) });
  } else {
    columns.push({ id: "queued", title: "Waiting", unit: "messages", number: true, value: (row) => row.queued!, cell: (row) => count(row.queued) });
  }
  if (by !== "peers") {
    columns.push({ id: "dropped", title: "Dropped", number: true, value: (row) => row.dropped!, cell: (row) => count(row.dropped) });
  }
  columns.push({ id: "total", title: "Messages in all", number: true, minor: true, value: (row) => row.total, cell: (row) => count(row.total) });
  return columns;
}

function One({ now: { topicRates, clientRates }, by, id, name }: { now: Traffic; by: By; id: string; name: string }) {
  switch (by) {
    case "topics":
      return (
        <div class="pair-of-charts">
          <Series recorder={topicRates} id={id} field="messages" title={name} unit="messages per second" />
          <Series recorder={topicRates} id={id} field="bytes" title="Payload" unit="per second" format={bytes} />
        </div>
      );
    case "peers":
      return (
        <div class="pair-of-charts">
          <Series recorder={peerRates} id={id} field="messages" title={`To ${name}`} unit="messages per second" />
          <Series recorder={peerRates} id={id} field="queued" title="Waiting" unit="messages" format={count} />
        </div>
      );
    case "clients":
      return (
        <div class="pair-of-charts">
          <Series recorder={clientRates} id={id} field="messages" title={name} unit="messages per second" />
          <Series recorder={clientRates} id={id} field="queued" title="Waiting" unit="messages" format={count} />
        </div>
      );
  }
}

interface SeriesProps<F extends string> {
  recorder: Recorded<F>;
  id: string;
  field: F;
  title: string;
  unit: string;
  format?: (value: number | undefined) => string;
}

function Series<F extends string>({ recorder, id, field, title, unit, format }: SeriesProps<F>) {
  return <Chart title={title} unit={unit} format={format} times={[...recorder.times]} lines={[{ title: "now", values: recorder.series(id, field), series: 1 }]} />;
}
