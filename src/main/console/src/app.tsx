import { useComputed } from "@preact/signals";
import { useEffect, useRef, useState } from "preact/hooks";
import { token, useToken } from "./api/client";
import { duration, time } from "./format";
import { link, route } from "./route";
import { Clients } from "./screens/clients";
import { Config } from "./screens/config";
import { Durables } from "./screens/durables";
import { Explain } from "./screens/explain";
import { Groups } from "./screens/groups";
import { Ledger } from "./screens/ledger";
import { Mesh } from "./screens/mesh";
import { Messages } from "./screens/messages";
import { Mqtt } from "./screens/mqtt";
import { Nodes } from "./screens/nodes";
import { Overview } from "./screens/overview";
import { Rates } from "./screens/rates";
import { Send } from "./screens/send";
import { Topics } from "./screens/topics";
import { type Level, lossAnswer, meshAnswer, speedAnswer } from "./state/answers";
import { healthAnswer } from "./state/health";
import { connection, losses, node, pausedAtMs, sample, togglePause } from "./state/live";
import { config, deadServers, health, mesh } from "./state/resources";
import { Mark } from "./ui/mark";
import { DeadServers } from "./ui/missing";
import { Shortcuts, showShortcuts } from "./ui/shortcuts";
import { type Theme, theme } from "./ui/theme";

export const SCREENS = [
  { id: "", title: "Overview", key: "1", screen: Overview },
  { id: "nodes", title: "Nodes", key: "n", screen: Nodes },
  { id: "mesh", title: "Mesh", key: "2", screen: Mesh },
  { id: "rates", title: "Rates", key: "3", screen: Rates },
  { id: "messages", title: "Messages", key: "4", screen: Messages },
  { id: "topics", title: "Topics", key: "5", screen: Topics },
  { id: "clients", title: "Clients", key: "6", screen: Clients },
  { id: "groups", title: "Groups", key: "g", screen: Groups },
  { id: "durables", title: "Durables", key: "d", screen: Durables },
  { id: "mqtt", title: "MQTT", key: "m", screen: Mqtt },
  { id: "explain", title: "Explain", key: "7", screen: Explain },
  { id: "ledger", title: "Ledger", key: "8", screen: Ledger },
  { id: "config", title: "Configuration", key: "9", screen: Config },
  { id: "send", title: "Send", key: "0", screen: Send },
];

export function App() {
  const current = SCREENS.find(({ id }) => id === route.value.screen) ?? SCREENS[0]!;
  const main = useRef<HTMLElement>(null);
  const levels = useLevels();
  const worst = Object.values(levels).includes("bad") || connection.value.state === "lost";
  const title = `${worst ? "✕ " : ""}${current.title} · ${node.value?.name ?? "NexusD"}`;
  useEffect(() => {
    document.title = title;
  }, [title]);
  useEffect(() => scrollTo(0, 0), [current]);
  return (
    <>
      <a class="skip" href="#main" onClick={(event) => (event.preventDefault(), main.current?.focus())}>
        Skip to the content
      </a>
      <Navigation current={current.id} title={current.title} levels={levels} worst={worst} />
      <main id="main" ref={main} tabIndex={-1}>
        <Notice />
        {connection.value.state !== "refused" && <DeadServers />}
        {connection.value.state === "refused" ? <Refused /> : <current.screen />}
      </main>
      <Shortcuts screens={SCREENS} />
    </>
  );
}

/** States that the navigation marks, so that a problem is seen on every screen. */
function useLevels(): Record<string, Level> {
  return useComputed(() => ({
    nodes: healthAnswer(health.value).level,
    mesh: meshAnswer(mesh.value.data, deadServers.value).level,
    clients: speedAnswer(sample.value).level,
    ledger: lossAnswer(sample.value, losses.value).level,
    config: (config.value.data?.last_reload?.successful === false ? "bad" : (sample.value?.config_differs ?? 0) > 0 ? "watch" : "good") as Level,
  })).value;
}

function Navigation({ current, title, levels, worst }: { current: string; title: string; levels: Record<string, Level>; worst: boolean }) {
  const [open, setOpen] = useState(false);
  const own = node.value;
  return (
    <header class={open ? "open" : ""}>
      <div class="identity">
        <img src="icon.svg" alt="" width="28" height="28" />
        <p>
          <b>{own?.name ?? "NexusD"}</b>
          <span>{own === undefined ? "not connected" : `cluster ${own.cluster}`}</span>
        </p>
        <button type="button" class="menu" aria-expanded={open} aria-controls="screens" onClick={() => setOpen(!open)}>
          {worst && <Mark level="bad" />} {title}
        </button>
      </div>
      <nav id="screens" aria-label="Screens">
        {SCREENS.map(({ id, title: name }) => {
          const level = levels[id];
          return (
            <a key={id} href={link(id)} aria-current={id === current ? "page" : undefined} onClick={() => setOpen(false)}>
              {name}
              {(level === "bad" || level === "watch") && <Mark level={level} />}
            </a>
          );
        })}
      </nav>
      <div class="controls">
        <button type="button" aria-pressed={pausedAtMs.value !== undefined} onClick={togglePause}>
          {pausedAtMs.value === undefined ? "Pause updates" : "Continue"}
        </button>
        <label>
          <span class="for-readers">Colours</span>
          <select value={theme.value} onChange={(event) => (theme.value = event.currentTarget.value as Theme)}>
            <option value="system">System colours</option>
            <option value="light">Light</option>
            <option value="dark">Dark</option>
          </select>
        </label>
        <button type="button" class="plain" onClick={showShortcuts}>
          Keyboard
        </button>
        {own !== undefined && (
          <p class="hint">
            Version {own.version}
            <br />
            up {duration((sample.value?.at_ms ?? own.at_ms) - own.started_at_ms)}
          </p>
        )}
      </div>
    </header>
  );
}

/** Says when values are not live. */
function Notice() {
  const state = connection.value;
  if (state.state === "lost") {
    return (
      <p class="notice bad" role="alert">
        <Mark level="bad" />
        <span>
          No connection to the node since {time(state.sinceMs)}: {state.problem}. {sample.value !== undefined && "The values below are from before. "}
          Connecting again…
        </span>
      </p>
    );
  }
  if (pausedAtMs.value !== undefined) {
    return (
      <p class="notice" role="status">
        <span>Paused. The values are those of {time(pausedAtMs.value)}.</span>
        <button type="button" onClick={togglePause}>
          Continue
        </button>
      </p>
    );
  }
  return null;
}

function Refused() {
  const state = connection.value;
  if (state.state !== "refused") {
    return null;
  }
  return (
    <section class="refused">
      <h1>No access</h1>
      <p>
        <Mark level="bad" />
        {state.problem}
      </p>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          useToken(String(new FormData(event.currentTarget).get("token")).trim());
        }}
      >
        <label>
          Token
          <input type="password" name="token" required autocomplete="current-password" defaultValue={token.value} />
        </label>
        <button type="submit" class="main">
          Use this token
        </button>
        <p class="hint">It is kept until this tab is closed, and sent to this node alone.</p>
      </form>
    </section>
  );
}
