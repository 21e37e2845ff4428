// Generated: mvn -B test -Dtest=ConsoleTypesTest -Dnexusd.types.write=true

export interface Accounts {
  published: number;
  targets: number;
  delivered: Record<string, number>;
  forwarded: Record<string, number>;
  dropped: Record<string, number>;
  queued: Record<string, number>;
  unaccounted: number;
}

export interface ActionResult {
  complete: boolean;
  jobs: number;
  skipped: number;
  unknown_ids: string[];
  silent_nodes: string[];
  operation?: string;
  selection?: string;
  omitted: number;
}

export interface Budget {
  limit_bytes: number;
  held_bytes: Record<string, number>;
}

export interface Caller {
  principal: string;
  proof: string;
  credential_required: boolean;
  inspect: boolean;
  rights: Rights;
  inspect_problem?: string;
  topic?: Decisions;
}

export interface Client {
  id: string;
  state: "streaming" | "paused" | "away";
  age_ms: number;
  group?: string;
  queue_depth: number;
  queue_limit: number;
  queue_bytes?: number;
  queue_limit_bytes?: number;
  delivered: number;
  dropped: number;
  expired: number;
  missed: number;
  in_flight: number;
  redelivered: number;
  address?: string;
  filters: string[];
  filters_not_shown?: number;
}

export interface Clients {
  mono_ms: number;
  total: number;
  clients: Client[];
  clients_not_shown?: number;
}

export interface Config {
  file?: string;
  watching: boolean;
  digest: string;
  last_reload: Reload;
  entries: ConfigEntry[];
}

export interface ConfigDifference {
  key: string;
  variants: ConfigVariant[];
  variants_not_shown?: number;
}

export interface ConfigDifferences {
  at_ms: number;
  nodes: string[];
  nodes_not_shown?: number;
  sidecars?: string[];
  uncompared: UncomparedNode[];
  uncompared_not_shown?: number;
  differences: ConfigDifference[];
  differences_not_shown?: number;
}

export interface ConfigEntry {
  key: string;
  value: string;
  source: string;
}

export interface ConfigVariant {
  hidden: boolean;
  nodes: string[];
  value?: string;
}

export interface Configz {
  file: string;
  watching: boolean;
  digest: string;
  last_reload: Reload;
  keys: Record<string, ConfigzEntry>;
}

export interface ConfigzEntry {
  value: string;
  source: string;
}

export interface Counts {
  published: number;
  from_peers: number;
  bytes: number;
}

export interface Decisions {
  topic?: string;
  publish: boolean;
  retain: boolean;
  subscribe: boolean;
  watch: boolean;
}

export interface Delivery {
  log_covered_ms: number;
  recovered: number;
  gaps: Record<string, number>;
  job_copies: number;
}

export interface DismissNodeResponse {
  found: boolean;
  silent_nodes: string[];
}

export interface DroppedTopic {
  topic: string;
  last_at_ms: number;
  dropped: Record<string, number>;
}

export interface Durable {
  name: string;
  node: string;
  principal: string;
  address: string;
  connected: boolean;
  filters: number;
  queued: number;
  since_ms: number;
  expires_in_ms: number;
}

export interface DurableList {
  connected: number;
  away: number;
  silent_nodes: string[];
  durables: Durable[];
}

export interface ErrorCount {
  error?: string;
  jobs: number;
}

export interface Explainz {
  subscriptions: ReceivingSubscription[];
  subscriptions_not_shown?: number;
  peers: ReceivingPeer[];
  peers_not_shown?: number;
  groups: ReceivingGroup[];
  groups_not_shown?: number;
  peers_if_retained: number;
  retained?: ExplainzMessage;
}

export interface ExplainzMessage {
  message_id: string;
  timestamp_ms: number;
  payload_bytes: number;
  content_type: string;
  source: string;
  holder?: string;
}

export interface Explanation {
  topic: string;
  subscriptions: ReceivingSubscription[];
  subscriptions_not_shown?: number;
  peers: ReceivingPeer[];
  peers_not_shown?: number;
  groups: ReceivingGroup[];
  groups_not_shown?: number;
  peers_if_retained: number;
  retained?: RetainedMessage;
}

