import { useState } from "preact/hooks";
import { request } from "../api/client";
import type { MqttTotals } from "../api/types";
import { count } from "../format";
import { link } from "../route";
import { Mark } from "./mark";
import { Failure } from "./notes";

/** The pattern that matches exactly this client id or name. */
export function literal(id: string): string {
  return id.replace(/[\\*]/g, "\\$&");
}

/** The form that selects MQTT sessions or durable subscriptions. */
export function Selector({ screen, label, example, pattern, away }: { screen: string; label: string; example: string; pattern: string; away?: string }) {
  return (
    <form
      class="bar-of-tools"
      onSubmit={(event) => {
        event.preventDefault();
        const fields = new FormData(event.currentTarget);
        location.hash = link(screen, { pattern: String(fields.get("pattern")), away: String(fields.has("away")) });
      }}
    >
      <label class="grow">
        {label}
        <input type="text" class="code" name="pattern" defaultValue={pattern} placeholder={example} />
      </label>
      <label>
        <input type="checkbox" name="away" defaultChecked={away !== undefined} /> Only without a connection
      </label>
      <button type="submit" class="main">
        Select
      </button>
    </form>
  );
}

export function Verdict({ data }: { data: MqttTotals }) {
  return (
    <p class="verdict">
      <Mark level={data.silent_nodes.length === 0 ? "good" : "watch"} />
      {count(data.connected)} connected, {count(data.away)} away.{data.silent_nodes.length > 0 && ` No answer from ${data.silent_nodes.join(", ")}.`}
    </p>
  );
}

/** Ends the selected sessions or subscriptions, after a question. */
export function End({ target, total, noun }: { target: string; total: number; noun: string }) {
  const [isAsking, setAsking] = useState(false);
  const [ended, setEnded] = useState<MqttTotals>();
  const [problem, setProblem] = useState<string>();
  const end = async (): Promise<void> => {
    setAsking(false);
    setProblem(undefined);
    try {
      setEnded(await request<MqttTotals>(target, { method: "DELETE" }));
    } catch (e) {
      setProblem((e as Error).message);
    }
  };
  return (
    <div class="bar-of-tools">
      {isAsking ? (
        <span class="question-inline" role="group" aria-label={`End the ${noun}s`}>
          End {total === 1 ? `this ${noun}` : `these ${count(total)} ${noun}s`} and drop the queued messages?{" "}
          <button type="button" class="danger" onClick={() => void end()}>
            End
          </button>{" "}
          <button type="button" onClick={() => setAsking(false)}>
            Keep
          </button>
        </span>
      ) : (
        <button type="button" disabled={total === 0} onClick={() => setAsking(true)}>
          End…
        </button>
      )}
      {ended !== undefined && (
        <span role="status">
          Ended: {count(ended.connected + ended.away)}.{ended.silent_nodes.length > 0 && ` The ${noun}s on ${ended.silent_nodes.join(", ")} may remain.`}
        </span>
      )}
      {problem !== undefined && <Failure>{problem}</Failure>}
    </div>
  );
}
