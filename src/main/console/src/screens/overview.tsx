import type { ComponentChildren } from "preact";
import type { JobGroup, JobGroups, Mesh, Sample } from "../api/types";
import { count, duration, milliseconds, moment, plural } from "../format";
import { link } from "../route";
import { type Answer, changeAnswer, groupsAnswer, lossAnswer, meshAnswer, slowest, speedAnswer } from "../state/answers";
import { allChanges } from "../state/changes";
import { healthAnswer } from "../state/health";
import { reasons } from "../state/ledger";
import { changes, losses, sample } from "../state/live";
import { summary } from "../state/mesh";
import { config, deadServers, health, mesh, useResource } from "../state/resources";
import { Levels } from "../ui/levels";
import { Mark } from "../ui/mark";
import { Bar, Empty, Loaded, Problems } from "../ui/notes";
import { Memory } from "./memory";
import { WorstNodes } from "./nodes";
import { Recovery } from "./recovery";
import { Totals } from "./totals";

const ROWS = 4;
const TOPICS = 3;

/** Answers the first questions of an operator, the most important one first. */
export function Overview() {
  const now = sample.value;
  const nowMs = now?.at_ms ?? Date.now();
  const jobs = useResource<JobGroups>("groups", 5000).value.data;
  const found = allChanges(changes.value, mesh.value.data, config.value.data, nowMs);
  return (
    <>
      <h1 class="for-readers">Overview</h1>
      <Question title="All nodes" screen="nodes" answer={healthAnswer(health.value)}>
        <Loaded resource={health.value}>{(data) => <WorstNodes health={data} />}</Loaded>
      </Question>
      {jobs !== undefined && jobs.groups.length > 0 && (
        <Question title="Jobs" screen="groups" answer={groupsAnswer(jobs, deadServers.value)}>
          <WorstGroups groups={jobs.groups} />
        </Question>
      )}
      <Question title="Mesh" screen="mesh" answer={meshAnswer(mesh.value.data, deadServers.value)}>
        {mesh.value.data !== undefined && now !== undefined && <MeshEvidence mesh={mesh.value.data} sample={now} />}
      </Question>
      <Question title="Lost messages on this node" screen="ledger" answer={lossAnswer(now, losses.value)}>
        {now !== undefined && <Dropped sample={now} />}
        <Totals height={130} />
        {now !== undefined && !now.dropped_topics?.length && <Reasons dropped={now.ledger.dropped} />}
        {now !== undefined && <Recovery delivery={now.delivery} />}
      </Question>
      <Question title="Slow receivers of this node" screen="clients" answer={speedAnswer(now)}>
        {now !== undefined && <Slowest sample={now} />}
        {now?.memory !== undefined && <Memory limit={now.memory.limit_bytes} held={now.memory.held_bytes} />}
      </Question>
      <Question title="Changes" screen="config" answer={changeAnswer(now, config.value.data, found, nowMs)}>
        {found.length === 0 ? (
          <Empty>Starts of nodes, broken links and reloads of the configuration appear here.</Empty>
        ) : (
          <ol class="changes">
            {found.slice(0, 5).map((change) => (
              <li key={change.atMs + change.text}>
                <time dateTime={new Date(change.atMs).toISOString()}>{moment(change.atMs, nowMs)}</time>
                <Mark level={change.level} />
                <span>{change.text}</span>
                <span class="hint">{duration(nowMs - change.atMs)} ago</span>
              </li>
            ))}
          </ol>
        )}
      </Question>
    </>
  );
}

function Question({ title, screen, answer, children }: { title: string; screen: string; answer: Answer; children: ComponentChildren }) {
  return (
    <section class={`question ${answer.level}`}>
      <div class="answer">
        <p class="topic">{title}</p>
        <h2>
          <Mark level={answer.level} />
          <a href={link(screen)}>{answer.text}</a>
        </h2>
      </div>
      <div class="evidence">{children}</div>
    </section>
  );
}

