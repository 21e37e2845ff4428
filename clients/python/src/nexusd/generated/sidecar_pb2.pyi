from google.protobuf.internal import containers as _containers
from google.protobuf.internal import enum_type_wrapper as _enum_type_wrapper
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from typing import ClassVar as _ClassVar, Iterable as _Iterable, Mapping as _Mapping, Optional as _Optional, Union as _Union

ACK_EXPLICIT: AckMode
ACK_NONE: AckMode
BACKPRESSURE_BLOCK: Backpressure
BACKPRESSURE_DEFAULT: Backpressure
BACKPRESSURE_DROP_NEWEST: Backpressure
BACKPRESSURE_DROP_OLDEST: Backpressure
CHANGE_CLEARED: ChangeKind
CHANGE_CURRENT: ChangeKind
CHANGE_EVICTED: ChangeKind
CHANGE_EXPIRED: ChangeKind
CHANGE_LEFT: ChangeKind
CHANGE_SET: ChangeKind
DESCRIPTOR: _descriptor.FileDescriptor
RECEIPT_DELIVERED: ReceiptOutcome
RECEIPT_DROPPED: ReceiptOutcome
RECEIPT_TIMED_OUT: ReceiptOutcome
RECEIPT_UNREACHABLE: ReceiptOutcome
WAIT_ACCEPTED: WaitFor
WAIT_DELIVERED: WaitFor

class AckRequest(_message.Message):
    __slots__ = ["blocked_after", "claims", "concurrency", "delivery_ids", "error", "extended", "extension_ms", "give_up", "overdue_handlers", "prefetch", "redelivery_delay_ms", "rejected", "release_delay_ms", "released", "still_running", "stop_responses", "subscription_id", "timed_out", "up_to"]
    BLOCKED_AFTER_FIELD_NUMBER: _ClassVar[int]
    CLAIMS_FIELD_NUMBER: _ClassVar[int]
    CONCURRENCY_FIELD_NUMBER: _ClassVar[int]
    DELIVERY_IDS_FIELD_NUMBER: _ClassVar[int]
    ERROR_FIELD_NUMBER: _ClassVar[int]
    EXTENDED_FIELD_NUMBER: _ClassVar[int]
    EXTENSION_MS_FIELD_NUMBER: _ClassVar[int]
    GIVE_UP_FIELD_NUMBER: _ClassVar[int]
    OVERDUE_HANDLERS_FIELD_NUMBER: _ClassVar[int]
    PREFETCH_FIELD_NUMBER: _ClassVar[int]
    REDELIVERY_DELAY_MS_FIELD_NUMBER: _ClassVar[int]
    REJECTED_FIELD_NUMBER: _ClassVar[int]
    RELEASED_FIELD_NUMBER: _ClassVar[int]
    RELEASE_DELAY_MS_FIELD_NUMBER: _ClassVar[int]
    STILL_RUNNING_FIELD_NUMBER: _ClassVar[int]
    STOP_RESPONSES_FIELD_NUMBER: _ClassVar[int]
    SUBSCRIPTION_ID_FIELD_NUMBER: _ClassVar[int]
    TIMED_OUT_FIELD_NUMBER: _ClassVar[int]
    UP_TO_FIELD_NUMBER: _ClassVar[int]
    blocked_after: int
    claims: _containers.RepeatedCompositeFieldContainer[JobClaim]
    concurrency: int
    delivery_ids: _containers.RepeatedScalarFieldContainer[int]
    error: str
    extended: _containers.RepeatedScalarFieldContainer[int]
    extension_ms: int
    give_up: bool
    overdue_handlers: int
    prefetch: int
    redelivery_delay_ms: int
    rejected: _containers.RepeatedScalarFieldContainer[int]
    release_delay_ms: int
    released: _containers.RepeatedScalarFieldContainer[int]
    still_running: bool
    stop_responses: bool
    subscription_id: str
    timed_out: bool
    up_to: int
    def __init__(self, subscription_id: _Optional[str] = ..., delivery_ids: _Optional[_Iterable[int]] = ..., up_to: _Optional[int] = ..., rejected: _Optional[_Iterable[int]] = ..., redelivery_delay_ms: _Optional[int] = ..., released: _Optional[_Iterable[int]] = ..., extended: _Optional[_Iterable[int]] = ..., extension_ms: _Optional[int] = ..., concurrency: _Optional[int] = ..., prefetch: _Optional[int] = ..., give_up: bool = ..., error: _Optional[str] = ..., stop_responses: bool = ..., release_delay_ms: _Optional[int] = ..., timed_out: bool = ..., still_running: bool = ..., overdue_handlers: _Optional[int] = ..., blocked_after: _Optional[int] = ..., claims: _Optional[_Iterable[_Union[JobClaim, _Mapping]]] = ...) -> None: ...