export interface FilterInterest {
  filter: string;
  subscriptions: number;
  waiting: number;
  peers: number;
  retained?: boolean;
  messages?: number;
  group?: string;
}

export interface FullLedger {
  published: number;
  targets: number;
  delivered: Record<string, number>;
  forwarded: Record<string, number>;
  dropped: Record<string, number>;
  queued: Record<string, number>;
  unaccounted: number;
  state: "balanced" | "moving" | "unbalanced";
  mono_ms: number;
  dropped_topics: DroppedTopic[];
  dropped_topics_not_shown?: number;
}

export interface GetMemoryResponse {
  heap_used: number;
  heap_committed: number;
  heap_max: number;
  non_heap_used: number;
  direct_buffers: number;
  resident: number;
  collections_count: number;
  collections_duration_ms: number;
  retained: number;
  retained_messages_count: number;
  subscriber_queue_count: number;
  link_queue_count: number;
  budget_limit: number;
  budget_held: Record<string, number>;
}

export interface GetMeshMemoryResponse {
  nodes: NodeMemory[];
  silent_nodes: string[];
  omitted: number;
}

export interface GetRejectedConfigsResponse {
  nodes: RejectedConfig[];
  silent_nodes: string[];
  omitted: number;
}

export interface GroupLoad {
  work: number;
  waiting: number;
  delayed: number;
  running: number;
  failed: number;
  workers: number;
  paused: boolean;
  partial: boolean;
  blocked: number;
}

export interface Health {
  at_ms: number;
  self: string;
  total_nodes: number;
  levels: Record<"bad" | "watch" | "unknown" | "good", number>;
  versions: Record<string, number>;
  totals: NodeFigures;
  silent_nodes: string[];
  silent_nodes_not_shown?: number;
  nodes: NodeHealth[];
  nodes_not_shown?: number;
  dead_servers?: string[];
}

export interface HistorySample {
  at_ms: number;
  mono_ms: number;
  published: number;
  targets: number;
  delivered: number;
  forwarded: number;
  dropped: number;
  superseded: number;
  purged: number;
  gaps: number;
  queued: number;
}

export interface Identity {
  id: string;
  name: string;
  cluster?: string;
  started_at_ms?: number;
  version: string;
  endpoint: string;
  app_port: number;
  protocol: number;
  role?: "server" | "sidecar";
  has_disk?: boolean;
  principal?: string;
}

export interface JobContent {
  headers: Record<string, string>;
  content_type?: string;
  correlation_id?: string;
  payload?: string;
  payload_base64?: string;
}

export interface JobErrors {
  errors: ErrorCount[];
  other_jobs: number;
  silent_nodes: string[];
  omitted: number;
}

export interface JobGroup {
  group: string;
  filter: string;
  backlog: number;
  waiting: number;
  delayed: number;
  failed: number;
  done: number;
  paused_ms: number;
  oldest_age_ms: number;
  running: number;
  redelivered: number;
  dead_letters: number;
  workers: number;
  overdue_handlers: number;
  bytes: number;
  single_copy: number;
  on_no_disk: number;
  declared: boolean;
  warnings: string[];
  missing?: number;
}

export interface JobGroups {
  groups: JobGroup[];
  groups_not_shown?: number;
  silent_nodes: string[];
}

export interface JobPage {
  jobs: JobView[];
  next_page_token?: string;
  silent_nodes: string[];
  omitted: number;
}

export interface JobView {
  id?: string;
  group?: string;
  topic?: string;
  state: "any" | "waiting" | "delayed" | "running" | "failed";
  age_ms: number;
  attempts: number;
  due_in_ms: number;
  failed_ago_ms: number;
  worker?: string;
  node?: string;
  error?: string;
  payload_bytes: number;
  redacted: boolean;
  content?: JobContent;
  order_key?: string;
  dedup_id?: string;
  blocked_by?: string;
  dead_letter?: boolean;
}

export interface Ledger {
  published: number;
  targets: number;
  delivered: Record<string, number>;
  forwarded: Record<string, number>;
  dropped: Record<string, number>;
  queued: Record<string, number>;
  unaccounted: number;
  state: "balanced" | "moving" | "unbalanced";
}

