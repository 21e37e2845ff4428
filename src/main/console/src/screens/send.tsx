import { useState } from "preact/hooks";
import { ApiError, request } from "../api/client";
import type { PublishResult } from "../api/types";
import { names, plural } from "../format";
import { link, route } from "../route";
import { caller } from "../state/live";
import { useDecision } from "../state/rights";
import { failureText, receiptAnswer, sentAnswer } from "../state/send";
import { Mark } from "../ui/mark";
import { Failure } from "../ui/notes";

const WAIT_MS = 5000;

interface Sent {
  topic: string;
  result: PublishResult;
}

/** Publishes a message on this node. */
export function Send() {
  const [sent, setSent] = useState<Sent>();
  const [problem, setProblem] = useState<string>();
  const [busy, setBusy] = useState(false);
  const [topic, setTopic] = useState(route.value.parameters.get("topic") ?? "");
  const allowed = caller.value?.rights.publish ?? [];
  const { may, problem: refusal = may?.publish === false ? "You may not publish on this topic." : undefined } = useDecision(topic);
  const mayRetain = may?.retain ?? (caller.value?.rights.retain ?? []).length > 0;

  const send = async (form: FormData) => {
    setBusy(true);
    setSent(undefined);
    setProblem(undefined);
    const text = (name: string) => String(form.get(name) ?? "");
    try {
      const options = {
        "nexusd-delay-ms": text("delay") && String(Math.round(Number(text("delay")) * 1000)),
        "nexusd-dedup-id": text("dedup-id"),
        "nexusd-order-key": text("order-key"),
      };
      const headers = { ...headersOf(text("headers")), ...Object.fromEntries(Object.entries(options).filter(([, value]) => value !== "")) };
      const result = await request<PublishResult>("messages", {
        method: "POST",
        body: {
          topic,
          text: text("payload"),
          content_type: text("content-type") || undefined,
          ttl_ms: text("ttl") === "" ? undefined : Math.round(Number(text("ttl")) * 1000),
          retain: form.has("retain"),
          wait_ms: form.has("wait") && text("delay") === "" ? WAIT_MS : undefined,
          headers,
        },
      });
      setSent({ topic, result });
    } catch (e) {
      setProblem(failureText(e as Error));
    } finally {
      setBusy(false);
    }
  };

  return (
    <>
      <h1>Send</h1>
      {allowed.length === 0 ? (
        <Failure>You have no right to publish on this node. Ask its administrator for the right, or use another token.</Failure>
      ) : (
        <form
          class="send"
          onSubmit={(event) => {
            event.preventDefault();
            void send(new FormData(event.currentTarget));
          }}
        >
          <label>
            Topic
            <input type="text" name="topic" class="code" required value={topic} onInput={(event) => setTopic(event.currentTarget.value)} aria-invalid={refusal !== undefined} aria-describedby="topic-hint" />
          </label>
          <p class="hint" id="topic-hint">
            {refusal !== undefined && <b class="refusal">{refusal} </b>}
            {allowed.includes("#") ? "You may publish on every topic." : `You may publish on ${names(allowed, 5)}.`}
          </p>
          <label>
            Payload
            <textarea name="payload" class="code" rows={6} />
          </label>
          <div class="fields">
            <label>
              Content type
              <input type="text" name="content-type" placeholder="text/plain" />
            </label>
            <label>
              Expires after, seconds
              <input type="number" name="ttl" min="0.001" step="any" placeholder="never" />
            </label>
          </div>
          <div class="fields">
            <label>
              Delay of a job, seconds
              <input type="number" name="delay" min="0" step="any" placeholder="none" />
            </label>
            <label>
              Deduplication id
              <input type="text" name="dedup-id" class="code" />
            </label>
            <label>
              Order key
              <input type="text" name="order-key" class="code" />
            </label>
          </div>
          <label>
            Headers, one a line as name: value
            <textarea name="headers" class="code" rows={2} />
          </label>
          <label class="check">
            <input type="checkbox" name="retain" disabled={!mayRetain} />
            Retain: new subscriptions get it too{mayRetain ? "" : " (you may not retain messages on this topic)"}
          </label>
          <label class="check">
            <input type="checkbox" name="wait" defaultChecked />
            Wait until the receivers have it, up to {WAIT_MS / 1000} s
          </label>
          <button type="submit" class="main" disabled={busy || refusal !== undefined}>
            {busy ? "Sending…" : "Send"}
          </button>
        </form>
      )}
      {problem !== undefined && <Failure>{problem}</Failure>}
      {sent !== undefined && <Result sent={sent} />}
    </>
  );
}

function headersOf(text: string): Record<string, string> {
  return Object.fromEntries(
    text
      .split("\n")
      .filter((line) => line.trim() !== "")
      .map((line) => {
        const colon = line.indexOf(":");
        if (colon < 1) {
          throw new ApiError(0, `the header "${line}" has no colon; write name: value`, true);
        }
        return [line.slice(0, colon).trim(), line.slice(colon + 1).trim()];
      }),
  );
}

function Result({ sent: { topic, result } }: { sent: Sent }) {
  const answer = sentAnswer(result);
  return (
    <section class="card" role="status">
      <p class="verdict">
        <Mark level={answer.level} />
        {answer.text}
      </p>
      <p>
        {result.waiting > 0 && `${plural(result.waiting, "subscription")} without a stream will get it later. `}
        {result.dropped > 0 && `Dropped for ${plural(result.dropped, "receiver")} with a full queue. `}
        Message <span class="code">{result.message_id}</span>
      </p>
      {result.receipts !== undefined && !result.duplicate && (
        <ul class="receivers">
          {result.receipts.map((receipt) => {
            const { level, text } = receiptAnswer(receipt, result.job === true);
            return (
              <li key={receipt.id}>
                <Mark level={level} />
                <b>{receipt.name}</b>: {text}
              </li>
            );
          })}
        </ul>
      )}
      <p class="links">
        <a href={link("explain", { topic })}>Explain who gets it</a>
      </p>
    </section>
  );
}