class AckResponse(_message.Message):
    __slots__ = ["accepted", "last", "unknown"]
    ACCEPTED_FIELD_NUMBER: _ClassVar[int]
    LAST_FIELD_NUMBER: _ClassVar[int]
    UNKNOWN_FIELD_NUMBER: _ClassVar[int]
    accepted: int
    last: bool
    unknown: int
    def __init__(self, accepted: _Optional[int] = ..., unknown: _Optional[int] = ..., last: bool = ...) -> None: ...

class AnnounceRequest(_message.Message):
    __slots__ = ["content_type", "headers", "holder", "holder_id", "payload", "topic"]
    class HeadersEntry(_message.Message):
        __slots__ = ["key", "value"]
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    CONTENT_TYPE_FIELD_NUMBER: _ClassVar[int]
    HEADERS_FIELD_NUMBER: _ClassVar[int]
    HOLDER_FIELD_NUMBER: _ClassVar[int]
    HOLDER_ID_FIELD_NUMBER: _ClassVar[int]
    PAYLOAD_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    content_type: str
    headers: _containers.ScalarMap[str, str]
    holder: str
    holder_id: str
    payload: bytes
    topic: str
    def __init__(self, topic: _Optional[str] = ..., payload: _Optional[bytes] = ..., content_type: _Optional[str] = ..., headers: _Optional[_Mapping[str, str]] = ..., holder: _Optional[str] = ..., holder_id: _Optional[str] = ...) -> None: ...

class AnnounceResponse(_message.Message):
    __slots__ = ["message_id"]
    MESSAGE_ID_FIELD_NUMBER: _ClassVar[int]
    message_id: str
    def __init__(self, message_id: _Optional[str] = ...) -> None: ...

class BackpressureWarning(_message.Message):
    __slots__ = ["messages_dropped", "messages_expired", "oldest_message_age_ms", "queue_depth", "queue_limit", "reason"]
    MESSAGES_DROPPED_FIELD_NUMBER: _ClassVar[int]
    MESSAGES_EXPIRED_FIELD_NUMBER: _ClassVar[int]
    OLDEST_MESSAGE_AGE_MS_FIELD_NUMBER: _ClassVar[int]
    QUEUE_DEPTH_FIELD_NUMBER: _ClassVar[int]
    QUEUE_LIMIT_FIELD_NUMBER: _ClassVar[int]
    REASON_FIELD_NUMBER: _ClassVar[int]
    messages_dropped: int
    messages_expired: int
    oldest_message_age_ms: int
    queue_depth: int
    queue_limit: int
    reason: str
    def __init__(self, messages_dropped: _Optional[int] = ..., queue_depth: _Optional[int] = ..., queue_limit: _Optional[int] = ..., reason: _Optional[str] = ..., messages_expired: _Optional[int] = ..., oldest_message_age_ms: _Optional[int] = ...) -> None: ...

class Gap(_message.Message):
    __slots__ = ["from_ms", "reason", "source_node_id", "until_ms"]
    FROM_MS_FIELD_NUMBER: _ClassVar[int]
    REASON_FIELD_NUMBER: _ClassVar[int]
    SOURCE_NODE_ID_FIELD_NUMBER: _ClassVar[int]
    UNTIL_MS_FIELD_NUMBER: _ClassVar[int]
    from_ms: int
    reason: str
    source_node_id: str
    until_ms: int
    def __init__(self, reason: _Optional[str] = ..., source_node_id: _Optional[str] = ..., from_ms: _Optional[int] = ..., until_ms: _Optional[int] = ...) -> None: ...

class GetPeersRequest(_message.Message):
    __slots__ = ["include_state"]
    INCLUDE_STATE_FIELD_NUMBER: _ClassVar[int]
    include_state: bool
    def __init__(self, include_state: bool = ...) -> None: ...

