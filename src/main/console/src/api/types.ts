/** Answers of /api/v1; docs/reference/api.md describes the fields. */

export interface Caller {
  principal?: string;
  proof?: string;
  credential_required?: boolean;
  inspect: boolean;
  inspect_problem?: string;
  rights: Record<Right, string[]>;
  /** The decisions for one topic, if the request named one. */
  topic?: Record<Right, boolean>;
}

export type Right = "publish" | "retain" | "subscribe" | "watch";

export interface NodeInfo {
  id: string;
  name: string;
  cluster: string;
  version: string;
  started_at_ms: number;
  endpoint: string;
  app_port: number;
  problem?: string;
}

/** GET /node. */
export interface OwnNode extends NodeInfo {
  at_ms: number;
  uptime_ms: number;
  ready: boolean;
  reasons: string[];
  pid: number;
  java: string;
  os: string;
  memory: { heap_used_bytes: number; heap_max_bytes: number; resident_bytes: number };
}

export interface PeerView {
  id: string;
  state: "alive" | "suspected";
  linked: boolean;
  /** It is no neighbour, so a missing link is no fault. */
  on_demand?: boolean;
  tls?: boolean;
  round_trip_us?: number;
  clock_ahead_ms?: number;
  silent_ms?: number;
}

export interface MeshProblem {
  kind: "no_response" | "unknown" | "suspected" | "no_link" | "members_differ";
  from: string;
  to?: string;
  text: string;
}

export interface Mesh {
  at_ms: number;
  self: string;
  whole: boolean;
  /** Nodes have lasting links to their neighbours only. */
  sparse?: boolean;
  nodes: NodeInfo[];
  /** Undefined if the request left them out. */
  views?: { id: string; peers: PeerView[]; partial?: boolean; members?: number }[];
  problems: MeshProblem[];
  problems_not_shown?: number;
}

export interface NodeFigures {
  dropped: number;
  gaps: number;
  dropped_since_start: number;
  backlog: number;
  subscriptions: number;
  slow_subscriptions: number;
  cpu_percent: number;
  heap_used_bytes: number;
  heap_max_bytes: number;
  resident_bytes: number;
  app_connections: number;
  mesh_connections: number;
}

export type HealthLevel = "bad" | "watch" | "unknown" | "good";

export interface NodeHealth extends NodeInfo {
  state: "answered" | "silent" | "older";
  level: HealthLevel;
  findings: string[];
  inbound: number;
  figures?: NodeFigures;
}

/** GET /health. */
export interface Health {
  at_ms: number;
  self: string;
  total_nodes: number;
  levels: Record<HealthLevel, number>;
  /** The number of nodes by version. */
  versions: Record<string, number>;
  totals: NodeFigures;
  silent_nodes: string[];
  /** The worst first. */
  nodes: NodeHealth[];
}

export interface TopicTotals {
  topic: string;
  published: number;
  from_peers: number;
  bytes: number;
  retained_bytes?: number;
}

export interface FilterInterest {
  filter: string;
  group?: string;
  subscriptions: number;
  waiting: number;
  peers: number;
  messages?: number;
  retained?: boolean;
}

export interface Topics {
  mono_ms: number;
  topics: TopicTotals[];
  topics_not_shown?: number;
  filters: FilterInterest[];
  filters_not_shown?: number;
}

export interface Message {
  topic: string;
  message_id: string;
  timestamp_ms: number;
  source: string;
  content_type?: string;
  correlation_id?: string;
  headers?: Record<string, string>;
  payload_bytes: number;
  /** Base64. */
  payload?: string;
}

export interface RetainedMessage extends Message {
  remaining_ms?: number;
}

export interface LiveMessage extends Message {
  retain?: boolean;
  ttl_ms?: number;
  from_peer?: boolean;
  subscriptions?: number;
  peers?: number;
}

export interface Client {
  id: string;
  state: "streaming" | "paused" | "away";
  address?: string;
  age_ms: number;
  filters: string[];
  filters_not_shown?: number;
  group?: string;
  queue_depth: number;
  queue_limit: number;
  delivered: number;
  dropped: number;
  expired: number;
  missed: number;
  in_flight: number;
  redelivered: number;
}

export interface Explanation {
  topic: string;
  subscriptions: { id: string; state: string; filters: string[] }[];
  peers: { id: string; name: string; endpoint: string; linked: boolean; on_demand?: boolean; filters: string[] }[];
  groups: {
    group: string;
    filter: string;
    subscriptions: string[];
    nodes: string[];
    next?: string;
    next_is_local?: boolean;
    jobs?: boolean;
  }[];
  retained?: { message_id: string; timestamp_ms: number; payload_bytes: number; content_type?: string };
  peers_if_retained: number;
}

