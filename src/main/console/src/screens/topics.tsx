import { useEffect, useRef, useState } from "preact/hooks";
import { path } from "../api/client";
import type { FilterInterest, Topics as Values } from "../api/types";
import { bytes, count, plural, rate } from "../format";
import { link, route } from "../route";
import { useResource } from "../state/resources";
import { otherNodes, traffic } from "../state/traffic";
import { useTyped } from "../state/typed";
import { type Branch, openedAtFirst, tree, visible } from "../state/tree";
import { Levels } from "../ui/levels";
import { TrafficHeading } from "../ui/node-choice";
import { Empty, Loaded, Tabs } from "../ui/notes";
import { type Column, Table } from "../ui/table";
import { Retained } from "./retained";

const ROWS_AT_FIRST = 40;
const MOST_ROWS = 300;

export function Topics() {
  const [search, setSearch] = useState("");
  const asked = useTyped(search);
  const topics = useResource<Values>(path("topics", { search: asked || undefined }), 2000).value;
  // The answer for the search before stays until the next has come, so that the field keeps the focus.
  const latest = useRef<{ data?: Values; search: string }>({ search: "" });
  if (topics.data !== undefined) {
    latest.current = { data: topics.data, search: asked };
  }
  const view = route.value.parameters.get("view") === "filters" ? "filters" : "tree";
  const chosen = route.value.parameters.get("topic") ?? undefined;
  return (
    <>
      {view === "tree" ? <TrafficHeading title="Topics" silentNodes={traffic.value?.silentNodes} /> : <h1>Topics</h1>}
      <div class="bar-of-tools">
        <Tabs
          label="View of the topics"
          current={view}
          options={[
            { id: "tree", title: "Topics", href: link("topics") },
            { id: "filters", title: "Subscribed filters", href: link("topics", { view: "filters" }) },
          ]}
        />
      </div>
      {chosen !== undefined && view === "tree" && <Retained key={chosen} topic={chosen} />}
      <Loaded resource={{ ...topics, data: latest.current.data }}>
        {(data) => (view === "tree" ? <Tree data={ofChosenNodes(data, latest.current.search)} chosen={chosen} search={search} isSearching={search !== latest.current.search} onSearch={setSearch} /> : <Filters data={data} />)}
      </Loaded>
    </>
  );
}

/** The retained topics, which all nodes have, with the messages of the chosen nodes. */
function ofChosenNodes(own: Values, search: string): Values {
  if (otherNodes.value === undefined) {
    return own;
  }
  const none = { published: 0, from_peers: 0, bytes: 0 };
  const rows = new Map(own.topics.filter((one) => one.retained_bytes !== undefined).map((one) => [one.topic, { ...one, ...none }]));
  // Beyond the end of a list that is cut, a topic would seem to have no retained message.
  const last = own.topics_not_shown === undefined ? undefined : own.topics.at(-1)?.topic;
  traffic.value?.topics
    .filter(({ topic, present }) => rows.has(topic) || (!present && (last === undefined || topic <= last) && topic.toLowerCase().includes(search.toLowerCase())))
    .forEach(({ topic, messages }) => rows.set(topic, { ...rows.get(topic), ...none, topic, published: messages }));
  return { ...own, topics: [...rows.values()].sort((a, b) => (a.topic < b.topic ? -1 : 1)) };
}