class GetPeersResponse(_message.Message):
    __slots__ = ["omitted", "peers"]
    OMITTED_FIELD_NUMBER: _ClassVar[int]
    PEERS_FIELD_NUMBER: _ClassVar[int]
    omitted: int
    peers: _containers.RepeatedCompositeFieldContainer[PeerInfo]
    def __init__(self, peers: _Optional[_Iterable[_Union[PeerInfo, _Mapping]]] = ..., omitted: _Optional[int] = ...) -> None: ...

class GetRetainedRequest(_message.Message):
    __slots__ = ["topic"]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    topic: str
    def __init__(self, topic: _Optional[str] = ...) -> None: ...

class GetRetainedResponse(_message.Message):
    __slots__ = ["message"]
    MESSAGE_FIELD_NUMBER: _ClassVar[int]
    message: Message
    def __init__(self, message: _Optional[_Union[Message, _Mapping]] = ...) -> None: ...

class GetTopicsRequest(_message.Message):
    __slots__ = ["include_counts"]
    INCLUDE_COUNTS_FIELD_NUMBER: _ClassVar[int]
    include_counts: bool
    def __init__(self, include_counts: bool = ...) -> None: ...

class GetTopicsResponse(_message.Message):
    __slots__ = ["omitted", "topics"]
    class TopicsEntry(_message.Message):
        __slots__ = ["key", "value"]
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: int
        def __init__(self, key: _Optional[str] = ..., value: _Optional[int] = ...) -> None: ...
    OMITTED_FIELD_NUMBER: _ClassVar[int]
    TOPICS_FIELD_NUMBER: _ClassVar[int]
    omitted: int
    topics: _containers.ScalarMap[str, int]
    def __init__(self, topics: _Optional[_Mapping[str, int]] = ..., omitted: _Optional[int] = ...) -> None: ...

class Heartbeat(_message.Message):
    __slots__ = ["position", "timestamp_ms"]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    TIMESTAMP_MS_FIELD_NUMBER: _ClassVar[int]
    position: str
    timestamp_ms: int
    def __init__(self, timestamp_ms: _Optional[int] = ..., position: _Optional[str] = ...) -> None: ...

class JobClaim(_message.Message):
    __slots__ = ["delivery_count", "rejected", "source_node_id", "source_sequence"]
    DELIVERY_COUNT_FIELD_NUMBER: _ClassVar[int]
    REJECTED_FIELD_NUMBER: _ClassVar[int]
    SOURCE_NODE_ID_FIELD_NUMBER: _ClassVar[int]
    SOURCE_SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    delivery_count: int
    rejected: bool
    source_node_id: str
    source_sequence: int
    def __init__(self, source_node_id: _Optional[str] = ..., source_sequence: _Optional[int] = ..., delivery_count: _Optional[int] = ..., rejected: bool = ...) -> None: ...

class ListRetainedRequest(_message.Message):
    __slots__ = ["after", "filter", "limit"]
    AFTER_FIELD_NUMBER: _ClassVar[int]
    FILTER_FIELD_NUMBER: _ClassVar[int]
    LIMIT_FIELD_NUMBER: _ClassVar[int]
    after: str
    filter: str
    limit: int
    def __init__(self, filter: _Optional[str] = ..., after: _Optional[str] = ..., limit: _Optional[int] = ...) -> None: ...

class ListRetainedResponse(_message.Message):
    __slots__ = ["messages", "more"]
    MESSAGES_FIELD_NUMBER: _ClassVar[int]
    MORE_FIELD_NUMBER: _ClassVar[int]
    messages: _containers.RepeatedCompositeFieldContainer[Message]
    more: bool
    def __init__(self, messages: _Optional[_Iterable[_Union[Message, _Mapping]]] = ..., more: bool = ...) -> None: ...