export interface JobGroup {
  group: string;
  filter: string;
  backlog: number;
  oldest_age_ms: number;
  running: number;
  redelivered: number;
  dead_letters: number;
  workers: number;
  bytes: number;
  single_copy: number;
  declared: boolean;
  waiting: number;
  delayed: number;
  failed: number;
  done: number;
  paused_ms: number;
  warnings: string[];
}

export type JobState = "waiting" | "delayed" | "running" | "failed";

export interface JobView {
  id: string;
  topic: string;
  state: JobState;
  age_ms: number;
  attempts: number;
  due_in_ms: number;
  node: string;
  worker?: string;
  error?: string;
  redacted: boolean;
  content?: { headers: Record<string, string>; content_type?: string; payload?: string; payload_base64?: string };
}

/** GET /jobs and /job. */
export interface JobPage {
  jobs: JobView[];
  next_page_token?: string;
  silent_nodes: string[];
  older_nodes: string[];
}

/** The answer to an action on jobs or groups. */
export interface ActionResult {
  complete: boolean;
  jobs: number;
  skipped: number;
  unknown_ids: string[];
  silent_nodes: string[];
  older_nodes: string[];
  operation?: string;
}

/** GET /groups. */
export interface JobGroups {
  groups: JobGroup[];
  groups_not_shown?: number;
  silent_nodes: string[];
}

export interface Delivery {
  log_covered_ms: number;
  recovered: number;
  /** By reason. */
  gaps: Record<string, number>;
  job_copies: number;
}

export interface Ledger {
  mono_ms?: number;
  published: number;
  targets: number;
  delivered: Record<string, number>;
  forwarded: Record<string, number>;
  dropped: Record<string, number>;
  queued: Record<string, number>;
  unaccounted: number;
  state: "balanced" | "moving" | "unbalanced";
}

/** A topic with dropped messages. */
export interface DroppedTopic {
  topic: string;
  last_at_ms: number;
  /** Numbers since the start of the node, by reason. */
  dropped: Record<string, number>;
}

/** GET /ledger. */
export interface FullLedger extends Ledger {
  dropped_topics: DroppedTopic[];
}

export interface Config {
  file?: string;
  watching: boolean;
  digest: string;
  last_reload?: { at_ms: number; successful: boolean; changed: string[]; problems: string[] };
  entries: { key: string; value?: string; source: string }[];
}

export interface ConfigDifferences {
  nodes: string[];
  uncompared: { name: string; problem: string }[];
  differences: { key: string; variants: { value?: string; hidden: boolean; nodes: string[] }[] }[];
}

export interface PublishResult {
  message_id: string;
  receivers: number;
  waiting: number;
  dropped: number;
  blocked: number;
  receipts?: { id: string; name: string; outcome: string; subscribers: number; dropped: number }[];
}

export interface HistorySample {
  at_ms: number;
  mono_ms: number;
  published: number;
  targets: number;
  delivered: number;
  forwarded: number;
  dropped: number;
  /** The part of `dropped` that is no loss. */
  superseded: number;
  gaps: number;
  queued: number;
}

export interface LivePeer extends PeerView {
  name: string;
  queued: number;
  forwarded?: number;
}

export interface Sample {
  at_ms: number;
  mono_ms: number;
  missed: number;
  ready: boolean;
  reasons: string[];
  ledger: Ledger;
  delivery: Delivery;
  memory?: { limit_bytes: number; held_bytes: Record<string, number> };
  membership: { alive: number; suspected: number; gone: Record<string, number>; reconnects: number };
  config_differs: number;
  peers: LivePeer[];
  topics: TopicTotals[];
  others?: { published: number; from_peers: number; bytes: number };
  /** Of the last minutes, the latest first. */
  dropped_topics?: DroppedTopic[];
  total_clients: number;
  clients: Client[];
}

export interface MqttClient {
  client_id: string;
  node: string;
  principal: string;
  address: string;
  connected: boolean;
  version: string;
  filters: number;
  queued: number;
  published: number;
  since_ms: number;
  expires_in_ms: number;
}

export interface MqttTotals {
  connected: number;
  away: number;
  silent_nodes: string[];
}

export interface MqttClients extends MqttTotals {
  clients: MqttClient[];
}

export interface Durable extends Omit<MqttClient, "client_id" | "version" | "published"> {
  name: string;
}

export interface DurableList extends MqttTotals {
  durables: Durable[];
}
