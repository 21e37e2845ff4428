import type { Mesh, MeshProblem, PeerView } from "../api/types";
import { names } from "../format";

export type PairProblem = MeshProblem & { kind: Exclude<MeshProblem["kind"], "members_differ"> };

/** What one node reports about another. */
export interface Pair {
  view?: PeerView;
  problem?: PairProblem;
}

/** Looks up pairs of nodes by their ids. */
export class Pairs {
  private readonly views = new Map<string, Map<string, PeerView>>();
  private readonly problems = new Map<string, PairProblem>();

  constructor(mesh: Mesh) {
    for (const view of mesh.views ?? []) {
      this.views.set(view.id, new Map(view.peers.map((peer) => [peer.id, peer])));
    }
    for (const problem of mesh.problems) {
      // Another number of members says nothing about a pair.
      if (problem.kind !== "members_differ") {
        this.problems.set(`${problem.from} ${problem.to ?? ""}`, { ...problem, kind: problem.kind });
      }
    }
  }

  get(from: string, to: string): Pair {
    return {
      view: this.views.get(from)?.get(to),
      problem: this.problems.get(`${from} ${to}`) ?? this.problems.get(`${from} `),
    };
  }
}

/**
 * Groups of nodes that reach each other, the largest first, each in the order of `mesh.nodes`. A whole mesh is one group. Two nodes are in one
 * group if there is a link between them in either direction, also across other nodes. In a sparse mesh the answers come over these
 * links, so a part that is cut off is seen as nodes that do not answer.
 */
export function groups(mesh: Mesh): string[][] {
  if (mesh.whole || mesh.sparse) {
    return [mesh.nodes.map(({ id }) => id)];
  }
  const neighbours = new Map<string, Set<string>>(mesh.nodes.map((node) => [node.id, new Set()]));
  for (const view of mesh.views ?? []) {
    for (const peer of view.peers) {
      if (peer.linked && neighbours.has(peer.id)) {
        neighbours.get(view.id)?.add(peer.id);
        neighbours.get(peer.id)?.add(view.id);
      }
    }
  }
  const order = new Map(mesh.nodes.map((node, i) => [node.id, i]));
  const found = new Set<string>();
  const result: string[][] = [];
  for (const { id } of mesh.nodes) {
    if (found.has(id)) {
      continue;
    }
    const group = [id];
    found.add(id);
    for (const member of group) {
      for (const next of neighbours.get(member) ?? []) {
        if (!found.has(next)) {
          found.add(next);
          group.push(next);
        }
      }
    }
    result.push(group.sort((a, b) => order.get(a)! - order.get(b)!));
  }
  return result.sort((a, b) => b.length - a.length);
}

/** Angles of the nodes on a circle, in radians from the top. Groups are set apart, so that a split mesh looks split. */
export function angles(all: string[][]): Map<string, number> {
  const nodes = all.reduce((sum, group) => sum + group.length, 0);
  const gap = all.length > 1 ? Math.max(1.5, nodes / 20) : 0;
  const places = nodes + all.length * gap;
  const result = new Map<string, number>();
  let place = 0;
  for (const group of all) {
    for (const id of group) {
      result.set(id, (place / places) * 2 * Math.PI);
      place++;
    }
    place += gap;
  }
  return result;
}

const MOST_SINGLE = 3;
const VERBS = { no_link: "has no link to", unknown: "does not know", suspected: "does not hear", no_response: "", members_differ: "" } as const;

/** The problems in few sentences: the parts of a split mesh first, then one sentence for each node and kind of problem. */
export function summary(mesh: Mesh): string[] {
  const nameOf = new Map(mesh.nodes.map((node) => [node.id, node.name]));
  const [largest, ...cutOff] = groups(mesh);
  const lines = cutOff.map((group) => `${names(group.map((id) => nameOf.get(id)!), 6)} cannot reach the other nodes`);
  const cut = new Set(cutOff.flat());
  const merged = new Map<string, { problem: MeshProblem; to: string[] }>();
  // In a large mesh, one cause makes the same problem on hundreds of nodes.
  const common = new Set<MeshProblem["kind"]>();
  for (const [kind, text] of [["no_response", "did not respond"], ["members_differ", "know another number of nodes than this one"]] as const) {
    const all = mesh.problems.filter((problem) => problem.kind === kind);
    if (all.length > MOST_SINGLE) {
      common.add(kind);
      lines.push(`${names(all.map((problem) => nameOf.get(problem.from)!), 6)} ${text}`);
    }
  }
  // That its neighbours miss a silent node of a sparse mesh is the same problem.
  const silent = new Set(mesh.sparse ? mesh.problems.filter(({ kind }) => kind === "no_response").map(({ from }) => from) : []);
  for (const problem of mesh.problems.filter(({ kind, to }) => !common.has(kind) && !silent.has(to ?? ""))) {
    const to = problem.to === undefined ? undefined : nameOf.get(problem.to);
    // Between the parts of a split mesh nothing else is to be expected.
    if (largest !== undefined && problem.to !== undefined && cut.has(problem.from) !== cut.has(problem.to)) {
      continue;
    }
    const key = `${problem.from} ${problem.kind}`;
    const entry = merged.get(key) ?? { problem, to: [] };
    merged.set(key, entry);
    entry.to.push(to ?? "");
  }
  for (const { problem, to } of merged.values()) {
    lines.push(to.length === 1 ? problem.text : `${nameOf.get(problem.from)} ${VERBS[problem.kind]} ${names(to, 6)}`);
  }
  return lines;
}