class Message(_message.Message):
    __slots__ = ["content_type", "correlation_id", "delivery_count", "delivery_id", "headers", "message_id", "payload", "retained", "source_node_id", "source_sequence", "timestamp_ms", "topic", "ttl_ms"]
    class HeadersEntry(_message.Message):
        __slots__ = ["key", "value"]
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    CONTENT_TYPE_FIELD_NUMBER: _ClassVar[int]
    CORRELATION_ID_FIELD_NUMBER: _ClassVar[int]
    DELIVERY_COUNT_FIELD_NUMBER: _ClassVar[int]
    DELIVERY_ID_FIELD_NUMBER: _ClassVar[int]
    HEADERS_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_ID_FIELD_NUMBER: _ClassVar[int]
    PAYLOAD_FIELD_NUMBER: _ClassVar[int]
    RETAINED_FIELD_NUMBER: _ClassVar[int]
    SOURCE_NODE_ID_FIELD_NUMBER: _ClassVar[int]
    SOURCE_SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    TIMESTAMP_MS_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    TTL_MS_FIELD_NUMBER: _ClassVar[int]
    content_type: str
    correlation_id: str
    delivery_count: int
    delivery_id: int
    headers: _containers.ScalarMap[str, str]
    message_id: str
    payload: bytes
    retained: bool
    source_node_id: str
    source_sequence: int
    timestamp_ms: int
    topic: str
    ttl_ms: int
    def __init__(self, message_id: _Optional[str] = ..., topic: _Optional[str] = ..., payload: _Optional[bytes] = ..., content_type: _Optional[str] = ..., timestamp_ms: _Optional[int] = ..., source_node_id: _Optional[str] = ..., correlation_id: _Optional[str] = ..., headers: _Optional[_Mapping[str, str]] = ..., delivery_id: _Optional[int] = ..., delivery_count: _Optional[int] = ..., retained: bool = ..., ttl_ms: _Optional[int] = ..., source_sequence: _Optional[int] = ...) -> None: ...

class MessageBatch(_message.Message):
    __slots__ = ["messages"]
    MESSAGES_FIELD_NUMBER: _ClassVar[int]
    messages: _containers.RepeatedCompositeFieldContainer[Message]
    def __init__(self, messages: _Optional[_Iterable[_Union[Message, _Mapping]]] = ...) -> None: ...

class MessageEvent(_message.Message):
    __slots__ = ["backpressure_warning", "gap", "heartbeat", "message", "message_batch", "replay_message", "retained_message", "subscription_info"]
    BACKPRESSURE_WARNING_FIELD_NUMBER: _ClassVar[int]
    GAP_FIELD_NUMBER: _ClassVar[int]
    HEARTBEAT_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_BATCH_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_FIELD_NUMBER: _ClassVar[int]
    REPLAY_MESSAGE_FIELD_NUMBER: _ClassVar[int]
    RETAINED_MESSAGE_FIELD_NUMBER: _ClassVar[int]
    SUBSCRIPTION_INFO_FIELD_NUMBER: _ClassVar[int]
    backpressure_warning: BackpressureWarning
    gap: Gap
    heartbeat: Heartbeat
    message: Message
    message_batch: MessageBatch
    replay_message: Message
    retained_message: Message
    subscription_info: SubscriptionInfo
    def __init__(self, subscription_info: _Optional[_Union[SubscriptionInfo, _Mapping]] = ..., message: _Optional[_Union[Message, _Mapping]] = ..., retained_message: _Optional[_Union[Message, _Mapping]] = ..., heartbeat: _Optional[_Union[Heartbeat, _Mapping]] = ..., replay_message: _Optional[_Union[Message, _Mapping]] = ..., backpressure_warning: _Optional[_Union[BackpressureWarning, _Mapping]] = ..., message_batch: _Optional[_Union[MessageBatch, _Mapping]] = ..., gap: _Optional[_Union[Gap, _Mapping]] = ...) -> None: ...

class NodeReceipt(_message.Message):
    __slots__ = ["dropped", "node_id", "node_name", "outcome", "subscribers"]
    DROPPED_FIELD_NUMBER: _ClassVar[int]
    NODE_ID_FIELD_NUMBER: _ClassVar[int]
    NODE_NAME_FIELD_NUMBER: _ClassVar[int]
    OUTCOME_FIELD_NUMBER: _ClassVar[int]
    SUBSCRIBERS_FIELD_NUMBER: _ClassVar[int]
    dropped: int
    node_id: str
    node_name: str
    outcome: ReceiptOutcome
    subscribers: int
    def __init__(self, node_id: _Optional[str] = ..., node_name: _Optional[str] = ..., outcome: _Optional[_Union[ReceiptOutcome, str]] = ..., subscribers: _Optional[int] = ..., dropped: _Optional[int] = ...) -> None: ...

