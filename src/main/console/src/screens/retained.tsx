import { useEffect, useRef, useState } from "preact/hooks";
import { path, request } from "../api/client";
import type { PublishResult, RetainedMessage } from "../api/types";
import { bytes, duration, moment } from "../format";
import { decode, type PayloadFormat, render } from "../payload";
import { link } from "../route";
import { filtersText } from "../state/filters";
import { refresh, useResource } from "../state/resources";
import { useDecision } from "../state/rights";
import { Failure, Loaded } from "../ui/notes";
import { Question } from "../ui/question";

const MOST_BYTES = 65_536;

/** A topic with its retained message, which can be cleared. */
export function Retained({ topic }: { topic: string }) {
  const { may } = useDecision(topic);
  const card = useRef<HTMLElement>(null);
  useEffect(() => card.current?.focus(), []);
  const answer = useResource<{ messages: RetainedMessage[] }>(path("retained", { filter: topic, max_payload_bytes: MOST_BYTES }), 5000);
  return (
    <section ref={card} tabIndex={-1} class="card" aria-labelledby="topic-title">
      <h2 id="topic-title" class="code">
        {topic}
      </h2>
      <p class="links">
        <a href={link("rates", { by: "topics", key: topic })}>Rates</a>
        {may?.watch !== false && <a href={link("messages", { filter: filtersText([topic]) })}>Messages</a>}
        <a href={link("explain", { topic })}>Explain</a>
        {may?.publish !== false && <a href={link("send", { topic })}>Send</a>}
        <a href={link("topics")}>Close</a>
      </p>
      <Loaded resource={answer.value}>
        {({ messages }) => (messages[0] === undefined ? <p class="hint">This topic has no retained message.</p> : <Content message={messages[0]} mayClear={may === undefined || (may.publish && may.retain)} />)}
      </Loaded>
    </section>
  );
}

function Content({ message, mayClear }: { message: RetainedMessage; mayClear: boolean }) {
  const [format, setFormat] = useState<PayloadFormat>(message.content_type?.includes("json") ? "json" : "text");
  const payload = decode(message.payload);
  return (
    <>
      <div class="bar-of-tools">
        <span>
          Retained message of {moment(message.timestamp_ms, Date.now())}, {bytes(message.payload_bytes)}
          {message.content_type && `, ${message.content_type}`}
          {message.holder !== undefined && `, held by the client ${message.holder}`}
          {message.remaining_ms !== undefined && `, expires in ${duration(message.remaining_ms)}`}
        </span>
        <label>
          Show as{" "}
          <select value={format} onChange={(event) => setFormat(event.currentTarget.value as PayloadFormat)}>
            <option value="text">text</option>
            <option value="json">JSON</option>
            <option value="hex">hex</option>
          </select>
        </label>
        {message.holder !== undefined && <span class="hint">It ends when that client disconnects.</span>}
        {message.holder === undefined && (mayClear ? <Clear key={message.message_id} message={message} /> : <span class="hint">You may not clear it, as that needs the rights to publish and to retain on this topic.</span>)}
      </div>
      <pre tabIndex={0}>{render(payload, format)}</pre>
      {payload.length < message.payload_bytes && <p class="hint">The first {bytes(payload.length)} are shown.</p>}
    </>
  );
}

/** The question ends when another value replaces the message. */
function Clear({ message }: { message: RetainedMessage }) {
  const [isAsking, setAsking] = useState(false);
  const [problem, setProblem] = useState<string>();
  const clear = () => {
    setAsking(false);
    request<PublishResult>(path("retained", { topic: message.topic }), { method: "DELETE" }).then(refresh, (e: Error) => setProblem(e.message));
  };
  const facts: [string, string][] = [
    ["Topic", message.topic],
    ["Message", `${bytes(message.payload_bytes)} of ${moment(message.timestamp_ms, Date.now())}`],
  ];
  return (
    <>
      <button type="button" onClick={() => setAsking(true)}>
        Clear…
      </button>
      {isAsking && <Question title="Clear the retained message on all nodes?" facts={facts} action="Clear" onConfirm={clear} onClose={() => setAsking(false)} />}
      {problem !== undefined && <Failure>{problem}</Failure>}
    </>
  );
}
