import { useMemo, useRef } from "preact/hooks";
import type { JobGroup, JobGroups, JobState } from "../api/types";
import { count, duration, names, plural } from "../format";
import { link, route } from "../route";
import { absence, forecast, type GroupSample, perSecond } from "../state/jobs";
import { Chart } from "../ui/chart";
import { Mark } from "../ui/mark";
import { Empty, Failure, Tabs } from "../ui/notes";
import { type Actions, useActions } from "./group-actions";
import { Errors } from "./group-errors";
import { JobDetails, JobList, type JobSearch, SearchForm } from "./group-jobs";

const TITLES: Record<JobState, string> = { waiting: "Waiting", delayed: "Delayed", running: "Running", failed: "Failed" };
const STATES = Object.keys(TITLES) as JobState[];

/** Half an hour. */
const MAX_SAMPLES = 360;

const keyOf = (group: JobGroup) => `${group.group}/${group.filter}`;

export function Warnings({ of }: { of: JobGroup[] }) {
  return (
    <>
      {[...new Set(of.flatMap((group) => group.warnings))].map((warning) => (
        <Failure key={warning}>{warning}</Failure>
      ))}
    </>
  );
}

/** One filter of a group: its trend, its jobs by state, and the actions on them. */
export function GroupPage({ group, all }: { group: string; all: JobGroups }) {
  const figures = all.groups.find((one) => keyOf(one) === group);
  return (
    <>
      <h1 class="breakable">Group {group}</h1>
      {all.silent_nodes.length > 0 && <Failure>No answer from {names(all.silent_nodes, 10)}: the jobs there are not counted.</Failure>}
      {figures === undefined ? <Empty>{absence(all)}</Empty> : <Group figures={figures} silentNodes={all.silent_nodes} others={all.groups.map(keyOf).filter((key) => key !== group)} />}
    </>
  );
}

function Group({ figures, silentNodes, others }: { figures: JobGroup; silentNodes: string[]; others: string[] }) {
  const group = keyOf(figures);
  const { actions, elements } = useActions(group);
  const history = useRef<GroupSample[]>([]);
  const samples = useMemo(() => (history.current = [...history.current.slice(1 - MAX_SAMPLES), { atMs: Date.now(), group: figures, silentNodes }]), [figures]);
  const firstState = useRef<JobState>(figures.failed > 0 ? "failed" : "waiting");
  const parameters = route.value.parameters;
  const state = [...STATES, "any" as const].find((one) => one === parameters.get("state")) ?? firstState.current;
  const job = parameters.get("job");
  const search: JobSearch = Object.fromEntries([...parameters].filter(([name, value]) => ["order_key", "dedup_id", "error"].includes(name) && value !== ""));
  const after = parameters.get("after") ?? undefined;
  const showsErrors = state === "failed" && job === null && after === undefined && Object.keys(search).length === 0;
  const isPaused = figures.paused_ms > 0;
  return (
    <>
      <p class="verdict">
        <Mark level={isPaused || figures.failed > 0 || (figures.waiting > 0 && figures.workers === 0) ? "watch" : "good"} />
        {isPaused ? `Paused for ${duration(figures.paused_ms)}` : forecast(samples)}; {plural(figures.failed, "failed job")}, {plural(figures.workers, "worker")}
      </p>
      <Warnings of={[figures]} />
      <Trend samples={samples} />
      <div class="job-buttons">
        <button type="button" onClick={() => actions.setPaused(!isPaused)}>
          {isPaused ? "Resume group" : "Pause group"}
        </button>
        {others.length > 0 && <Move targets={others} actions={actions} />}
      </div>
      <SearchForm key={JSON.stringify(search)} group={group} search={search} />
      <Tabs label="State" current={state} options={STATES.map((id) => ({ id, title: `${TITLES[id]} ${count(figures[id])}`, href: link("groups", { group, state: id }) }))} />
      {elements}
      {showsErrors && <Errors group={group} actions={actions} />}
      {job === null ? (
        <JobList group={group} state={state} search={search} after={after} actions={actions} />
      ) : (
        <JobDetails group={parameters.has("blocker") ? figures.group : group} id={job} actions={actions} />
      )}
    </>
  );
}

function Move({ targets, actions }: { targets: string[]; actions: Actions }) {
  return (
    <form
      class="job-buttons"
      onSubmit={(event) => {
        event.preventDefault();
        actions.change({ verb: "move", jobs: {}, to: String(new FormData(event.currentTarget).get("to")) });
      }}
    >
      <select name="to" aria-label="Target of a move" required>
        <option value="">Choose a group</option>
        {[...targets].sort().map((target) => (
          <option key={target} value={target}>
            {target}
          </option>
        ))}
      </select>
      <button type="submit">Move all jobs there</button>
    </form>
  );
}

function Trend({ samples }: { samples: GroupSample[] }) {
  const times = samples.map((sample) => sample.atMs / 1000);
  const levels = (state: JobState) => samples.map((sample) => sample.group[state]);
  return (
    <div class="pair-of-charts">
      <Chart
        title="Backlog"
        unit="jobs"
        format={count}
        height={140}
        times={times}
        lines={[
          { title: "waiting", values: levels("waiting"), series: 1 },
          { title: "delayed", values: levels("delayed"), series: 2 },
          { title: "failed", values: levels("failed"), series: 3 },
        ]}
      />
      <Chart
        title="Rates"
        unit="jobs/s"
        height={140}
        times={times}
        lines={[
          { title: "added", values: perSecond(samples, (one) => one.backlog + one.running + one.done + one.dead_letters), series: 1 },
          { title: "done", values: perSecond(samples, (one) => one.done), series: 2 },
          { title: "given up", values: perSecond(samples, (one) => one.dead_letters), series: 3 },
        ]}
      />
    </div>
  );
}