class PeerInfo(_message.Message):
    __slots__ = ["cluster_id", "endpoint", "instance_uuid", "last_seen_ms", "status", "topic_state_hash", "topics"]
    CLUSTER_ID_FIELD_NUMBER: _ClassVar[int]
    ENDPOINT_FIELD_NUMBER: _ClassVar[int]
    INSTANCE_UUID_FIELD_NUMBER: _ClassVar[int]
    LAST_SEEN_MS_FIELD_NUMBER: _ClassVar[int]
    STATUS_FIELD_NUMBER: _ClassVar[int]
    TOPICS_FIELD_NUMBER: _ClassVar[int]
    TOPIC_STATE_HASH_FIELD_NUMBER: _ClassVar[int]
    cluster_id: str
    endpoint: str
    instance_uuid: str
    last_seen_ms: int
    status: str
    topic_state_hash: int
    topics: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, instance_uuid: _Optional[str] = ..., endpoint: _Optional[str] = ..., last_seen_ms: _Optional[int] = ..., cluster_id: _Optional[str] = ..., topic_state_hash: _Optional[int] = ..., topics: _Optional[_Iterable[str]] = ..., status: _Optional[str] = ...) -> None: ...

class PublishBatch(_message.Message):
    __slots__ = ["requests"]
    REQUESTS_FIELD_NUMBER: _ClassVar[int]
    requests: _containers.RepeatedCompositeFieldContainer[PublishRequest]
    def __init__(self, requests: _Optional[_Iterable[_Union[PublishRequest, _Mapping]]] = ...) -> None: ...

class PublishBatchResponse(_message.Message):
    __slots__ = ["responses"]
    RESPONSES_FIELD_NUMBER: _ClassVar[int]
    responses: _containers.RepeatedCompositeFieldContainer[PublishResponse]
    def __init__(self, responses: _Optional[_Iterable[_Union[PublishResponse, _Mapping]]] = ...) -> None: ...

class PublishRequest(_message.Message):
    __slots__ = ["content_type", "correlation_id", "headers", "job_topic", "payload", "require_job", "resend_id", "retain", "topic", "ttl_ms", "wait_for", "wait_timeout_ms"]
    class HeadersEntry(_message.Message):
        __slots__ = ["key", "value"]
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    CONTENT_TYPE_FIELD_NUMBER: _ClassVar[int]
    CORRELATION_ID_FIELD_NUMBER: _ClassVar[int]
    HEADERS_FIELD_NUMBER: _ClassVar[int]
    JOB_TOPIC_FIELD_NUMBER: _ClassVar[int]
    PAYLOAD_FIELD_NUMBER: _ClassVar[int]
    REQUIRE_JOB_FIELD_NUMBER: _ClassVar[int]
    RESEND_ID_FIELD_NUMBER: _ClassVar[int]
    RETAIN_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    TTL_MS_FIELD_NUMBER: _ClassVar[int]
    WAIT_FOR_FIELD_NUMBER: _ClassVar[int]
    WAIT_TIMEOUT_MS_FIELD_NUMBER: _ClassVar[int]
    content_type: str
    correlation_id: str
    headers: _containers.ScalarMap[str, str]
    job_topic: str
    payload: bytes
    require_job: bool
    resend_id: str
    retain: bool
    topic: str
    ttl_ms: int
    wait_for: WaitFor
    wait_timeout_ms: int
    def __init__(self, topic: _Optional[str] = ..., payload: _Optional[bytes] = ..., content_type: _Optional[str] = ..., retain: bool = ..., correlation_id: _Optional[str] = ..., ttl_ms: _Optional[int] = ..., headers: _Optional[_Mapping[str, str]] = ..., wait_for: _Optional[_Union[WaitFor, str]] = ..., wait_timeout_ms: _Optional[int] = ..., require_job: bool = ..., job_topic: _Optional[str] = ..., resend_id: _Optional[str] = ...) -> None: ...

