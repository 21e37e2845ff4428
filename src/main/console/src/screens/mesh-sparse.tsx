import { useMemo } from "preact/hooks";
import type { Mesh } from "../api/types";
import { plural } from "../format";
import { Label, type Place } from "./mesh-graph";

const SIZE = 580;
const RADIUS = 200;
/** Beyond this number of nodes, all their links would be a grey disc. */
const MOST_WITH_LINKS = 64;
const MOST_BROKEN_LINES = 200;
/** The least angle between two labels, in radians. */
const LABEL_ANGLE = 0.062;

/** A sparse mesh on a circle. Draws what needs attention and the links of the chosen node, so its cost does not grow with the pairs of nodes. */
export function SparseGraph({ mesh, from, onSelect }: { mesh: Mesh; from: string; onSelect: (id: string) => void }) {
  const { places, lines, marked, labelled } = useMemo(() => layOut(mesh, from), [mesh, from]);
  const dot = Math.min(5, Math.max(1.2, (Math.PI * RADIUS) / mesh.nodes.length - 0.5));
  const plain = mesh.nodes.filter(({ id }) => !marked.has(id) && !labelled.has(id));
  return (
    <div class="graph sparse">
      <svg viewBox={`0 0 ${SIZE} ${SIZE}`} role="img" aria-label={`${plural(mesh.nodes.length, "node")}, ${plural(mesh.problems.length, "problem")}; the table below has the links of one node`}>
        <path class="link" d={lines.healthy} />
        <path class="link chosen" d={lines.chosen} />
        <path class="link broken" d={lines.broken} />
        <path class="dots" stroke-width={2 * dot} d={plain.map(({ id }) => `M${point(places.get(id)!)}h0`).join("")} />
        {mesh.nodes
          .filter(({ id }) => marked.has(id) || labelled.has(id))
          .map(({ id, name, problem }) => (
            <g key={id} class={`node ${problem === undefined ? "good" : "bad"} ${id === from ? "chosen" : ""}`} onClick={() => onSelect(id)}>
              <title>{name}</title>
              <circle cx={places.get(id)!.x} cy={places.get(id)!.y} r={5} />
              {problem !== undefined && <path d={`M${places.get(id)!.x - 3} ${places.get(id)!.y - 3}l6 6m0 -6l-6 6`} />}
              {labelled.has(id) && <Label name={name} place={places.get(id)!} slanted />}
            </g>
          ))}
      </svg>
      <ul class="key hint">
        <li>
          <svg width="26" height="8" aria-hidden="true">
            <path class="link chosen" d="M0 4h26" />
          </svg>{" "}
          link of the chosen node to a neighbour
        </li>
        <li>
          <svg width="26" height="8" aria-hidden="true">
            <path class="link broken" d="M0 4h26" />
          </svg>{" "}
          a neighbour without a link, or a silent node
        </li>
        <li>Links to other nodes open on demand and are not drawn.</li>
      </ul>
    </div>
  );
}

function point({ x, y }: Place): string {
  return `${x.toFixed(1)} ${y.toFixed(1)}`;
}

function layOut(mesh: Mesh, chosen: string) {
  const places = new Map(
    mesh.nodes.map(({ id }, i): [string, Place] => {
      const angle = (2 * Math.PI * i) / mesh.nodes.length;
      return [id, { x: SIZE / 2 + RADIUS * Math.sin(angle), y: SIZE / 2 - RADIUS * Math.cos(angle), angle }];
    }),
  );
  const line = (from: string, to: string) => (places.has(from) && places.has(to) ? `M${point(places.get(from)!)}L${point(places.get(to)!)}` : "");
  const neighboursOf = (view: NonNullable<Mesh["views"]>[number]) => view.peers.filter((peer) => peer.linked && !peer.on_demand).map(({ id }) => id);
  const own = mesh.views?.filter(({ id }) => id === chosen).flatMap(neighboursOf) ?? [];
  const drawn = mesh.nodes.length > MOST_WITH_LINKS ? [] : (mesh.views ?? []);
  const lines = {
    healthy: drawn.flatMap((view) => neighboursOf(view).map((to) => line(view.id, to))).join(""),
    chosen: own.map((to) => line(chosen, to)).join(""),
    broken: mesh.problems
      .filter(({ to }) => to !== undefined)
      .slice(0, MOST_BROKEN_LINES)
      .map(({ from, to }) => line(from, to!))
      .join(""),
  };
  const marked = new Set([chosen, ...mesh.nodes.filter(({ problem }) => problem !== undefined).map(({ id }) => id), ...own]);
  // The most important nodes get their labels first, and others where there is room.
  const labelled = new Set<string>();
  const taken: number[] = [];
  for (const id of mesh.nodes.length > MOST_WITH_LINKS ? marked : places.keys()) {
    const angle = places.get(id)?.angle;
    if (angle !== undefined && taken.every((other) => Math.PI - Math.abs(Math.PI - Math.abs(other - angle)) >= LABEL_ANGLE)) {
      labelled.add(id);
      taken.push(angle);
    }
  }
  return { places, lines, marked, labelled };
}
