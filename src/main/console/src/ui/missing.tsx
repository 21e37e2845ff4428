import { useState } from "preact/hooks";
import { request } from "../api/client";
import { names } from "../format";
import { deadServers, refresh } from "../state/resources";
import { Mark } from "./mark";
import { Failure } from "./notes";
import { Question } from "./question";

/** Stands above every screen, because no answer has the part of a dead server. */
export function DeadServers() {
  const [asked, setAsked] = useState<string[]>();
  const [problem, setProblem] = useState<string>();
  const dead = deadServers.value;
  if (dead.length === 0) {
    return null;
  }
  const dismiss = (all: string[]) => {
    setAsked(undefined);
    Promise.all(all.map((name) => request("nodes/dismiss", { method: "POST", body: { name } })))
      .then(
        () => setProblem(undefined),
        (error: Error) => setProblem(error.message),
      )
      .finally(refresh);
  };
  return (
    <>
      <p class="notice bad" role="alert">
        <Mark level="bad" />
        <span>
          {names(dead, 10)} {dead.length === 1 ? "is" : "are"} dead. The sessions, jobs and counts that exist only there are missing from every screen.
        </span>
        <button type="button" onClick={() => setAsked(dead)}>
          Dismiss…
        </button>
      </p>
      {problem !== undefined && <Failure>{problem}</Failure>}
      {asked !== undefined && (
        <Question title="Dismiss for good?" facts={[["Servers", asked.join(", ")]]} action="Dismiss" onConfirm={() => dismiss(asked)} onClose={() => setAsked(undefined)}>
          All nodes stop reporting them as missing. No data is deleted, and they may join again.
        </Question>
      )}
    </>
  );
}

/** Names the nodes whose part an answer lacks. */
export function SilentNodes({ of, effect }: { of: string[]; effect: string }) {
  return of.length === 0 ? null : (
    <p>
      <Mark level="watch" />
      No answer from {names(of, 10)}: {effect}. A node of an earlier version may not know the question.
    </p>
  );
}
