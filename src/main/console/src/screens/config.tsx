import type { Config as Values, ConfigDifferences, GetRejectedConfigsResponse } from "../api/types";
import { moment, names } from "../format";
import { comparedText } from "../state/answers";
import { isChange } from "../state/changes";
import { node } from "../state/live";
import { config, useResource } from "../state/resources";
import { Mark } from "../ui/mark";
import { SilentNodes } from "../ui/missing";
import { Failure, Loaded, Problems } from "../ui/notes";
import { type Column, Table } from "../ui/table";

type Entry = Values["entries"][number];

const COLUMNS: Column<Entry>[] = [
  { id: "key", title: "Key", value: (entry) => entry.key, cell: (entry) => <KeyName of={entry.key} /> },
  { id: "value", title: "Value", value: (entry) => entry.value ?? "", cell: (entry) => <ValueOf entry={entry} /> },
  { id: "source", title: "Source", value: (entry) => entry.source, cell: (entry) => <span class="breakable">{isSet(entry) ? <b>{entry.source.replace(/^file .*\//, "file ")}</b> : entry.source}</span> },
];

/** The effective configuration, the last reload, and what differs between the nodes. */
export function Config() {
  const differences = useResource<ConfigDifferences>("config/differences", 10_000);
  const rejected = useResource<GetRejectedConfigsResponse>("config/rejected", 10_000);
  return (
    <>
      <h1>Configuration</h1>
      <Loaded resource={config.value}>
        {(data) => (
          <>
            <Reload config={data} />
            <Loaded resource={rejected.value}>{(found) => <Rejected found={found} />}</Loaded>
            <h2>Differences between nodes</h2>
            <Loaded resource={differences.value}>{(found) => <Differences found={found} />}</Loaded>
            <h2>Keys of this node</h2>
            <Table
              caption="Keys"
              columns={COLUMNS}
              rows={[...data.entries].sort((a, b) => Number(isSet(b)) - Number(isSet(a)))}
              keyOf={(entry) => entry.key}
              textOf={(entry) => `${entry.key} ${entry.value} ${entry.source}`}
              empty="This node reports no keys."
            />
          </>
        )}
      </Loaded>
    </>
  );
}

/** Where a key needs several lines, they end after a dot or a hyphen. */
function KeyName({ of }: { of: string }) {
  return <span class="code key">{of.split(/(?<=\.)/).flatMap((part, i) => (i === 0 ? part : [<wbr key={i} />, part]))}</span>;
}

function isSet(entry: Entry): boolean {
  return entry.source !== "default";
}

function ValueOf({ entry }: { entry: Entry }) {
  return entry.value === undefined || entry.value === "" ? <span class="hint">{entry.value === undefined ? "hidden" : "empty"}</span> : <span class="code">{entry.value}</span>;
}

function Reload({ config: { file, watching, last_reload: reload } }: { config: Values }) {
  return (
    <>
      <p class="verdict">
        <Mark level={reload?.successful === false ? "bad" : "good"} />
        {reload === undefined || !isChange(reload)
          ? "In effect since the start"
          : reload.successful
            ? `Reloaded at ${moment(reload.at_ms, Date.now())}: ${names(reload.changed, 5)} changed`
            : `The configuration of ${moment(reload.at_ms, Date.now())} is not fully applied`}
      </p>
      <Problems lines={reload?.problems ?? []} most={50} />
      <p class="hint">
        {file === undefined || file === "" ? "No configuration file is used." : `File: ${file}. ${watching ? "Changes are applied within seconds." : "Changes are not detected."}`}
      </p>
    </>
  );
}

function Rejected({ found }: { found: GetRejectedConfigsResponse }) {
  return (
    <>
      {found.nodes
        .filter(({ name }) => name !== node.value?.name)
        .map(({ name, at_ms: atMs, problems }) => (
          <div key={name}>
            <Failure>
              {name} has not applied all of its configuration of {moment(atMs, Date.now())}
            </Failure>
            <Problems lines={problems} most={5} />
          </div>
        ))}
      <SilentNodes of={found.silent_nodes} effect="a rejected file there is not shown" />
    </>
  );
}

function Differences({ found }: { found: ConfigDifferences }) {
  return (
    <>
      <p class="hint">{comparedText(found)} Names, zones, addresses and ports are not compared.</p>
      {found.differences.length === 0 ? (
        <p>
          <Mark level="good" />
          No difference within a role.
        </p>
      ) : (
        <div class="scroll">
          <table>
            <caption class="for-readers">Keys with different values</caption>
            <thead>
              <tr>
                <th scope="col">Key</th>
                <th scope="col">Value</th>
                <th scope="col">Nodes</th>
              </tr>
            </thead>
            <tbody>
              {found.differences.flatMap(({ key, variants }) =>
                variants.map((variant, i) => (
                  <tr key={`${key} ${i}`}>
                    <td>{i === 0 ? <KeyName of={key} /> : <span class="for-readers">{key}</span>}</td>
                    <td>{variant.hidden ? <span class="hint">hidden</span> : <span class="code">{variant.value === "" ? "empty" : variant.value}</span>}</td>
                    <td>{names(variant.nodes, 5)}</td>
                  </tr>
                )),
              )}
            </tbody>
          </table>
        </div>
      )}
      {found.uncompared.map(({ name, problem }) => (
        <p key={name}>
          <Mark level="watch" />
          {name} was not compared: {problem}
        </p>
      ))}
    </>
  );
}
