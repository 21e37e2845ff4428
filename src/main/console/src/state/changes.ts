import type { Config, LivePeer, Mesh, NodeInfo, Sample } from "../api/types";
import { names, plural } from "../format";
import type { Level } from "./answers";

/** Something that changed, for the list of changes. */
export interface Change {
  atMs: number;
  level: Level;
  text: string;
  /** Id of the node that it is about. */
  node?: string;
}

const MOST = 100;
const HOUR_MS = 3_600_000;
const TOGETHER_MS = 60_000;

/** What happened between two samples of one instance of a node. */
export function changesBetween(before: Sample, after: Sample): Change[] {
  const changes: Change[] = [];
  const add = (level: Level, text: string, node?: string) => changes.push({ atMs: after.at_ms, level, text, node });
  const known = new Map(before.peers.map((peer) => [peer.id, peer]));
  for (const peer of after.peers) {
    const earlier = known.get(peer.id);
    known.delete(peer.id);
    if (earlier === undefined) {
      add("good", `${peer.name} joined`, peer.id);
    } else {
      comparePeers(earlier, peer, add);
    }
  }
  known.forEach((peer) => add("bad", `${peer.name} is no longer a member`, peer.id));
  if (before.ready !== after.ready) {
    add(after.ready ? "good" : "bad", after.ready ? "This node is ready" : `This node is not ready: ${names(after.reasons)}`);
  }
  if (before.config_differs !== after.config_differs) {
    const differs = after.config_differs > 0;
    add(
      differs ? "watch" : "good",
      differs ? `${plural(after.config_differs, "node has", "nodes have")} another configuration` : "All nodes have the same configuration",
    );
  }
  return changes;
}

function comparePeers(before: LivePeer, after: LivePeer, add: (level: Level, text: string, node: string) => void): void {
  if (before.state !== after.state) {
    const silent = after.state === "suspected";
    add(silent ? "bad" : "good", silent ? `${after.name} does not respond` : `${after.name} responds again`, after.id);
  }
  if (before.linked !== after.linked && !before.on_demand && !after.on_demand) {
    add(after.linked ? "good" : "bad", after.linked ? `Link to ${after.name} restored` : `Link to ${after.name} broke`, after.id);
  }
}

/** All known changes, the newest first: those seen on this page, starts of nodes in the last hour, and the last reload. */
export function allChanges(seen: Change[], mesh: Mesh | undefined, config: Config | undefined, nowMs: number): Change[] {
  const joined = new Set(seen.flatMap((change) => change.node ?? []));
  const starts = startsOf((mesh?.nodes ?? []).filter((node) => nowMs - startOf(node) < HOUR_MS && !joined.has(node.id)));
  const reload = config?.last_reload;
  const reloads: Change[] =
    reload === undefined || !isChange(reload)
      ? []
      : [
          {
            atMs: reload.at_ms,
            level: reload.successful ? "good" : "bad",
            text: reload.successful ? `Configuration: ${names(reload.changed)} changed` : "Configuration not fully applied",
          },
        ];
  return [...seen, ...starts, ...reloads].sort((a, b) => b.atMs - a.atMs).slice(0, MOST);
}

/** The first load of the configuration is reported like a reload without changes. */
export function isChange(reload: NonNullable<Config["last_reload"]>): boolean {
  return !reload.successful || reload.changed.length > 0;
}

/** A node that only others know states no start. */
function startOf(node: NodeInfo): number {
  return node.started_at_ms ?? 0;
}

/** Nodes that started within a minute of each other are one change. */
function startsOf(nodes: NodeInfo[]): Change[] {
  const started: NodeInfo[][] = [];
  for (const node of [...nodes].sort((a, b) => startOf(a) - startOf(b))) {
    const last = started.at(-1);
    if (last !== undefined && startOf(node) - startOf(last[0]!) < TOGETHER_MS) {
      last.push(node);
    } else {
      started.push([node]);
    }
  }
  return started.map((group) => ({ atMs: startOf(group.at(-1)!), level: "good", text: `${names(group.map(({ name }) => name))} started` }));
}
