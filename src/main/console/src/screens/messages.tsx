import { useSignal } from "@preact/signals";
import { useEffect, useMemo, useState } from "preact/hooks";
import { ApiError, path, stream } from "../api/client";
import type { LiveMessage as OfThisNode } from "../api/types";
import { bytes, count, plural, time } from "../format";
import { decode, type PayloadFormat, preview, render } from "../payload";
import { link, route } from "../route";
import { filtersText, parseFilters } from "../state/filters";
import { caller, pausedAtMs, togglePause } from "../state/live";
import { MESH, otherNodes, place } from "../state/traffic";
import { TrafficHeading } from "../ui/node-choice";
import { Empty, Failure } from "../ui/notes";
import { useRowsInView } from "../ui/rows";

const MOST = 100;
/** A node without messages sends a comment every 15 seconds. */
const SILENT_MS = 45_000;
const FORMATS: PayloadFormat[] = ["text", "json", "hex"];

/** A message of another node has its name. */
type LiveMessage = OfThisNode & { node?: string };

interface Feed {
  /** The newest first. */
  messages: LiveMessage[];
  open: boolean;
  received: number;
  /** Left out by the node. */
  missed: number;
  /** Arrived during a pause. */
  skipped: number;
  silentNodes?: string[];
  problem?: string;
}

const NOTHING: Feed = { messages: [], open: false, received: 0, missed: 0, skipped: 0 };

/** Messages as they pass the chosen node, or as they are published at any node. */
export function Messages() {
  const watched = caller.value?.rights.watch ?? ["#"];
  if (watched.length === 0) {
    return (
      <>
        <h1>Messages</h1>
        <Failure>You may not watch messages on this node. Ask its administrator for the right, or use another token.</Failure>
      </>
    );
  }
  return <Watched initial={filtersText(watched)} />;
}

function Watched({ initial }: { initial: string }) {
  const filter = route.value.parameters.get("filter") ?? initial;
  const [text, setText] = useState(filter);
  useEffect(() => setText(filter), [filter]);
  const [format, setFormat] = useState<PayloadFormat>("text");
  const feed = useFeed(filter, otherNodes.value);
  const { messages, open, received, missed, skipped, silentNodes, problem } = feed.value;
  const { rows, end } = useRowsInView<HTMLParagraphElement>(messages.length);
  const paused = pausedAtMs.value !== undefined;
  return (
    <>
      <TrafficHeading title="Messages" silentNodes={silentNodes} />
      <form
        class="bar-of-tools"
        onSubmit={(event) => {
          event.preventDefault();
          location.hash = link("messages", { filter: text });
        }}
      >
        <label class="grow">
          Filters, separated by spaces; put one with a space in "quotes"
          <input type="text" class="code" value={text} onInput={(event) => setText(event.currentTarget.value)} />
        </label>
        <button type="submit" class="main">
          Apply
        </button>
        <button type="button" aria-pressed={paused} onClick={togglePause}>
          {paused ? "Continue" : "Pause"}
        </button>
        <fieldset class="choice">
          <legend class="for-readers">Format of payloads</legend>
          {FORMATS.map((each) => (
            <label key={each}>
              <input type="radio" name="format" checked={format === each} onChange={() => setFormat(each)} />
              {each === "json" ? "JSON" : each}
            </label>
          ))}
        </fieldset>
      </form>
      {problem !== undefined && <Failure>{problem}</Failure>}
      <p class="hint" aria-live="off">
        {plural(received, "message")} received.{" "}
        {missed > 0 && <b>{plural(missed, "more message was", "more messages were")} left out, because they were too many at once. </b>}
        {skipped > 0 && `${plural(skipped, "message")} came during a pause and ${skipped === 1 ? "is" : "are"} not listed.`}
      </p>
      {messages.length === 0 && problem === undefined && (
        <Empty>{open ? `No message matches yet. Messages appear here as they ${otherNodes.value === MESH ? "are published at" : "pass"} ${place.value}; earlier ones are not shown.` : "Connecting…"}</Empty>
      )}
      <ol class="feed">
        {messages.slice(0, rows).map((message) => (
          <Row key={message.message_id} message={message} format={format} />
        ))}
      </ol>
      <p ref={end} class="hint">
        {messages.length >= MOST && `Only the newest ${MOST} are listed.`}
      </p>
    </>
  );
}