/** The groups with failed jobs first, then those with the most waiting ones. */
function WorstGroups({ groups }: { groups: JobGroup[] }) {
  const worst = [...groups].sort((a, b) => b.failed - a.failed || b.waiting - a.waiting).slice(0, TOPICS);
  return (
    <>
      {worst.map(({ group, filter, failed, waiting, workers, paused_ms: pausedMs }) => (
        <p key={`${group}/${filter}`} class="breakable">
          <a href={link("groups", { group: `${group}/${filter}` })}>{group}</a>:{" "}
          {[failed > 0 && plural(failed, "failed job"), pausedMs > 0 && "paused", `${count(waiting)} waiting`, plural(workers, "worker")].filter(Boolean).join(", ")}
        </p>
      ))}
    </>
  );
}

function MeshEvidence({ mesh: data, sample: { peers } }: { mesh: Mesh; sample: Sample }) {
  const lines = summary(data);
  if (lines.length > 0) {
    return <Problems lines={lines} most={ROWS} more={<a href={link("mesh")}>{count(lines.length - ROWS)} more</a>} />;
  }
  if (peers.length === 0) {
    return <Empty>No other node is known. Nodes on one network find each other by multicast; elsewhere, set peers.static or peers.dns.</Empty>;
  }
  const links = peers.filter((peer) => peer.linked || !peer.on_demand);
  const slowest = [...links].sort((a, b) => (b.round_trip_us ?? 0) - (a.round_trip_us ?? 0));
  return (
    <table class="small">
      <caption>{links.length > ROWS ? `The ${ROWS} slowest of the ${count(links.length)} links of this node` : "Links of this node"}</caption>
      <thead>
        <tr>
          <th scope="col">Node</th>
          <th scope="col" class="number">
            Round trip <span class="unit">ms</span>
          </th>
          <th scope="col" class="number">
            Waiting <span class="unit">messages</span>
          </th>
        </tr>
      </thead>
      <tbody>
        {slowest.slice(0, ROWS).map((peer) => (
          <tr key={peer.id}>
            <td>{peer.name}</td>
            <td class="number">{milliseconds(peer.round_trip_us)}</td>
            <td class="number">{count(peer.queued)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

/** The topics that lost messages in the last minutes. */
function Dropped({ sample: { at_ms: nowMs, dropped_topics: topics = [] } }: { sample: Sample }) {
  return topics.length === 0 ? null : (
    <table class="small">
      <caption>{topics.length > TOPICS ? `The latest ${TOPICS} of ${count(topics.length)} topics with drops` : "Topics with drops"}; numbers since this node started</caption>
      <thead>
        <tr>
          <th scope="col">Topic</th>
          <th scope="col">Dropped</th>
          <th scope="col" class="number">
            Last
          </th>
        </tr>
      </thead>
      <tbody>
        {topics.slice(0, TOPICS).map((lost) => (
          <tr key={lost.topic}>
            <td>
              <a class="code" href={link("explain", { topic: lost.topic })}>
                <Levels of={lost.topic} />
              </a>
            </td>
            <td>{reasons(lost.dropped)}</td>
            <td class="number">{duration(nowMs - lost.last_at_ms)} ago</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function Reasons({ dropped }: { dropped: Record<string, number> }) {
  const all = reasons(dropped);
  return <p class="hint">{all === "" ? "No message was dropped since this node started." : `Dropped since this node started: ${all}.`}</p>;
}

function Slowest({ sample: now }: { sample: Sample }) {
  const receivers = slowest(now, ROWS);
  if (receivers.length === 0) {
    return <Empty>There is no subscription and no other node yet.</Empty>;
  }
  return (
    <table class="small">
      <caption>The fullest queues</caption>
      <thead>
        <tr>
          <th scope="col">Receiver</th>
          <th scope="col" class="number">
            Waiting <span class="unit">messages</span>
          </th>
          <th scope="col">Queue</th>
          <th scope="col" class="number">
            Dropped
          </th>
        </tr>
      </thead>
      <tbody>
        {receivers.map((receiver) => (
          <tr key={receiver.id}>
            <td>
              <span class="kind">{receiver.kind === "peer" ? "node" : "client"}</span>{" "}
              <span class={receiver.kind === "client" ? "code" : ""}><Levels of={receiver.name} /></span>
            </td>
            <td class="number">{count(receiver.waiting)}</td>
            <td>{receiver.fill === undefined ? "–" : <Fill share={receiver.fill} />}</td>
            <td class="number">{count(receiver.dropped)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

export function Fill({ share }: { share: number }) {
  return (
    <span class="fill">
      <Bar share={share} />
      {Math.round(share * 100)}%
    </span>
  );
}
