// A node in memory, for states that a real mesh has rarely or only at a size that no test machine carries.
import { createReadStream, existsSync } from "node:fs";
import { createServer } from "node:http";
import { extname, join, normalize } from "node:path";

const TYPES = { ".html": "text/html", ".js": "text/javascript", ".css": "text/css", ".svg": "image/svg+xml", ".woff2": "font/woff2" };
const POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; font-src 'self'; img-src 'self'; connect-src 'self'";

/** The messages that a node sends at once, four times a second. */
const MOST_MESSAGES = 125;

/**
 * Serves the console in `files` with invented values. Options: nodes, topics, clients, broken (the mesh is split and messages are dropped),
 * sparse (a node has eight neighbours; if broken, the last two do not answer), neighbourLoses (only the second node drops messages), refused (callers need a token). Resolves to { url, sent, silence, close }.
 */
export function startFakeNode(files, { nodes = 3, topics = 12, clients = 5, broken = false, sparse = false, neighbourLoses = false, refused = false } = {}, port = 0) {
  const startedAtMs = Date.now();
  const seconds = () => (Date.now() - startedAtMs) / 1000 + 300;
  const names = Array.from({ length: nodes }, (_, i) => `node${String(i + 1).padStart(nodes > 9 ? String(nodes).length : 1, "0")}`);
  // A node has another id after each start.
  const ids = names.map((name) => `${name}-${startedAtMs}`);
  const isCut = (a, b) => broken && !sparse && a % 3 === 0 !== (b % 3 === 0);
  const isMute = (i) => broken && sparse && i >= nodes - 2;
  const neighbours = (i) => [1, 37, 201, 413].flatMap((step) => [(i + step) % nodes, (i + nodes - (step % nodes)) % nodes]);
  const topicNames = Array.from({ length: topics }, (_, i) => `plant/line${i % 10}/sensor${Math.floor(i / 10)}/temperature`);

  const ledger = () => {
    const passed = Math.floor(seconds() * 1000);
    const dropped = broken ? Math.floor(seconds() * 7) : 0;
    return {
      published: passed,
      targets: passed * 3,
      delivered: { local: passed, remote: 0, replay: 0, retained: 0 },
      forwarded: Object.fromEntries(names.slice(1, 3).map((name, i) => [name, i === 0 ? passed - dropped : 0])),
      dropped: { queue_full: dropped, expired: 0, superseded: passed },
      queued: { subscribers: 0, links: 0, unacknowledged: 0, groups: 0 },
      unaccounted: 0,
      state: "balanced",
    };
  };
  const droppedTopics = () => (broken ? [{ topic: topicNames[0], last_at_ms: Date.now() - 500, dropped: { queue_full: Math.floor(seconds() * 7) } }] : []);
  const peer = (from, to) => ({
    id: ids[to],
    state: "alive",
    linked: sparse ? neighbours(from).includes(to) && !isMute(to) : !isCut(from, to),
    on_demand: sparse && !neighbours(from).includes(to) ? true : undefined,
    tls: true,
    round_trip_us: 200 + ((from * 31 + to * 17) % 900),
    clock_ahead_ms: (from - to) % 5,
    silent_ms: 200,
  });
  const others = (i) => ids.map((_, to) => to).filter((to) => to !== i);
  const totals = () => topicNames.map((topic, i) => ({ topic, published: Math.floor((seconds() * 10_000) / (i + 1)), from_peers: 0, bytes: Math.floor((seconds() * 640_000) / (i + 1)) }));

  const answers = {
    caller: (isKnown) => ({ proof: "none", inspect: isKnown, inspect_problem: isKnown ? undefined : "a token is required", credential_required: refused, rights: { publish: ["#"], retain: ["#"], subscribe: ["#"], watch: ["#"] } }),
    node: () => ({ ...node(0), at_ms: Date.now(), uptime_ms: seconds() * 1000, ready: true, reasons: [], pid: 1, java: "17", os: "Linux", members: nodes - 1, subscriptions: clients, filters: 1, memory: {} }),
    health: (_, parameters) => {
      const all = ids.map((_, i) => health(i)).sort((a, b) => a.level.localeCompare(b.level) || (b.figures?.dropped ?? 0) - (a.figures?.dropped ?? 0));
      const sum = (name) => all.reduce((total, one) => total + (one.figures?.[name] ?? 0), 0);
      const bad = all.filter(({ level }) => level === "bad").length;
      return {
        at_ms: Date.now(), self: ids[0], total_nodes: nodes, levels: { bad, watch: 0, unknown: 0, good: nodes - bad }, versions: { "0.1.0": nodes },
        totals: Object.fromEntries(Object.keys(health(0).figures).map((name) => [name, sum(name)])),
        silent_nodes: names.filter((_, i) => isMute(i)), nodes: all.slice(0, Number(parameters.get("limit") ?? nodes)),
      };
    },
    mesh: (_, parameters) => {
      if (sparse) {
        return sparseMesh(parameters.get("views") !== "false");
      }
      const problems = ids.flatMap((from, i) => others(i).filter((j) => isCut(i, j)).map((j) => ({ kind: "no_link", from, to: ids[j], text: `${names[i]} has no link to ${names[j]}` })));
      return { at_ms: Date.now(), self: ids[0], whole: problems.length === 0, nodes: ids.map((_, i) => node(i)), views: parameters.get("views") === "false" ? undefined : ids.map((id, i) => ({ id, peers: others(i).map((j) => peer(i, j)) })), problems };
    },
    topics: () => ({ mono_ms: seconds() * 1000, topics: totals(), others: { published: 0, from_peers: 0, bytes: 0 }, filters: [{ filter: "plant/#", subscriptions: clients, waiting: 0, peers: nodes - 1 }] }),
    config: () => ({ file: "", watching: false, digest: "00", entries: [{ key: "node.name", value: names[0], source: "flag --name" }] }),
    groups: () => ({
      groups: [{ group: "resize", filter: "plant/images/#", backlog: 1200, oldest_age_ms: 95_000, running: 8, redelivered: 3, dead_letters: 1, workers: 4, bytes: 610_000, single_copy: broken ? 400 : 0, on_no_disk: 0, declared: true, waiting: 1200, delayed: 0, failed: 0, done: 0, paused_ms: 0, overdue_handlers: 0, warnings: [] }],
      silent_nodes: broken ? names.slice(1, 3) : [],
    }),
    durables: () => ({
      connected: 0, away: 1, silent_nodes: [],
      durables: [{ name: "billing", node: names[1], principal: "shop", address: "10.0.1.8:40112", connected: false, filters: 1, queued: 12, since_ms: 60_000, expires_in_ms: 86_340_000 }],
    }),
    mqtt: () => ({
      connected: 1, away: 0, silent_nodes: [],
      clients: [{ client_id: "valve*7", node: names[1], principal: "plant", address: "10.0.1.7:40112", connected: true, version: "3.1.1", filters: 1, queued: 12, published: 340, since_ms: 60_000, expires_in_ms: 0 }],
    }),
    "config/differences": () => ({ nodes: names, uncompared: [], differences: [] }),
  };
  const node = (i) => ({ id: ids[i], name: names[i], cluster: "plant", version: "0.1.0", started_at_ms: startedAtMs - 300_000, endpoint: `10.0.0.${i + 1}:5671`, app_port: 5672, protocol: 2 });
  const health = (i) => {
    if (isMute(i)) {
      return { ...node(i), state: "silent", level: "bad", findings: ["did not answer: it is suspected to have failed"], inbound: 0 };
    }
    const dropped = (neighbourLoses ? i === 1 : broken && i === 0) ? Math.floor(seconds() * 7) : 0;
    return {
      ...node(i), state: "answered", level: dropped > 0 ? "bad" : "good", inbound: 0,
      findings: dropped > 0 ? [`${dropped} messages dropped, lately on ${topicNames[0]} (queue_full)`, "1 slow subscriber: app0 on plant/#, queue 100% full"] : [],
      figures: {
        dropped, gaps: 0, dropped_since_start: dropped, backlog: dropped > 0 ? 1000 : i % 7, subscriptions: 5, slow_subscriptions: Math.sign(dropped), cpu_percent: 1 + ((i * 7) % 23),
        heap_used_bytes: 40e6, heap_max_bytes: 256e6, resident_bytes: 120e6 + i * 1e5, app_connections: 2, mesh_connections: 16,
      },
    };
  };
  const sparseMesh = (withViews) => {
    const all = ids.map((_, i) => i);
    const problems = all.flatMap((i) =>
      isMute(i)
        ? [{ kind: "no_response", from: ids[i], text: `${names[i]} did not respond: it is suspected to have failed` }]
        : neighbours(i).filter(isMute).map((j) => ({ kind: "no_link", from: ids[i], to: ids[j], text: `${names[i]} has no link to ${names[j]}` })),
    );
    const view = (i) => (i === 0 ? { id: ids[0], peers: others(0).map((j) => peer(0, j)) } : { id: ids[i], partial: true, members: nodes - 1, peers: neighbours(i).map((j) => peer(i, j)) });
    return {
      at_ms: Date.now(), self: ids[0], whole: problems.length === 0, sparse, problems,
      nodes: all.map((i) => ({ ...node(i), problem: isMute(i) ? "it is suspected to have failed" : undefined })),
      views: withViews ? all.filter((i) => !isMute(i)).map(view) : undefined,
    };
  };
  const sample = () => ({
    at_ms: Date.now(), mono_ms: seconds() * 1000, missed: 0, ready: true, reasons: [], ledger: ledger(),
    delivery: { log_covered_ms: 60_000, recovered: 0, gaps: {}, job_copies: 2 },
    membership: { alive: nodes - 1, suspected: 0, gone: {}, reconnects: 0 }, config_differs: 0,
    peers: others(0).map((i) => ({ ...peer(0, i), name: names[i], queued: 0, forwarded: Math.floor(seconds() * 100) })),
    topics: totals(), others: { published: 0, from_peers: 0, bytes: 0 }, dropped_topics: droppedTopics(), total_clients: clients,
    clients: Array.from({ length: clients }, (_, i) => ({
      id: `sub-plant-app${i}-${String(i).padStart(16, "0")}-${"0".repeat(34)}`, state: "streaming", address: `127.0.0.1:${40_000 + i}`, age_ms: 60_000, filters: ["plant/#"], queue_depth: broken && i === 0 ? 1000 : i % 50, queue_limit: 1000,
      delivered: Math.floor(seconds() * 100), dropped: broken && i === 0 ? Math.floor(seconds() * 7) : 0, expired: 0, missed: 0, in_flight: 0, redelivered: 0,
    })),
  });

  // The first node has all traffic.
  answers.traffic = () => {
    const { at_ms, mono_ms, ledger: now, topics: counts, dropped_topics, clients: subscriptions } = sample();
    const sums = { published: now.published, delivered: now.delivered.local, forwarded: now.published, dropped: now.dropped.queue_full, superseded: 0, purged: 0 };
    return { at_ms, mono_ms, silent_nodes: [], nodes: [{ id: ids[0], name: names[0], totals: sums, topics: counts, dropped_topics, clients: subscriptions, omitted_topics: 0, omitted_clients: 0 }] };
  };
  answers.drops = () => ({ silent_nodes: [], nodes: [{ id: ids[0], name: names[0], dropped: ledger().dropped, topics: droppedTopics(), omitted_topics: 0 }] });
  answers["config/rejected"] = () => ({ nodes: [], silent_nodes: [] });

  const message = (i) => ({
    topic: topicNames[i % topics], message_id: `${startedAtMs}-${i}`, timestamp_ms: Date.now(), source: ids[0], payload_bytes: 64, payload: btoa(`{"value":${i},"unit":"C"}`.padEnd(64)),
    retain: false, from_peer: false, subscriptions: 1, peers: 1,
  });

  let sent = 0;
  let isSilent = false;
  const server = createServer((request, response) => {
    const { pathname: path, searchParams: parameters } = new URL(request.url, "http://localhost");
    response.setHeader("Content-Security-Policy", POLICY);
    if (path === "/api/v1/live" && isSilent) {
      return;
    }
    if (path === "/api/v1/live") {
      response.writeHead(200, { "Content-Type": "text/event-stream" });
      const send = (name, data) => {
        response.write(`event: ${name}\ndata: ${JSON.stringify(data)}\n\n`);
        sent++;
      };
      send("history", { samples: [] });
      send("sample", sample());
      const timer = setInterval(() => isSilent || send("sample", sample()), 1000);
      response.on("close", () => clearInterval(timer));
    } else if (path === "/api/v1/messages") {
      response.writeHead(200, { "Content-Type": "text/event-stream" });
      response.write(`event: open\ndata: {}\n\n`);
      let number = 0;
      const timer = setInterval(() => {
        const messages = Array.from({ length: MOST_MESSAGES }, () => message(number++));
        response.write(`event: messages\ndata: ${JSON.stringify({ missed: 2500 - MOST_MESSAGES, messages })}\n\n`);
      }, 250);
      response.on("close", () => clearInterval(timer));
    } else if (path.startsWith("/api/v1/")) {
      const answer = answers[path.slice("/api/v1/".length)];
      response.writeHead(answer === undefined ? 404 : 200, { "Content-Type": "application/json" });
      response.end(JSON.stringify(answer === undefined ? { title: "Not Found", status: 404 } : answer(!refused || request.headers.authorization !== undefined, parameters)));
    } else {
      const file = join(files, normalize(path === "/" ? "/index.html" : path));
      response.writeHead(existsSync(file) ? 200 : 404, { "Content-Type": TYPES[extname(file)] ?? "text/plain" });
      existsSync(file) ? createReadStream(file).pipe(response) : response.end();
    }
  });
  return new Promise((resolve) => {
    server.listen(port, "127.0.0.1", () =>
      resolve({
        url: `http://127.0.0.1:${server.address().port}/`,
        /** The number of events sent so far. */
        sent: () => sent,
        /** Sends no more samples, and keeps the connections open like a node that hangs. */
        silence: () => (isSilent = true),
        close: () => {
          server.close();
          server.closeAllConnections();
        },
      }),
    );
  });
}