/** Reads the messages that match while the screen is shown. */
function useFeed(filter: string, node: string | undefined) {
  const feed = useSignal<Feed>(NOTHING);
  useEffect(() => {
    const ended = new AbortController();
    feed.value = NOTHING;
    void (async () => {
      while (!ended.signal.aborted) {
        try {
          await stream(
            path("messages", { filter: parseFilters(filter), max_payload_bytes: 4096, node }),
            SILENT_MS,
            (event) => {
              if (event.name === "messages") {
                const data = JSON.parse(event.data) as { missed: number; messages: LiveMessage[]; silent_nodes?: string[] };
                feed.value = { ...add(feed.value, data.messages, data.missed, pausedAtMs.peek() !== undefined), silentNodes: data.silent_nodes };
              } else if (event.name === "open") {
                feed.value = { ...feed.value, open: true, problem: undefined };
              }
            },
            ended.signal,
          );
        } catch (e) {
          if (!ended.signal.aborted) {
            feed.value = { ...feed.value, open: false, problem: (e as Error).message };
          }
          if (e instanceof ApiError && e.status >= 400 && e.status < 500) {
            return;
          }
        }
        await new Promise((resolve) => setTimeout(resolve, 2000));
      }
    })();
    return () => ended.abort();
  }, [filter, node]);
  return feed;
}

function add(feed: Feed, messages: LiveMessage[], missed: number, paused: boolean): Feed {
  return {
    ...feed,
    received: feed.received + messages.length,
    missed: feed.missed + missed,
    skipped: feed.skipped + (paused ? messages.length : 0),
    messages: paused ? feed.messages : [...[...messages].reverse(), ...feed.messages].slice(0, MOST),
  };
}

function Row({ message, format }: { message: LiveMessage; format: PayloadFormat }) {
  const [open, setOpen] = useState(false);
  const payload = useMemo(() => decode(message.payload), [message]);
  return (
    <li>
      <details onToggle={(event) => setOpen(event.currentTarget.open)}>
        <summary>
          <time dateTime={new Date(message.timestamp_ms).toISOString()}>{time(message.timestamp_ms)}</time>
          <span class="code name">{message.topic}</span>
          <span class="code text">{payload.length === 0 ? <i>empty</i> : preview(payload, format)}</span>
          <span class="size">{bytes(message.payload_bytes)}</span>
        </summary>
        {open && <Details message={message} payload={payload} format={format} />}
      </details>
    </li>
  );
}

function Details({ message, payload, format }: { message: LiveMessage; payload: Uint8Array; format: PayloadFormat }) {
  const facts: [string, string | undefined][] = [
    ["Id", message.message_id],
    ["From", message.from_peer ? "another node" : `an application of ${message.node ?? "this node"}`],
    ["Receivers", `${count(message.subscriptions ?? 0)} ${message.node === undefined ? "here" : `on ${message.node}`}, ${plural(message.peers ?? 0, "other node")}`],
    ["Content type", message.content_type],
    ["Correlation id", message.correlation_id],
    ["Retained", message.retain ? "yes" : undefined],
    ["TTL", message.ttl_ms ? `${count(message.ttl_ms)} ms` : undefined],
    ...Object.entries(message.headers ?? {}).map(([name, value]): [string, string] => [`Header ${name}`, value]),
  ];
  return (
    <div class="details">
      <pre tabIndex={0}>{render(payload, format)}</pre>
      {payload.length < message.payload_bytes && (
        <p class="hint">
          The first {bytes(payload.length)} of {bytes(message.payload_bytes)}.
        </p>
      )}
      <dl>
        {facts
          .filter(([, value]) => value)
          .map(([name, value]) => (
            <div key={name}>
              <dt>{name}</dt>
              <dd>{value}</dd>
            </div>
          ))}
      </dl>
      <p class="links">
        <a href={link("explain", { topic: message.topic })}>Explain the topic</a>
      </p>
    </div>
  );
}