function Tree({ data, chosen, search, isSearching, onSearch }: { data: Values; chosen?: string; search: string; isSearching: boolean; onSearch: (text: string) => void }) {
  const [open, setOpen] = useState<Set<string>>();
  const { topics } = data;
  const root = tree(topics, (topic) => traffic.value?.topicRates.recent(topic, "messages") ?? Number.NaN);
  useEffect(() => {
    if (open === undefined && data.topics.length > 0 && traffic.value !== undefined) {
      setOpen(openedAtFirst(root, ROWS_AT_FIRST));
    }
  });
  if (topics.length === 0 && search === "" && !isSearching) {
    return <Empty>No topic yet. Topics appear with their first message while this page is open, and as soon as they have a retained message.</Empty>;
  }
  // A search opens what it finds, as far as that is readable.
  const rows = visible(root, search === "" ? (open ?? new Set()) : openedAtFirst(root, MOST_ROWS));
  const toggle = (path: string) => {
    const next = new Set(open);
    if (!next.delete(path)) {
      next.add(path);
    }
    setOpen(next);
  };
  return (
    <>
      <label class="search">
        <span class="for-readers">Search in topics</span>
        <input type="search" placeholder="Search" value={search} onInput={(event) => onSearch(event.currentTarget.value)} />
        <span class="hint">
          {isSearching ? "Searching…" : plural(topics.length, "topic")}
          {!isSearching && data.topics_not_shown !== undefined && `, ${count(data.topics_not_shown)} more are not listed; search to find them`}
        </span>
      </label>
      <div class="scroll">
        <table class="tree">
          <caption class="for-readers">Topics by level</caption>
          <thead>
            <tr>
              <th scope="col">Topic</th>
              <th scope="col" class="number minor">
                Topics below
              </th>
              <th scope="col" class="number">
                Messages <span class="unit">/s</span>
              </th>
              <th scope="col" class="number">
                In all
              </th>
              <th scope="col" class="number">
                Retained
              </th>
            </tr>
          </thead>
          <tbody>
            {rows.slice(0, MOST_ROWS).map((branch) => (
              <Level key={branch.path} branch={branch} open={search !== "" || open?.has(branch.path) === true} onToggle={toggle} chosen={branch.path === chosen} />
            ))}
          </tbody>
        </table>
      </div>
      {(data.others.published + data.others.from_peers > 0 || (traffic.value?.omittedTopics ?? 0) > 0) && <p class="hint">More topics have messages than are counted. Of those, only the ones with a retained message are found.</p>}
      {rows.length > MOST_ROWS && <p class="hint">{count(rows.length - MOST_ROWS)} rows are not shown. Close a level or search.</p>}
    </>
  );
}

function Level({ branch, open, onToggle, chosen }: { branch: Branch; open: boolean; onToggle: (path: string) => void; chosen: boolean }) {
  const retained = branch.topic?.retained_bytes;
  return (
    <tr class={chosen ? "selected" : undefined}>
      <td>
        <span class="level" style={{ paddingInlineStart: `${branch.depth * 1.25}rem` }}>
          {branch.children.size > 0 ? (
            <button type="button" class="fold" aria-expanded={open} aria-label={`Levels below ${branch.path}`} onClick={() => onToggle(branch.path)}>
              <svg viewBox="0 0 10 10" aria-hidden="true">
                <path d="M3 1.5L7 5 3 8.5" />
              </svg>
            </button>
          ) : (
            <span class="fold" />
          )}
          {branch.topic === undefined ? (
            <span class="code">{branch.name}/</span>
          ) : (
            <a class="code" href={link("topics", { topic: branch.path })}>
              {branch.name}
            </a>
          )}
          {branch.topic?.holder !== undefined && <span class="kind">present{branch.topic.holder && `, held by ${branch.topic.holder}`}</span>}
        </span>
      </td>
      <td class="number minor">{branch.children.size > 0 ? count(branch.topics - (branch.topic === undefined ? 0 : 1)) : ""}</td>
      <td class="number">{rate(branch.rate)}</td>
      <td class="number">{count(branch.messages)}</td>
      <td class="number">{retained !== undefined ? bytes(retained) : branch.retained > 0 ? plural(branch.retained, "topic") : ""}</td>
    </tr>
  );
}

const COLUMNS: Column<FilterInterest>[] = [
  {
    id: "filter",
    title: "Filter",
    value: (row) => row.filter,
    cell: (row) => (
      <>
        <span class="code">
          <Levels of={row.filter} />
        </span>
        {row.group !== undefined && <span class="below">group {row.group}</span>}
      </>
    ),
  },
  { id: "here", title: "Subscriptions here", number: true, value: (row) => row.subscriptions, cell: (row) => count(row.subscriptions) },
  { id: "waiting", title: "Without stream", number: true, minor: true, value: (row) => row.waiting, cell: (row) => count(row.waiting) },
  { id: "peers", title: "Other nodes", number: true, value: (row) => row.peers, cell: (row) => count(row.peers) },
  { id: "messages", title: "Messages", number: true, value: (row) => row.messages ?? Number.NaN, cell: (row) => count(row.messages) },
];

function Filters({ data }: { data: Values }) {
  return (
    <Table
      caption="Filters of all subscriptions in the mesh"
      columns={COLUMNS}
      rows={data.filters}
      keyOf={(row) => `${row.filter} ${row.group ?? ""}`}
      sortBy="filter"
      textOf={(row) => `${row.filter} ${row.group ?? ""}`}
      empty="No application in the mesh has subscribed."
    />
  );
}
