import { useState } from "preact/hooks";
import { request } from "../api/client";
import type { MqttTotals } from "../api/types";
import { count, names } from "../format";
import { link } from "../route";
import { deadServers, refresh } from "../state/resources";
import { Mark } from "./mark";
import { Failure } from "./notes";
import { Question } from "./question";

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
  const missing = [...new Set([...data.silent_nodes, ...deadServers.value])];
  return (
    <p class="verdict">
      <Mark level={missing.length === 0 ? "good" : "watch"} />
      {count(data.connected)} connected, {count(data.away)} away.{missing.length > 0 && ` No answer from ${names(missing, 10)}.`}
    </p>
  );
}

/** Ends the selected sessions or subscriptions, after a question. It asks again if more have come to match meanwhile. */
export function End({ target, total, noun }: { target: string; total: number; noun: string }) {
  const [asked, setAsked] = useState<{ total: number; hasGrown?: boolean }>();
  const [ended, setEnded] = useState<MqttTotals>();
  const [problem, setProblem] = useState<string>();
  const end = async (announced: number): Promise<void> => {
    setAsked(undefined);
    setProblem(undefined);
    try {
      const now = await request<MqttTotals>(target);
      if (now.connected + now.away > announced) {
        setAsked({ total: now.connected + now.away, hasGrown: true });
      } else {
        setEnded(await request<MqttTotals>(target, { method: "DELETE" }));
        refresh();
      }
    } catch (e) {
      setProblem((e as Error).message);
    }
  };
  const stated = new URLSearchParams(target.slice(target.indexOf("?")));
  const selection = [stated.get("pattern"), stated.has("principal") && `of ${stated.get("principal")}`, stated.has("away") && "without a connection"].filter(Boolean).join(", ");
  return (
    <div class="bar-of-tools">
      <button type="button" disabled={total === 0} onClick={() => setAsked({ total })}>
        End…
      </button>
      {asked !== undefined && (
        <Question
          title={`End ${noun}s and drop their messages?`}
          facts={[
            ["Selection", selection],
            ["Matches", count(asked.total)],
          ]}
          action="End"
          onConfirm={() => void end(asked.total)}
          onClose={() => setAsked((open) => (open === asked ? undefined : open))}
        >
          {asked.hasGrown && <Failure>Nothing was ended, because more {noun}s match now.</Failure>}
        </Question>
      )}
      {ended !== undefined && (
        <span role="status">
          Ended: {count(ended.connected + ended.away)}.{ended.silent_nodes.length > 0 && ` The ${noun}s on ${names(ended.silent_nodes, 10)} may remain.`}
        </span>
      )}
      {problem !== undefined && <Failure>{problem}</Failure>}
    </div>
  );
}
