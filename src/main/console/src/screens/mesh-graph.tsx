import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import type { Mesh } from "../api/types";
import { plural } from "../format";
import { angles, groups, Pairs } from "../state/mesh";

const HEIGHT = { few: 300, some: 460, many: 580 };
const FEW = 5;
const MOST_LEVEL_LABELS = 14;
/** Beyond this number, missing links between the parts of a split mesh would hide everything else; the gap shows them. */
const MOST_BROKEN_BETWEEN_PARTS = 40;

export interface Place {
  x: number;
  y: number;
  angle: number;
}

/** Beyond this number, lines between all nodes are an area; it is drawn as one. */
const MOST_LINES_FOR = 30;

/**
 * The nodes on a circle. Each node draws its half of a line to each other node: solid for a link, dashed where it has none. Nodes keep their
 * places, and those that do not reach the others stand apart.
 */
export function Graph({ mesh, from, onSelect }: { mesh: Mesh; from: string; onSelect: (id: string) => void }) {
  const frame = useRef<HTMLDivElement>(null);
  const [width, setWidth] = useState(600);
  useEffect(() => {
    const observer = new ResizeObserver(([entry]) => setWidth(entry!.contentRect.width));
    observer.observe(frame.current!);
    return () => observer.disconnect();
  }, []);

  const parts = groups(mesh);
  const many = mesh.nodes.length > MOST_LEVEL_LABELS;
  const crowd = mesh.nodes.length > MOST_LINES_FOR;
  const height = Math.min(width, many ? HEIGHT.many : mesh.nodes.length > FEW ? HEIGHT.some : HEIGHT.few);
  const radius = Math.max(Math.min(height / 2 - (many ? 90 : 46), width / 2 - 90), 40);
  const places = new Map(
    [...angles(parts)].map(([id, angle]): [string, Place] => [
      id,
      { x: width / 2 + radius * Math.sin(angle), y: height / 2 - (mesh.nodes.length === 1 ? 0 : radius * Math.cos(angle)), angle },
    ]),
  );
  const lines = useMemo(() => halves(mesh, places, from, parts, crowd), [mesh, from, width]);
  return (
    <div ref={frame} class={crowd ? "graph crowd" : "graph"}>
      <svg width={width} height={height} role="img" aria-label={`${plural(mesh.nodes.length, "node")}, ${plural(mesh.problems.length, "problem")}; the table below has the same values`}>
        {crowd ? <path class="part" d={outlines(parts, places)} /> : <path class="link" d={lines.healthy} />}
        <path class="link chosen" d={lines.chosen} />
        <path class="link broken" d={lines.broken} />
        {mesh.nodes.map((node) => {
          const place = places.get(node.id)!;
          const level = node.problem === undefined ? "good" : "bad";
          return (
            <g key={node.id} class={`node ${level} ${node.id === from ? "chosen" : ""}`} onClick={() => onSelect(node.id)}>
              <circle cx={place.x} cy={place.y} r={many ? 5 : 9} />
              {node.problem !== undefined && <path d={`M${place.x - 3} ${place.y - 3}l6 6m0 -6l-6 6`} />}
              <Label name={node.name} place={place} slanted={many} />
            </g>
          );
        })}
      </svg>
      <ul class="key hint">
        <li>
          <svg width="26" height="8" aria-hidden="true">
            <path class="link chosen" d="M0 4h26" />
          </svg>{" "}
          link of the chosen node
        </li>
        {crowd && (
          <li>
            <svg width="26" height="12" aria-hidden="true">
              <path class="part" d="M0 0h26v12h-26z" />
            </svg>{" "}
            nodes with links to each other
          </li>
        )}
        <li>
          <svg width="26" height="8" aria-hidden="true">
            <path class="link broken" d="M0 4h26" />
          </svg>{" "}
          no link, silent or not known, on the side that reports it
        </li>
        {parts.length > 1 && <li>{parts.length} groups of nodes without a link between them</li>}
      </ul>
    </div>
  );
}

export function Label({ name, place, slanted }: { name: string; place: Place; slanted: boolean }) {
  const right = Math.sin(place.angle) >= -0.001;
  if (slanted) {
    const degrees = (place.angle * 180) / Math.PI + (right ? -90 : 90);
    return (
      <text transform={`translate(${place.x} ${place.y}) rotate(${degrees})`} x={right ? 11 : -11} dy="0.35em" text-anchor={right ? "start" : "end"}>
        {short(name, 12)}
      </text>
    );
  }
  const side = Math.abs(Math.sin(place.angle)) < 0.3 ? "middle" : right ? "start" : "end";
  const below = Math.cos(place.angle) < 0;
  return (
    <text
      x={place.x + (side === "middle" ? 0 : right ? 16 : -16)}
      y={place.y + (side === "middle" ? (below ? 28 : -18) : 5)}
      text-anchor={side}
    >
      {short(name, 18)}
    </text>
  );
}

/** Leaves out the middle, as names of nodes differ at the end. */
function short(name: string, most: number): string {
  return name.length <= most ? name : `${name.slice(0, 3)}…${name.slice(4 - most)}`;
}

function halves(mesh: Mesh, places: Map<string, Place>, chosen: string, parts: string[][], crowd: boolean): { healthy: string; chosen: string; broken: string } {
  const pairs = new Pairs(mesh);
  const partOf = new Map(parts.flatMap((part, i) => part.map((id) => [id, i] as const)));
  const everyBroken = mesh.problems.length <= MOST_BROKEN_BETWEEN_PARTS;
  const lines = { healthy: "", chosen: "", broken: "" };
  for (const { id: from } of mesh.nodes) {
    for (const { id: to } of mesh.nodes) {
      if (from === to) {
        continue;
      }
      const { problem, view } = pairs.get(from, to);
      if (crowd && problem === undefined && from !== chosen) {
        continue;
      }
      const a = places.get(from)!;
      const b = places.get(to)!;
      // The lines of the chosen node are complete where both nodes have a link.
      const isMutual = from === chosen && problem === undefined && pairs.get(to, from).view?.linked === true;
      const end = isMutual ? b : { x: (a.x + b.x) / 2, y: (a.y + b.y) / 2 };
      const line = `M${a.x.toFixed(1)} ${a.y.toFixed(1)}L${end.x.toFixed(1)} ${end.y.toFixed(1)}`;
      if (problem !== undefined && problem.kind !== "no_response") {
        lines.broken += everyBroken || partOf.get(from) === partOf.get(to) ? line : "";
      } else if (view?.linked) {
        lines[from === chosen ? "chosen" : "healthy"] += line;
      }
    }
  }
  return lines;
}

function outlines(parts: string[][], places: Map<string, Place>): string {
  return parts.map((part) => `M${part.map((id) => `${places.get(id)!.x.toFixed(1)} ${places.get(id)!.y.toFixed(1)}`).join("L")}Z`).join("");
}