class PublishResponse(_message.Message):
    __slots__ = ["copies", "disks", "duplicate", "error_code", "error_message", "message_id", "missed_groups", "receipts", "subscriber_count", "subscribers_blocked", "subscribers_dropped", "subscribers_waiting", "success", "unconfirmed"]
    COPIES_FIELD_NUMBER: _ClassVar[int]
    DISKS_FIELD_NUMBER: _ClassVar[int]
    DUPLICATE_FIELD_NUMBER: _ClassVar[int]
    ERROR_CODE_FIELD_NUMBER: _ClassVar[int]
    ERROR_MESSAGE_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_ID_FIELD_NUMBER: _ClassVar[int]
    MISSED_GROUPS_FIELD_NUMBER: _ClassVar[int]
    RECEIPTS_FIELD_NUMBER: _ClassVar[int]
    SUBSCRIBERS_BLOCKED_FIELD_NUMBER: _ClassVar[int]
    SUBSCRIBERS_DROPPED_FIELD_NUMBER: _ClassVar[int]
    SUBSCRIBERS_WAITING_FIELD_NUMBER: _ClassVar[int]
    SUBSCRIBER_COUNT_FIELD_NUMBER: _ClassVar[int]
    SUCCESS_FIELD_NUMBER: _ClassVar[int]
    UNCONFIRMED_FIELD_NUMBER: _ClassVar[int]
    copies: int
    disks: int
    duplicate: bool
    error_code: int
    error_message: str
    message_id: str
    missed_groups: _containers.RepeatedScalarFieldContainer[str]
    receipts: _containers.RepeatedCompositeFieldContainer[NodeReceipt]
    subscriber_count: int
    subscribers_blocked: int
    subscribers_dropped: int
    subscribers_waiting: int
    success: bool
    unconfirmed: bool
    def __init__(self, success: bool = ..., message_id: _Optional[str] = ..., subscriber_count: _Optional[int] = ..., error_message: _Optional[str] = ..., subscribers_dropped: _Optional[int] = ..., subscribers_blocked: _Optional[int] = ..., receipts: _Optional[_Iterable[_Union[NodeReceipt, _Mapping]]] = ..., subscribers_waiting: _Optional[int] = ..., error_code: _Optional[int] = ..., copies: _Optional[int] = ..., missed_groups: _Optional[_Iterable[str]] = ..., duplicate: bool = ..., disks: _Optional[int] = ..., unconfirmed: bool = ...) -> None: ...

class RenewTokenRequest(_message.Message):
    __slots__ = ["stream_ids"]
    STREAM_IDS_FIELD_NUMBER: _ClassVar[int]
    stream_ids: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, stream_ids: _Optional[_Iterable[str]] = ...) -> None: ...

class RenewTokenResponse(_message.Message):
    __slots__ = ["not_renewed"]
    NOT_RENEWED_FIELD_NUMBER: _ClassVar[int]
    not_renewed: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, not_renewed: _Optional[_Iterable[str]] = ...) -> None: ...

class RestoreRequest(_message.Message):
    __slots__ = ["messages"]
    MESSAGES_FIELD_NUMBER: _ClassVar[int]
    messages: _containers.RepeatedCompositeFieldContainer[Message]
    def __init__(self, messages: _Optional[_Iterable[_Union[Message, _Mapping]]] = ...) -> None: ...

class RestoreResponse(_message.Message):
    __slots__ = ["versions"]
    VERSIONS_FIELD_NUMBER: _ClassVar[int]
    versions: _containers.RepeatedCompositeFieldContainer[RetainedVersion]
    def __init__(self, versions: _Optional[_Iterable[_Union[RetainedVersion, _Mapping]]] = ...) -> None: ...

class ResumeSubscribeRequest(_message.Message):
    __slots__ = ["last_sequence_per_source", "options", "position", "receive_retained", "subscription_id", "topics"]
    class LastSequencePerSourceEntry(_message.Message):
        __slots__ = ["key", "value"]
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: int
        def __init__(self, key: _Optional[str] = ..., value: _Optional[int] = ...) -> None: ...
    LAST_SEQUENCE_PER_SOURCE_FIELD_NUMBER: _ClassVar[int]
    OPTIONS_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    RECEIVE_RETAINED_FIELD_NUMBER: _ClassVar[int]
    SUBSCRIPTION_ID_FIELD_NUMBER: _ClassVar[int]
    TOPICS_FIELD_NUMBER: _ClassVar[int]
    last_sequence_per_source: _containers.ScalarMap[str, int]
    options: SubscribeRequest
    position: str
    receive_retained: bool
    subscription_id: str
    topics: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, subscription_id: _Optional[str] = ..., topics: _Optional[_Iterable[str]] = ..., receive_retained: bool = ..., options: _Optional[_Union[SubscribeRequest, _Mapping]] = ..., position: _Optional[str] = ..., last_sequence_per_source: _Optional[_Mapping[str, int]] = ...) -> None: ...

