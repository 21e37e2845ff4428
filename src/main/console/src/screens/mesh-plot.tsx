import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import type { Mesh, NodeInfo } from "../api/types";
import { plural } from "../format";
import { groups, type PairProblem, Pairs } from "../state/mesh";

const LABELS = 78;
const CELL = { least: 3, most: 16 };
/** Nodes are labelled at this distance or more. */
const LINE = 11;

/** Marks as paths in a cell of the size 1. */
const MARKS: Record<PairProblem["kind"], { text: string; path: (x: number, y: number, size: number) => string }> = {
  no_link: { text: "no link", path: (x, y, s) => `M${x + s * 0.25} ${y + s * 0.25}l${s / 2} ${s / 2}m0 ${-s / 2}l${-s / 2} ${s / 2}` },
  suspected: { text: "silent", path: (x, y, s) => `M${x + s / 2} ${y + s * 0.2}v${s * 0.6}` },
  unknown: { text: "not known", path: (x, y, s) => `M${x + s * 0.25} ${y + s * 0.25}h${s / 2}v${s / 2}h${-s / 2}z` },
  no_response: { text: "no answer from this node", path: (x, y, s) => `M${x + s * 0.25} ${y + s * 0.75}l${s / 2} ${-s / 2}` },
};
const KINDS = Object.keys(MARKS) as PairProblem["kind"][];

/** The matrix of many nodes as a drawing, as a table would have thousands of cells. Marks the pairs with a problem. */
export function Plot({ mesh, from }: { mesh: Mesh; from: string }) {
  const frame = useRef<HTMLDivElement>(null);
  const [width, setWidth] = useState(0);
  const [pointed, setPointed] = useState<string>();
  useEffect(() => {
    const observer = new ResizeObserver(([entry]) => setWidth(entry!.contentRect.width));
    observer.observe(frame.current!);
    return () => observer.disconnect();
  }, []);
  const { nodes, pairs } = useMemo(() => {
    const byId = new Map(mesh.nodes.map((node) => [node.id, node]));
    return { nodes: groups(mesh).flatMap((group) => group.map((id) => byId.get(id)!)), pairs: new Pairs(mesh) };
  }, [mesh]);
  const cell = Math.min(Math.max(Math.floor((width - LABELS) / nodes.length), CELL.least), CELL.most);
  const paths = useMemo(() => draw(nodes, pairs, cell), [nodes, pairs, cell]);
  const side = LABELS + nodes.length * cell;
  const step = Math.ceil(LINE / cell);
  const chosen = nodes.findIndex(({ id }) => id === from);

  const point = (event: PointerEvent) => {
    const { left, top } = (event.currentTarget as Element).getBoundingClientRect();
    const row = nodes[Math.floor((event.clientY - top - LABELS) / cell)];
    const column = nodes[Math.floor((event.clientX - left - LABELS) / cell)];
    setPointed(row === undefined || column === undefined || row === column ? undefined : describe(row, column, pairs));
  };
  return (
    <div class="matrix">
      <p class="hint">
        {KINDS.map((kind) => (
          <span class="sign" key={kind}>
            <svg width="14" height="14" aria-hidden="true">
              <path class="mark" d={MARKS[kind].path(0, 0, 14)} />
            </svg>{" "}
            {MARKS[kind].text}
          </span>
        ))}
      </p>
      <p class="hint pointed">{pointed ?? "Rows report about columns. Point at a cell to see its nodes."}</p>
      <div ref={frame} class="scroll drawn" tabIndex={0} role="region" aria-label="Matrix of the mesh">
        {width > 0 && (
          <svg
            width={side}
            height={side}
            role="img"
            aria-label={`${plural(nodes.length, "node")}, ${plural(mesh.problems.length, "problem")}; the table below has the values of one node`}
            onPointerMove={point}
            onPointerLeave={() => setPointed(undefined)}
          >
            <path class="self" d={paths.self} />
            <path class="tint" d={paths.tint} />
            <path class="mark" d={paths.marks} />
            {nodes.map((node, i) =>
              i === chosen || (i % step === 0 && Math.abs(i - chosen) >= step) ? (
                <g key={node.id} class={i === chosen ? "chosen" : undefined}>
                  <text x={LABELS - 6} y={LABELS + (i + 0.5) * cell} text-anchor="end" dominant-baseline="central">
                    {short(node.name)}
                  </text>
                  <text transform={`translate(${LABELS + (i + 0.5) * cell} ${LABELS - 6}) rotate(-90)`} dominant-baseline="central">
                    {short(node.name)}
                  </text>
                </g>
              ) : null,
            )}
          </svg>
        )}
      </div>
    </div>
  );
}

function draw(nodes: NodeInfo[], pairs: Pairs, cell: number): { self: string; tint: string; marks: string } {
  const paths = { self: "", tint: "", marks: "" };
  nodes.forEach((row, i) => {
    const y = LABELS + i * cell;
    paths.self += `M${y} ${y}h${cell}v${cell}h${-cell}z`;
    let begin = 0;
    for (let j = 0; j <= nodes.length; j++) {
      const kind = j === i || j === nodes.length ? undefined : pairs.get(row.id, nodes[j]!.id).problem?.kind;
      if (kind !== undefined) {
        paths.marks += MARKS[kind].path(LABELS + j * cell, y, cell);
        continue;
      }
      // One area for cells side by side.
      if (j > begin) {
        paths.tint += `M${LABELS + begin * cell} ${y}h${(j - begin) * cell}v${cell}h${(begin - j) * cell}z`;
      }
      begin = j + 1;
    }
  });
  return paths;
}

function describe(row: NodeInfo, column: NodeInfo, pairs: Pairs): string {
  return pairs.get(row.id, column.id).problem?.text ?? `${row.name} has a link to ${column.name}`;
}

/** Leaves out the beginning, as names of nodes differ at the end. */
function short(name: string): string {
  return name.length <= 10 ? name : `…${name.slice(-9)}`;
}
