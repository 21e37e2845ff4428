import { node, sample } from "../state/live";
import { mesh } from "../state/resources";
import { chosenNode, MESH, surveyProblem } from "../state/traffic";
import { SilentNodes } from "./missing";
import { Failure } from "./notes";

/** The heading of a screen with traffic, and the choice of the nodes whose traffic it shows. */
export function TrafficHeading({ title, silentNodes = [] }: { title: string; silentNodes?: string[] }) {
  const own = node.value?.name;
  const chosen = chosenNode.value;
  const roles = new Map(mesh.value.data?.nodes.map(({ name, role }) => [name, role]));
  // A chosen node that has left stays in the list, so that the list shows what the screen waits for.
  const all = [...new Set([own, ...(sample.value?.peers.map(({ name }) => name) ?? []).sort(), chosen])].filter((name): name is string => name !== undefined && name !== MESH);
  return (
    <>
      <div class="heading">
        <h1>{title}</h1>
        {all.length > 1 && (
          <label>
            Node{" "}
            <select value={chosen} onChange={(event) => (chosenNode.value = event.currentTarget.value)}>
              <option value={MESH}>All nodes</option>
              {all.map((name) => (
                <option key={name} value={name}>
                  {name === own ? `${name} (this node)` : roles.get(name) === "sidecar" ? `${name} (sidecar)` : name}
                </option>
              ))}
            </select>
          </label>
        )}
      </div>
      {surveyProblem.value !== undefined && <Failure>{surveyProblem.value}</Failure>}
      <SilentNodes of={silentNodes} effect="the traffic there is not shown" />
    </>
  );
}