class RetainedChange(_message.Message):
    __slots__ = ["kind", "message"]
    KIND_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_FIELD_NUMBER: _ClassVar[int]
    kind: ChangeKind
    message: Message
    def __init__(self, kind: _Optional[_Union[ChangeKind, str]] = ..., message: _Optional[_Union[Message, _Mapping]] = ...) -> None: ...

class RetainedVersion(_message.Message):
    __slots__ = ["cleared", "message_id", "source_node_id", "timestamp_ms"]
    CLEARED_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_ID_FIELD_NUMBER: _ClassVar[int]
    SOURCE_NODE_ID_FIELD_NUMBER: _ClassVar[int]
    TIMESTAMP_MS_FIELD_NUMBER: _ClassVar[int]
    cleared: bool
    message_id: str
    source_node_id: str
    timestamp_ms: int
    def __init__(self, timestamp_ms: _Optional[int] = ..., source_node_id: _Optional[str] = ..., message_id: _Optional[str] = ..., cleared: bool = ...) -> None: ...

class SubscribeRequest(_message.Message):
    __slots__ = ["accept_batches", "accept_positions", "ack_mode", "ack_timeout_ms", "await_interest_ms", "backpressure", "claims_jobs", "client_id", "concurrency", "dead_letter_topic", "durable", "group", "max_buffer_size", "max_deliveries", "max_in_flight", "receive_retained", "topics"]
    ACCEPT_BATCHES_FIELD_NUMBER: _ClassVar[int]
    ACCEPT_POSITIONS_FIELD_NUMBER: _ClassVar[int]
    ACK_MODE_FIELD_NUMBER: _ClassVar[int]
    ACK_TIMEOUT_MS_FIELD_NUMBER: _ClassVar[int]
    AWAIT_INTEREST_MS_FIELD_NUMBER: _ClassVar[int]
    BACKPRESSURE_FIELD_NUMBER: _ClassVar[int]
    CLAIMS_JOBS_FIELD_NUMBER: _ClassVar[int]
    CLIENT_ID_FIELD_NUMBER: _ClassVar[int]
    CONCURRENCY_FIELD_NUMBER: _ClassVar[int]
    DEAD_LETTER_TOPIC_FIELD_NUMBER: _ClassVar[int]
    DURABLE_FIELD_NUMBER: _ClassVar[int]
    GROUP_FIELD_NUMBER: _ClassVar[int]
    MAX_BUFFER_SIZE_FIELD_NUMBER: _ClassVar[int]
    MAX_DELIVERIES_FIELD_NUMBER: _ClassVar[int]
    MAX_IN_FLIGHT_FIELD_NUMBER: _ClassVar[int]
    RECEIVE_RETAINED_FIELD_NUMBER: _ClassVar[int]
    TOPICS_FIELD_NUMBER: _ClassVar[int]
    accept_batches: bool
    accept_positions: bool
    ack_mode: AckMode
    ack_timeout_ms: int
    await_interest_ms: int
    backpressure: Backpressure
    claims_jobs: bool
    client_id: str
    concurrency: int
    dead_letter_topic: str
    durable: str
    group: str
    max_buffer_size: int
    max_deliveries: int
    max_in_flight: int
    receive_retained: bool
    topics: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, topics: _Optional[_Iterable[str]] = ..., client_id: _Optional[str] = ..., receive_retained: bool = ..., max_buffer_size: _Optional[int] = ..., group: _Optional[str] = ..., accept_batches: bool = ..., ack_mode: _Optional[_Union[AckMode, str]] = ..., max_in_flight: _Optional[int] = ..., ack_timeout_ms: _Optional[int] = ..., max_deliveries: _Optional[int] = ..., dead_letter_topic: _Optional[str] = ..., await_interest_ms: _Optional[int] = ..., backpressure: _Optional[_Union[Backpressure, str]] = ..., accept_positions: bool = ..., concurrency: _Optional[int] = ..., durable: _Optional[str] = ..., claims_jobs: bool = ...) -> None: ...

