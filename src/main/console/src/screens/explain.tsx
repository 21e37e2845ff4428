import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import type { Explanation, MeshSubscribers } from "../api/types";
import { path } from "../api/client";
import { bytes, moment, names, plural } from "../format";
import { link, route } from "../route";
import { applicationOf, clientAnswer } from "../state/answers";
import { node, sample } from "../state/live";
import { type Resource, useResource } from "../state/resources";
import { Mark } from "../ui/mark";
import { SilentNodes } from "../ui/missing";
import { Empty, Loaded } from "../ui/notes";

/** The receivers that a message on a topic would have now, and why. */
export function Explain() {
  const topic = route.value.parameters.get("topic") ?? "";
  const [text, setText] = useState(topic);
  useEffect(() => setText(topic), [topic]);
  const answer = useResource<Explanation>(topic === "" ? undefined : path("explain", { topic }), 3000);
  const subscribers = useResource<MeshSubscribers>(topic === "" ? undefined : path("subscribers", { topic }), 5000);
  return (
    <>
      <h1>Explain</h1>
      <form
        class="bar-of-tools"
        onSubmit={(event) => {
          event.preventDefault();
          location.hash = link("explain", { topic: text });
        }}
      >
        <label class="grow">
          Topic
          <input type="text" class="code" required value={text} placeholder="sensors/k1/temp" onInput={(event) => setText(event.currentTarget.value)} />
        </label>
        <button type="submit" class="main">
          Explain
        </button>
      </form>
      {topic === "" ? (
        <Empty>Enter a topic to see who would get a message on it now, and which filters match.</Empty>
      ) : (
        <Loaded resource={answer.value}>{(data) => <Receivers found={data} subscribers={subscribers.value} />}</Loaded>
      )}
    </>
  );
}

function Subscribers({ found }: { found: MeshSubscribers }) {
  const nodes = [...found.nodes].sort((a, b) => a.name.localeCompare(b.name));
  const omitted = nodes.reduce((total, one) => total + one.omitted_clients, 0);
  const near = nodes.flatMap(({ name, near_matches }) => near_matches.map((each) => ({ ...each, name })));
  return (
    <>
      <List title="Subscriptions on all nodes" none="None matches.">
        {nodes.flatMap(({ name, clients }) =>
          clients.map((client) => (
            <li key={client.id}>
              <Mark level={clientAnswer(client).level} />
              <a href={link("rates", { by: "clients", key: client.id })}>{applicationOf(client, node.value?.cluster ?? "") ?? client.address ?? "A subscription"}</a> on <b>{name}</b>
              {client.group !== undefined && `, in the group ${client.group},`} {clientAnswer(client).text}. <Filters filters={client.filters} />
            </li>
          )),
        )}
      </List>
      {omitted > 0 && <p class="hint">{plural(omitted, "subscription")} with shorter queues are not listed.</p>}
      <SilentNodes of={found.silent_nodes} effect="the subscriptions there are not shown" />
      {near.length > 0 && (
        <List title="Filters that nearly match" none="">
          {near.map(({ name, filter, reason }) => (
            <li key={`${name} ${filter}`}>
              <span class="code">{filter}</span> on {name}: {reason}.
            </li>
          ))}
        </List>
      )}
    </>
  );
}

function Receivers({ found, subscribers }: { found: Explanation; subscribers: Resource<MeshSubscribers> }) {
  const areWell = subscribers.data?.silent_nodes.length === 0 && subscribers.data.nodes.every(({ clients }) => clients.every((client) => clientAnswer(client).level === "good"));
  const receivers = found.subscriptions.length + found.peers.length + found.groups.length;
  return (
    <>
      <p class="verdict">
        <Mark level={receivers > 0 && subscribers.data === undefined ? "unknown" : receivers > 0 && areWell ? "good" : "watch"} />
        <span>
          {receivers === 0 ? "Nobody would get a message on " : `${plural(receivers, "receiver")} for a message on `}
          <span class="code">{found.topic}</span>
        </span>
      </p>
      <Loaded resource={subscribers}>{(data) => <Subscribers found={data} />}</Loaded>
      <List title="Links from this node" none="No other node has a matching subscription.">
        {found.peers.map((each) => (
          <li key={each.id}>
            <Mark level={!each.unreachable && (each.linked || each.on_demand) ? "good" : "bad"} />
            <b>{each.name}</b> {each.unreachable ? "is unreachable from this node; its subscribers get a gap." : each.linked ? "gets it over its link." : each.on_demand ? "gets it over a link that opens on demand." : "has no link now; the message waits for it."} <Filters filters={each.filters} />
          </li>
        ))}
      </List>
      <List title="Groups: one member gets the message" none="None matches.">
        {found.groups.map((each) => (
          <li key={`${each.group} ${each.filter}`}>
            <b>{each.group}</b>: {plural(each.subscriptions.length, "member")} on this node
            {each.nodes.length > 0 && `, others on ${names(each.nodes)}`}. {outcome(each)} <Filters filters={[each.filter]} />
          </li>
        ))}
      </List>
      <List title="Retained message" none="There is none.">
        {found.retained !== undefined && (
          <li>
            {bytes(found.retained.payload_bytes)} {found.retained.content_type} from {moment(found.retained.timestamp_ms, Date.now())}. New subscriptions get it at once.{" "}
            {found.retained.holder !== undefined && `It lasts while the client ${found.retained.holder} is connected. `}
            <a href={link("topics", { topic: found.topic })}>Show it</a>
          </li>
        )}
      </List>
    </>
  );
}

function outcome(group: Explanation["groups"][number]): string {
  if (group.jobs) {
    return group.subscriptions.length + group.nodes.length === 0 ? "The job waits here until the group has a worker." : "The job goes to the first free worker.";
  }
  return `Next is ${group.next === undefined ? "nobody" : group.next_is_local ? clientName(group.next) : group.next}.`;
}

function List({ title, none, children }: { title: string; none: string; children: ComponentChildren }) {
  const isEmpty = children === false || (Array.isArray(children) && children.length === 0);
  return (
    <>
      <h2>{title}</h2>
      {isEmpty ? <Empty>{none}</Empty> : <ul class="receivers">{children}</ul>}
    </>
  );
}

/** Where the application of a subscription is, as ids are long and say little. */
function clientName(id: string): string {
  const address = sample.value?.clients.find((client) => client.id === id)?.address;
  return address === undefined ? `subscription ${id.slice(0, 12)}…` : `the application at ${address}`;
}

function Filters({ filters }: { filters: string[] }) {
  return (
    <span class="hint">
      Matches <span class="code">{names(filters, 4)}</span>
    </span>
  );
}