export interface Link {
  state: "alive" | "suspected";
  silent_ms: number;
  linked: boolean;
  on_demand?: boolean;
  round_trip_us?: number;
  clock_ahead_ms?: number;
}

export interface LiveMessage {
  topic: string;
  message_id: string;
  timestamp_ms: number;
  source: string;
  payload_bytes: number;
  content_type?: string;
  correlation_id?: string;
  headers?: Record<string, string>;
  payload: string;
  retain: boolean;
  ttl_ms: number;
  from_peer: boolean;
  subscriptions: number;
  peers: number;
}

export interface LivePeer {
  id: string;
  state: "alive" | "suspected";
  silent_ms: number;
  linked: boolean;
  on_demand?: boolean;
  round_trip_us?: number;
  clock_ahead_ms?: number;
  tls?: boolean;
  queue_percent?: number;
  name: string;
  queued: number;
  forwarded?: number;
}

export interface MemberTable {
  id: string;
  partial?: boolean;
  members?: number;
  peers: PeerView[];
  peers_not_shown?: number;
}

export interface Membership {
  alive: number;
  suspected: number;
  gone: Record<string, number>;
  reconnects: number;
}

export interface Memory {
  heap_used_bytes: number;
  heap_max_bytes: number;
  resident_bytes: number;
  direct_bytes: number;
  retained_bytes: number;
  retained_messages: number;
  limit_bytes: number;
  held_bytes: Record<string, number>;
}

export interface Mesh {
  at_ms: number;
  self: string;
  whole: boolean;
  sparse: boolean;
  nodes: NodeInfo[];
  nodes_not_shown?: number;
  views?: MemberTable[];
  views_not_shown?: number;
  problems: MeshProblem[];
  problems_not_shown?: number;
}

export interface MeshDrops {
  nodes: NodeDrops[];
  silent_nodes: string[];
}

export interface MeshProblem {
  kind: "no_response" | "unknown" | "suspected" | "no_link" | "members_differ";
  from: string;
  to?: string;
  text: string;
}

export interface MeshSubscribers {
  nodes: NodeSubscribers[];
  silent_nodes: string[];
}

export interface MeshTraffic {
  at_ms: number;
  mono_ms: number;
  nodes: NodeTraffic[];
  nodes_not_shown?: number;
  silent_nodes: string[];
}

export interface Meshz {
  views: MeshzView[];
  views_not_shown?: number;
}

export interface MeshzPeer {
  id: string;
  name: string;
  cluster: string;
  version: string;
  started_at_ms: number;
  endpoint: string;
  app_port: number;
  role?: string;
  has_disk?: boolean;
  principal?: string;
  state: "alive" | "suspected";
  silent_ms: number;
  linked: boolean;
  on_demand?: boolean;
  round_trip_us?: number;
  clock_ahead_ms?: number;
  protocol: number;
  last_heard_ms: number;
  topics: string[];
  topics_not_shown?: number;
  reached_at?: string;
}

export interface MeshzView {
  id: string;
  name: string;
  endpoint: string;
  problem?: string;
  partial?: boolean;
  members?: number;
  peers: MeshzPeer[];
  peers_not_shown?: number;
}