class SubscriptionInfo(_message.Message):
    __slots__ = ["durable", "gap_detected", "gaps", "leases", "members_informed", "members_total", "missed_message_count", "node_id", "position", "replay_started", "subscription_id", "timestamp_ms", "topics"]
    DURABLE_FIELD_NUMBER: _ClassVar[int]
    GAPS_FIELD_NUMBER: _ClassVar[int]
    GAP_DETECTED_FIELD_NUMBER: _ClassVar[int]
    LEASES_FIELD_NUMBER: _ClassVar[int]
    MEMBERS_INFORMED_FIELD_NUMBER: _ClassVar[int]
    MEMBERS_TOTAL_FIELD_NUMBER: _ClassVar[int]
    MISSED_MESSAGE_COUNT_FIELD_NUMBER: _ClassVar[int]
    NODE_ID_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    REPLAY_STARTED_FIELD_NUMBER: _ClassVar[int]
    SUBSCRIPTION_ID_FIELD_NUMBER: _ClassVar[int]
    TIMESTAMP_MS_FIELD_NUMBER: _ClassVar[int]
    TOPICS_FIELD_NUMBER: _ClassVar[int]
    durable: str
    gap_detected: bool
    gaps: _containers.RepeatedCompositeFieldContainer[Gap]
    leases: bool
    members_informed: int
    members_total: int
    missed_message_count: int
    node_id: str
    position: str
    replay_started: bool
    subscription_id: str
    timestamp_ms: int
    topics: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, subscription_id: _Optional[str] = ..., topics: _Optional[_Iterable[str]] = ..., timestamp_ms: _Optional[int] = ..., gap_detected: bool = ..., missed_message_count: _Optional[int] = ..., replay_started: bool = ..., members_total: _Optional[int] = ..., members_informed: _Optional[int] = ..., position: _Optional[str] = ..., node_id: _Optional[str] = ..., leases: bool = ..., gaps: _Optional[_Iterable[_Union[Gap, _Mapping]]] = ..., durable: _Optional[str] = ...) -> None: ...

class UnsubscribeRequest(_message.Message):
    __slots__ = ["drain", "pause", "subscription_id"]
    DRAIN_FIELD_NUMBER: _ClassVar[int]
    PAUSE_FIELD_NUMBER: _ClassVar[int]
    SUBSCRIPTION_ID_FIELD_NUMBER: _ClassVar[int]
    drain: bool
    pause: bool
    subscription_id: str
    def __init__(self, subscription_id: _Optional[str] = ..., pause: bool = ..., drain: bool = ...) -> None: ...

class UnsubscribeResponse(_message.Message):
    __slots__ = ["error_message", "pause_ttl_ms", "success"]
    ERROR_MESSAGE_FIELD_NUMBER: _ClassVar[int]
    PAUSE_TTL_MS_FIELD_NUMBER: _ClassVar[int]
    SUCCESS_FIELD_NUMBER: _ClassVar[int]
    error_message: str
    pause_ttl_ms: int
    success: bool
    def __init__(self, success: bool = ..., error_message: _Optional[str] = ..., pause_ttl_ms: _Optional[int] = ...) -> None: ...

class WatchRetainedRequest(_message.Message):
    __slots__ = ["expects_presence", "filter"]
    EXPECTS_PRESENCE_FIELD_NUMBER: _ClassVar[int]
    FILTER_FIELD_NUMBER: _ClassVar[int]
    expects_presence: bool
    filter: str
    def __init__(self, filter: _Optional[str] = ..., expects_presence: bool = ...) -> None: ...

class WatchRetainedResponse(_message.Message):
    __slots__ = ["caught_up", "changes"]
    CAUGHT_UP_FIELD_NUMBER: _ClassVar[int]
    CHANGES_FIELD_NUMBER: _ClassVar[int]
    caught_up: bool
    changes: _containers.RepeatedCompositeFieldContainer[RetainedChange]
    def __init__(self, changes: _Optional[_Iterable[_Union[RetainedChange, _Mapping]]] = ..., caught_up: bool = ...) -> None: ...

class WaitFor(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class ReceiptOutcome(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class AckMode(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class Backpressure(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []

class ChangeKind(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = []
