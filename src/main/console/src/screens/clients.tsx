import type { Client } from "../api/types";
import { count, duration, plural, rate } from "../format";
import { link } from "../route";
import { applicationOf, fillOf, speedAnswer } from "../state/answers";
import { node, sample } from "../state/live";
import { MESH, otherNodes, place, traffic } from "../state/traffic";
import type { NodeClient } from "../state/traffic-sum";
import { Levels } from "../ui/levels";
import { Mark } from "../ui/mark";
import { TrafficHeading } from "../ui/node-choice";
import { Empty } from "../ui/notes";
import { type Column, Table } from "../ui/table";
import { Fill } from "./overview";

const COLUMNS: Column<NodeClient>[] = [
  {
    id: "filters",
    title: "Subscription",
    value: (client) => client.filters.join(" "),
    cell: (client) => (
      <>
        <a class="code" href={link("rates", { by: "clients", key: client.id })}>
          <Levels of={client.filters.slice(0, 3).join(", ")} />
          {client.filters.length > 3 && ` and ${client.filters.length - 3 + (client.filters_not_shown ?? 0)} more`}
        </a>
        <span class="below">
          {nameOf(client) !== undefined && <b>{nameOf(client)} </b>}
          {client.address ?? "no stream"}
          {client.node !== undefined && ` on ${client.node}`}
          {client.group !== undefined && `, group ${client.group}`}
        </span>
      </>
    ),
  },
  { id: "queue", title: "Queue", number: true, value: fillOf, cell: (client) => <Fill share={fillOf(client)} /> },
  { id: "waiting", title: "Waiting", unit: "messages", number: true, minor: true, value: (client) => client.queue_depth, cell: (client) => count(client.queue_depth) },
  { id: "dropped", title: "Dropped", number: true, value: (client) => client.dropped, cell: (client) => count(client.dropped) },
  { id: "flight", title: "In flight", number: true, value: (client) => client.in_flight, cell: (client) => count(client.in_flight) },
  { id: "rate", title: "Delivered", unit: "/s", number: true, minor: true, value: rateOf, cell: (client) => rate(rateOf(client)) },
  { id: "missed", title: "Missed", number: true, minor: true, value: (client) => client.missed, cell: (client) => count(client.missed) },
  { id: "state", title: "State", minor: true, value: (client) => client.state, cell: (client) => client.state },
  { id: "age", title: "Age", number: true, minor: true, value: (client) => client.age_ms, cell: (client) => duration(client.age_ms) },
];

function rateOf(client: Client): number {
  return traffic.value?.clientRates.recent(client.id, "messages") ?? Number.NaN;
}

function nameOf(client: Client): string | undefined {
  return applicationOf(client, node.value?.cluster ?? "");
}

export function Clients() {
  const now = traffic.value;
  if (now === undefined) {
    return (
      <>
        <TrafficHeading title="Clients" />
        <Empty>Waiting for values…</Empty>
      </>
    );
  }
  const answer = speedAnswer(otherNodes.value === undefined ? sample.value : { clients: now.clients, peers: [] });
  return (
    <>
      <TrafficHeading title="Clients" silentNodes={now.silentNodes} />
      <p class="verdict">
        <Mark level={answer.level} />
        {answer.text}
      </p>
      <p class="hint">
        {plural(now.clients.length + now.omittedClients, "subscription")} of applications at {otherNodes.value === MESH ? "all nodes" : place.value}, the fullest queue first. Messages in flight are delivered and not yet acknowledged; missed ones came
        while there was no stream.
      </p>
      <Table
        caption="Subscriptions"
        columns={COLUMNS}
        rows={now.clients}
        keyOf={(client) => client.id}
        sortBy="queue"
        textOf={(client) => `${client.filters.join(" ")} ${nameOf(client)} ${client.address} ${client.node} ${client.group} ${client.id} ${client.state}`}
        empty={`No application has subscribed at ${place.value}.`}
      />
      {now.omittedClients > 0 && <p class="hint">{count(now.omittedClients)} subscriptions without problems are not listed.</p>}
    </>
  );
}
