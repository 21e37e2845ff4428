import type { Client, LivePeer, Mesh, Sample } from "../../src/api/types";

/** A sample of a node without problems. */
export function sampleWith(changed: Partial<Sample> = {}): Sample {
  return {
    at_ms: 1_000_000,
    mono_ms: 1000,
    missed: 0,
    ready: true,
    reasons: [],
    ledger: { published: 0, targets: 0, delivered: {}, forwarded: {}, dropped: {}, queued: {}, unaccounted: 0, state: "balanced" },
    delivery: { log_covered_ms: 60_000, recovered: 0, gaps: {}, job_copies: 2 },
    membership: { alive: 0, suspected: 0, gone: {}, reconnects: 0 },
    config_differs: 0,
    peers: [],
    topics: [],
    others: { published: 0, from_peers: 0, bytes: 0 },
    memory: { limit_bytes: 1_000_000, held_bytes: {} },
    total_clients: 0,
    clients: [],
    ...changed,
  };
}

export function peer(name: string, changed: Partial<LivePeer> = {}): LivePeer {
  return { id: `id-${name}`, name, state: "alive", silent_ms: 0, linked: true, queued: 0, ...changed };
}

export function client(id: string, changed: Partial<Client> = {}): Client {
  return {
    id,
    state: "streaming",
    age_ms: 0,
    filters: [`${id}/#`],
    queue_depth: 0,
    queue_limit: 1000,
    delivered: 0,
    dropped: 0,
    expired: 0,
    missed: 0,
    in_flight: 0,
    redelivered: 0,
    ...changed,
  };
}

/** A mesh of nodes by their names. `broken` lists pairs such as "a>b": a has no link to b. */
export function meshOf(names: string[], broken: string[] = []): Mesh {
  return {
    at_ms: 1_000_000,
    self: names[0]!,
    sparse: false,
    whole: broken.length === 0,
    nodes: names.map((name) => ({ id: name, name, cluster: "c", version: "1", started_at_ms: 0, endpoint: `${name}:5671`, app_port: 5672, protocol: 2 })),
    views: names.map((from) => ({
      id: from,
      peers: names.filter((to) => to !== from).map((to) => ({ id: to, state: "alive" as const, silent_ms: 0, linked: !broken.includes(`${from}>${to}`) })),
    })),
    problems: broken.map((pair) => {
      const [from, to] = pair.split(">") as [string, string];
      return { kind: "no_link" as const, from, to, text: `${from} has no link to ${to}` };
    }),
  };
}