export interface Message {
  topic: string;
  message_id: string;
  timestamp_ms: number;
  source: string;
  payload_bytes: number;
  content_type?: string;
  correlation_id?: string;
  headers?: Record<string, string>;
  payload?: string;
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

export interface MqttClients {
  connected: number;
  away: number;
  silent_nodes: string[];
  clients: MqttClient[];
}

export interface MqttTotals {
  connected: number;
  away: number;
  silent_nodes: string[];
}

export interface NearMatch {
  filter: string;
  reason: string;
}

export interface NodeDrops {
  id: string;
  name: string;
  dropped: Record<string, number>;
  topics: DroppedTopic[];
  omitted_topics: number;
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

export interface NodeHealth {
  id: string;
  name: string;
  cluster?: string;
  started_at_ms?: number;
  version: string;
  endpoint: string;
  app_port: number;
  protocol: number;
  role?: "server" | "sidecar";
  has_disk?: boolean;
  principal?: string;
  state: "answered" | "silent";
  level: "bad" | "watch" | "unknown" | "good";
  findings: string[];
  inbound: number;
  figures?: NodeFigures;
}

export interface NodeInfo {
  id: string;
  name: string;
  cluster?: string;
  started_at_ms?: number;
  version: string;
  endpoint: string;
  app_port: number;
  protocol: number;
  role?: "server" | "sidecar";
  has_disk?: boolean;
  principal?: string;
  problem?: string;
}

export interface NodeMemory {
  name?: string;
  memory?: GetMemoryResponse;
}

export interface NodeSubscribers {
  name: string;
  clients: Client[];
  omitted_clients: number;
  near_matches: NearMatch[];
}

export interface NodeTraffic {
  id: string;
  name: string;
  totals: HistorySample;
  topics: TopicCounts[];
  dropped_topics: DroppedTopic[];
  clients: Client[];
  omitted_topics: number;
  omitted_clients: number;
}

export interface OwnIdentity {
  id: string;
  name: string;
  cluster: string;
  version: string;
  started_at_ms: number;
  endpoint: string;
  app_port: number;
  uptime_ms: number;
  pid: number;
  java: string;
  ready: boolean;
  reasons: string[];
  delivery: Delivery;
}

export interface OwnNode {
  id: string;
  name: string;
  cluster: string;
  version: string;
  started_at_ms: number;
  endpoint: string;
  app_port: number;
  uptime_ms: number;
  pid: number;
  java: string;
  ready: boolean;
  reasons: string[];
  delivery: Delivery;
  protocol: number;
  at_ms: number;
  os: string;
  members: number;
  subscriptions: number;
  filters: number;
  memory: Memory;
}

export interface PeerView {
  id: string;
  state: "alive" | "suspected";
  silent_ms: number;
  linked: boolean;
  on_demand?: boolean;
  round_trip_us?: number;
  clock_ahead_ms?: number;
  tls?: boolean;
  queue_percent?: number;
}

export interface Peerz {
  id: string;
  name: string;
  cluster: string;
  version: string;
  started_at_ms: number;
  endpoint: string;
  app_port: number;
  role?: string;
  has_disk?: boolean;
  principal?: string;
  peers: PeerzPeer[];
  peers_not_shown?: number;
}

export interface PeerzIdentity {
  id: string;
  name: string;
  cluster: string;
  version: string;
  started_at_ms: number;
  endpoint: string;
  app_port: number;
  role?: string;
  has_disk?: boolean;
  principal?: string;
}

export interface PeerzPeer {
  id: string;
  name: string;
  cluster: string;
  version: string;
  started_at_ms: number;
  endpoint: string;
  app_port: number;
  role?: string;
  has_disk?: boolean;
  principal?: string;
  state: "alive" | "suspected";
  silent_ms: number;
  linked: boolean;
  on_demand?: boolean;
  round_trip_us?: number;
  clock_ahead_ms?: number;
  protocol: number;
  last_heard_ms: number;
  topics: string[];
  topics_not_shown?: number;
  reached_at?: string;
  waiting: number;
}

export interface PublishResult {
  message_id: string;
  receivers: number;
  waiting: number;
  dropped: number;
  blocked: number;
  duplicate?: boolean;
  job?: boolean;
  receipts?: Receipt[];
}

export interface Receipt {
  id: string;
  name: string;
  outcome: string;
  subscribers: number;
  dropped: number;
}

export interface Receivers {
  subscriptions: ReceivingSubscription[];
  subscriptions_not_shown?: number;
  peers: ReceivingPeer[];
  peers_not_shown?: number;
  groups: ReceivingGroup[];
  groups_not_shown?: number;
  peers_if_retained: number;
}

export interface ReceivingGroup {
  group: string;
  filter: string;
  jobs?: boolean;
  subscriptions: string[];
  subscriptions_not_shown?: number;
  nodes: string[];
  nodes_not_shown?: number;
  next: string;
  next_is_local: boolean;
}

export interface ReceivingPeer {
  id: string;
  name?: string;
  endpoint?: string;
  linked?: boolean;
  on_demand?: boolean;
  unreachable?: boolean;
  filters: string[];
  filters_not_shown?: number;
}

export interface ReceivingSubscription {
  id: string;
  state: string;
  filters: string[];
  filters_not_shown?: number;
}

export interface RejectedConfig {
  name?: string;
  at_ms: number;
  problems: string[];
}

export interface Reload {
  at_ms: number;
  successful: boolean;
  changed: string[];
  problems: string[];
}

export interface RetainedMessage {
  topic: string;
  message_id: string;
  timestamp_ms: number;
  source: string;
  payload_bytes: number;
  content_type?: string;
  correlation_id?: string;
  headers?: Record<string, string>;
  payload?: string;
  remaining_ms?: number;
  holder?: string;
}

export interface RetainedPage {
  messages: RetainedMessage[];
  more: boolean;
}

export interface Rights {
  publish: string[];
  retain: string[];
  subscribe: string[];
  watch: string[];
}

export interface Sample {
  missed: number;
  at_ms: number;
  mono_ms: number;
  ready: boolean;
  reasons: string[];
  ledger: Ledger;
  delivery: Delivery;
  memory: Budget;
  membership: Membership;
  config_differs: number;
  peers: LivePeer[];
  peers_not_shown?: number;
  topics: TopicCounts[];
  topics_not_shown?: number;
  others: Counts;
  dropped_topics?: DroppedTopic[];
  dropped_topics_not_shown?: number;
  total_clients: number;
  clients: Client[];
  clients_not_shown?: number;
}

export interface Subscription {
  id: string;
  state: "streaming" | "paused" | "away";
  age_ms: number;
  group?: string;
  queue_depth: number;
  queue_limit: number;
  queue_bytes?: number;
  queue_limit_bytes?: number;
  delivered: number;
  dropped: number;
  expired: number;
  missed: number;
  in_flight: number;
  redelivered: number;
}

export interface Subz {
  topics: Record<string, number>;
  topics_not_shown?: number;
  total: number;
  subscriptions: SubzSubscription[];
  subscriptions_not_shown?: number;
}

export interface SubzSubscription {
  id: string;
  state: "streaming" | "paused" | "away";
  age_ms: number;
  group?: string;
  queue_depth: number;
  queue_limit: number;
  queue_bytes?: number;
  queue_limit_bytes?: number;
  delivered: number;
  dropped: number;
  expired: number;
  missed: number;
  in_flight: number;
  redelivered: number;
  address: string;
  topics: string[];
  topics_not_shown?: number;
}

export interface TopicCounts {
  published: number;
  from_peers: number;
  bytes: number;
  topic: string;
  present?: boolean;
}

export interface TopicTotals {
  published: number;
  from_peers: number;
  bytes: number;
  topic: string;
  present?: boolean;
  retained_bytes?: number;
  holder?: string;
}

export interface Topics {
  mono_ms: number;
  topics: TopicTotals[];
  topics_not_shown?: number;
  others: Counts;
  filters: FilterInterest[];
  filters_not_shown?: number;
}

export interface TrackedJobView {
  id?: string;
  state: "unknown" | "delayed" | "waiting" | "running" | "failed" | "done" | "cancelled" | "deleted" | "expired";
  topic?: string;
  group?: string;
  attempts: number;
  error?: string;
  published_ms: number;
  due_ms: number;
  started_ms: number;
  ended_ms: number;
  kept_until_ms: number;
  stopping: boolean;
  progress?: TrackedOutput;
  result?: TrackedOutput;
  redacted: boolean;
}

export interface TrackedOutput {
  payload?: string;
  payload_base64?: string;
  content_type?: string;
}

export interface Trafficz {
  at_mono_ms: number;
  topics: TopicCounts[];
  topics_not_shown?: number;
  others: Counts;
}

export interface UncomparedNode {
  name: string;
  problem: string;
}

export interface Varz {
  id: string;
  name: string;
  cluster: string;
  version: string;
  started_at_ms: number;
  endpoint: string;
  app_port: number;
  uptime_ms: number;
  pid: number;
  java: string;
  ready: boolean;
  reasons: string[];
  delivery: Delivery;
  heap_used_bytes: number;
  heap_max_bytes: number;
  peers: number;
  handler_failures: number;
  ledger: Accounts;
}
