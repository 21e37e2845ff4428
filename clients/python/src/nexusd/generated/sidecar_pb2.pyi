from google.protobuf.internal import containers as _containers
from google.protobuf.internal import enum_type_wrapper as _enum_type_wrapper
from google.protobuf import descriptor as _descriptor
from google.protobuf import message as _message
from collections.abc import Iterable as _Iterable, Mapping as _Mapping
from typing import ClassVar as _ClassVar, Optional as _Optional, Union as _Union

DESCRIPTOR: _descriptor.FileDescriptor

class WaitFor(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    WAIT_ACCEPTED: _ClassVar[WaitFor]
    WAIT_DELIVERED: _ClassVar[WaitFor]

class ReceiptOutcome(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    RECEIPT_DELIVERED: _ClassVar[ReceiptOutcome]
    RECEIPT_DROPPED: _ClassVar[ReceiptOutcome]
    RECEIPT_UNREACHABLE: _ClassVar[ReceiptOutcome]
    RECEIPT_TIMED_OUT: _ClassVar[ReceiptOutcome]

class AckMode(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    ACK_NONE: _ClassVar[AckMode]
    ACK_EXPLICIT: _ClassVar[AckMode]

class Backpressure(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    BACKPRESSURE_DEFAULT: _ClassVar[Backpressure]
    BACKPRESSURE_DROP_OLDEST: _ClassVar[Backpressure]
    BACKPRESSURE_DROP_NEWEST: _ClassVar[Backpressure]
    BACKPRESSURE_BLOCK: _ClassVar[Backpressure]

class ChangeKind(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    CHANGE_CURRENT: _ClassVar[ChangeKind]
    CHANGE_SET: _ClassVar[ChangeKind]
    CHANGE_CLEARED: _ClassVar[ChangeKind]
    CHANGE_EXPIRED: _ClassVar[ChangeKind]
    CHANGE_EVICTED: _ClassVar[ChangeKind]
    CHANGE_LEFT: _ClassVar[ChangeKind]

class JobStage(int, metaclass=_enum_type_wrapper.EnumTypeWrapper):
    __slots__ = ()
    JOB_NOT_FOUND: _ClassVar[JobStage]
    JOB_DELAYED: _ClassVar[JobStage]
    JOB_WAITING: _ClassVar[JobStage]
    JOB_RUNNING: _ClassVar[JobStage]
    JOB_FAILED: _ClassVar[JobStage]
    JOB_DONE: _ClassVar[JobStage]
    JOB_CANCELLED: _ClassVar[JobStage]
    JOB_DELETED: _ClassVar[JobStage]
    JOB_EXPIRED: _ClassVar[JobStage]
WAIT_ACCEPTED: WaitFor
WAIT_DELIVERED: WaitFor
RECEIPT_DELIVERED: ReceiptOutcome
RECEIPT_DROPPED: ReceiptOutcome
RECEIPT_UNREACHABLE: ReceiptOutcome
RECEIPT_TIMED_OUT: ReceiptOutcome
ACK_NONE: AckMode
ACK_EXPLICIT: AckMode
BACKPRESSURE_DEFAULT: Backpressure
BACKPRESSURE_DROP_OLDEST: Backpressure
BACKPRESSURE_DROP_NEWEST: Backpressure
BACKPRESSURE_BLOCK: Backpressure
CHANGE_CURRENT: ChangeKind
CHANGE_SET: ChangeKind
CHANGE_CLEARED: ChangeKind
CHANGE_EXPIRED: ChangeKind
CHANGE_EVICTED: ChangeKind
CHANGE_LEFT: ChangeKind
JOB_NOT_FOUND: JobStage
JOB_DELAYED: JobStage
JOB_WAITING: JobStage
JOB_RUNNING: JobStage
JOB_FAILED: JobStage
JOB_DONE: JobStage
JOB_CANCELLED: JobStage
JOB_DELETED: JobStage
JOB_EXPIRED: JobStage

class RenewTokenRequest(_message.Message):
    __slots__ = ("stream_ids",)
    STREAM_IDS_FIELD_NUMBER: _ClassVar[int]
    stream_ids: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, stream_ids: _Optional[_Iterable[str]] = ...) -> None: ...

class RenewTokenResponse(_message.Message):
    __slots__ = ("not_renewed",)
    NOT_RENEWED_FIELD_NUMBER: _ClassVar[int]
    not_renewed: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, not_renewed: _Optional[_Iterable[str]] = ...) -> None: ...

class PublishRequest(_message.Message):
    __slots__ = ("topic", "payload", "content_type", "retain", "correlation_id", "ttl_ms", "headers", "wait_for", "wait_timeout_ms", "require_job", "job_topic", "resend_id")
    class HeadersEntry(_message.Message):
        __slots__ = ("key", "value")
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    PAYLOAD_FIELD_NUMBER: _ClassVar[int]
    CONTENT_TYPE_FIELD_NUMBER: _ClassVar[int]
    RETAIN_FIELD_NUMBER: _ClassVar[int]
    CORRELATION_ID_FIELD_NUMBER: _ClassVar[int]
    TTL_MS_FIELD_NUMBER: _ClassVar[int]
    HEADERS_FIELD_NUMBER: _ClassVar[int]
    WAIT_FOR_FIELD_NUMBER: _ClassVar[int]
    WAIT_TIMEOUT_MS_FIELD_NUMBER: _ClassVar[int]
    REQUIRE_JOB_FIELD_NUMBER: _ClassVar[int]
    JOB_TOPIC_FIELD_NUMBER: _ClassVar[int]
    RESEND_ID_FIELD_NUMBER: _ClassVar[int]
    topic: str
    payload: bytes
    content_type: str
    retain: bool
    correlation_id: str
    ttl_ms: int
    headers: _containers.ScalarMap[str, str]
    wait_for: WaitFor
    wait_timeout_ms: int
    require_job: bool
    job_topic: str
    resend_id: str
    def __init__(self, topic: _Optional[str] = ..., payload: _Optional[bytes] = ..., content_type: _Optional[str] = ..., retain: _Optional[bool] = ..., correlation_id: _Optional[str] = ..., ttl_ms: _Optional[int] = ..., headers: _Optional[_Mapping[str, str]] = ..., wait_for: _Optional[_Union[WaitFor, str]] = ..., wait_timeout_ms: _Optional[int] = ..., require_job: _Optional[bool] = ..., job_topic: _Optional[str] = ..., resend_id: _Optional[str] = ...) -> None: ...

class NodeReceipt(_message.Message):
    __slots__ = ("node_id", "node_name", "outcome", "subscribers", "dropped")
    NODE_ID_FIELD_NUMBER: _ClassVar[int]
    NODE_NAME_FIELD_NUMBER: _ClassVar[int]
    OUTCOME_FIELD_NUMBER: _ClassVar[int]
    SUBSCRIBERS_FIELD_NUMBER: _ClassVar[int]
    DROPPED_FIELD_NUMBER: _ClassVar[int]
    node_id: str
    node_name: str
    outcome: ReceiptOutcome
    subscribers: int
    dropped: int
    def __init__(self, node_id: _Optional[str] = ..., node_name: _Optional[str] = ..., outcome: _Optional[_Union[ReceiptOutcome, str]] = ..., subscribers: _Optional[int] = ..., dropped: _Optional[int] = ...) -> None: ...

class PublishResponse(_message.Message):
    __slots__ = ("success", "message_id", "subscriber_count", "error_message", "subscribers_dropped", "subscribers_blocked", "receipts", "subscribers_waiting", "error_code", "copies", "missed_groups", "duplicate", "disks", "unconfirmed")
    SUCCESS_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_ID_FIELD_NUMBER: _ClassVar[int]
    SUBSCRIBER_COUNT_FIELD_NUMBER: _ClassVar[int]
    ERROR_MESSAGE_FIELD_NUMBER: _ClassVar[int]
    SUBSCRIBERS_DROPPED_FIELD_NUMBER: _ClassVar[int]
    SUBSCRIBERS_BLOCKED_FIELD_NUMBER: _ClassVar[int]
    RECEIPTS_FIELD_NUMBER: _ClassVar[int]
    SUBSCRIBERS_WAITING_FIELD_NUMBER: _ClassVar[int]
    ERROR_CODE_FIELD_NUMBER: _ClassVar[int]
    COPIES_FIELD_NUMBER: _ClassVar[int]
    MISSED_GROUPS_FIELD_NUMBER: _ClassVar[int]
    DUPLICATE_FIELD_NUMBER: _ClassVar[int]
    DISKS_FIELD_NUMBER: _ClassVar[int]
    UNCONFIRMED_FIELD_NUMBER: _ClassVar[int]
    success: bool
    message_id: str
    subscriber_count: int
    error_message: str
    subscribers_dropped: int
    subscribers_blocked: int
    receipts: _containers.RepeatedCompositeFieldContainer[NodeReceipt]
    subscribers_waiting: int
    error_code: int
    copies: int
    missed_groups: _containers.RepeatedScalarFieldContainer[str]
    duplicate: bool
    disks: int
    unconfirmed: bool
    def __init__(self, success: _Optional[bool] = ..., message_id: _Optional[str] = ..., subscriber_count: _Optional[int] = ..., error_message: _Optional[str] = ..., subscribers_dropped: _Optional[int] = ..., subscribers_blocked: _Optional[int] = ..., receipts: _Optional[_Iterable[_Union[NodeReceipt, _Mapping]]] = ..., subscribers_waiting: _Optional[int] = ..., error_code: _Optional[int] = ..., copies: _Optional[int] = ..., missed_groups: _Optional[_Iterable[str]] = ..., duplicate: _Optional[bool] = ..., disks: _Optional[int] = ..., unconfirmed: _Optional[bool] = ...) -> None: ...

class SubscribeRequest(_message.Message):
    __slots__ = ("topics", "client_id", "receive_retained", "max_buffer_size", "group", "accept_batches", "ack_mode", "max_in_flight", "ack_timeout_ms", "max_deliveries", "dead_letter_topic", "await_interest_ms", "backpressure", "accept_positions", "concurrency", "durable", "claims_jobs")
    TOPICS_FIELD_NUMBER: _ClassVar[int]
    CLIENT_ID_FIELD_NUMBER: _ClassVar[int]
    RECEIVE_RETAINED_FIELD_NUMBER: _ClassVar[int]
    MAX_BUFFER_SIZE_FIELD_NUMBER: _ClassVar[int]
    GROUP_FIELD_NUMBER: _ClassVar[int]
    ACCEPT_BATCHES_FIELD_NUMBER: _ClassVar[int]
    ACK_MODE_FIELD_NUMBER: _ClassVar[int]
    MAX_IN_FLIGHT_FIELD_NUMBER: _ClassVar[int]
    ACK_TIMEOUT_MS_FIELD_NUMBER: _ClassVar[int]
    MAX_DELIVERIES_FIELD_NUMBER: _ClassVar[int]
    DEAD_LETTER_TOPIC_FIELD_NUMBER: _ClassVar[int]
    AWAIT_INTEREST_MS_FIELD_NUMBER: _ClassVar[int]
    BACKPRESSURE_FIELD_NUMBER: _ClassVar[int]
    ACCEPT_POSITIONS_FIELD_NUMBER: _ClassVar[int]
    CONCURRENCY_FIELD_NUMBER: _ClassVar[int]
    DURABLE_FIELD_NUMBER: _ClassVar[int]
    CLAIMS_JOBS_FIELD_NUMBER: _ClassVar[int]
    topics: _containers.RepeatedScalarFieldContainer[str]
    client_id: str
    receive_retained: bool
    max_buffer_size: int
    group: str
    accept_batches: bool
    ack_mode: AckMode
    max_in_flight: int
    ack_timeout_ms: int
    max_deliveries: int
    dead_letter_topic: str
    await_interest_ms: int
    backpressure: Backpressure
    accept_positions: bool
    concurrency: int
    durable: str
    claims_jobs: bool
    def __init__(self, topics: _Optional[_Iterable[str]] = ..., client_id: _Optional[str] = ..., receive_retained: _Optional[bool] = ..., max_buffer_size: _Optional[int] = ..., group: _Optional[str] = ..., accept_batches: _Optional[bool] = ..., ack_mode: _Optional[_Union[AckMode, str]] = ..., max_in_flight: _Optional[int] = ..., ack_timeout_ms: _Optional[int] = ..., max_deliveries: _Optional[int] = ..., dead_letter_topic: _Optional[str] = ..., await_interest_ms: _Optional[int] = ..., backpressure: _Optional[_Union[Backpressure, str]] = ..., accept_positions: _Optional[bool] = ..., concurrency: _Optional[int] = ..., durable: _Optional[str] = ..., claims_jobs: _Optional[bool] = ...) -> None: ...

class ResumeSubscribeRequest(_message.Message):
    __slots__ = ("subscription_id", "topics", "receive_retained", "options", "position", "last_sequence_per_source")
    class LastSequencePerSourceEntry(_message.Message):
        __slots__ = ("key", "value")
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: int
        def __init__(self, key: _Optional[str] = ..., value: _Optional[int] = ...) -> None: ...
    SUBSCRIPTION_ID_FIELD_NUMBER: _ClassVar[int]
    TOPICS_FIELD_NUMBER: _ClassVar[int]
    RECEIVE_RETAINED_FIELD_NUMBER: _ClassVar[int]
    OPTIONS_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    LAST_SEQUENCE_PER_SOURCE_FIELD_NUMBER: _ClassVar[int]
    subscription_id: str
    topics: _containers.RepeatedScalarFieldContainer[str]
    receive_retained: bool
    options: SubscribeRequest
    position: str
    last_sequence_per_source: _containers.ScalarMap[str, int]
    def __init__(self, subscription_id: _Optional[str] = ..., topics: _Optional[_Iterable[str]] = ..., receive_retained: _Optional[bool] = ..., options: _Optional[_Union[SubscribeRequest, _Mapping]] = ..., position: _Optional[str] = ..., last_sequence_per_source: _Optional[_Mapping[str, int]] = ...) -> None: ...

class MessageEvent(_message.Message):
    __slots__ = ("subscription_info", "message", "retained_message", "heartbeat", "replay_message", "backpressure_warning", "message_batch", "gap", "cancelled_jobs")
    SUBSCRIPTION_INFO_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_FIELD_NUMBER: _ClassVar[int]
    RETAINED_MESSAGE_FIELD_NUMBER: _ClassVar[int]
    HEARTBEAT_FIELD_NUMBER: _ClassVar[int]
    REPLAY_MESSAGE_FIELD_NUMBER: _ClassVar[int]
    BACKPRESSURE_WARNING_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_BATCH_FIELD_NUMBER: _ClassVar[int]
    GAP_FIELD_NUMBER: _ClassVar[int]
    CANCELLED_JOBS_FIELD_NUMBER: _ClassVar[int]
    subscription_info: SubscriptionInfo
    message: Message
    retained_message: Message
    heartbeat: Heartbeat
    replay_message: Message
    backpressure_warning: BackpressureWarning
    message_batch: MessageBatch
    gap: Gap
    cancelled_jobs: CancelledJobs
    def __init__(self, subscription_info: _Optional[_Union[SubscriptionInfo, _Mapping]] = ..., message: _Optional[_Union[Message, _Mapping]] = ..., retained_message: _Optional[_Union[Message, _Mapping]] = ..., heartbeat: _Optional[_Union[Heartbeat, _Mapping]] = ..., replay_message: _Optional[_Union[Message, _Mapping]] = ..., backpressure_warning: _Optional[_Union[BackpressureWarning, _Mapping]] = ..., message_batch: _Optional[_Union[MessageBatch, _Mapping]] = ..., gap: _Optional[_Union[Gap, _Mapping]] = ..., cancelled_jobs: _Optional[_Union[CancelledJobs, _Mapping]] = ...) -> None: ...

class SubscriptionInfo(_message.Message):
    __slots__ = ("subscription_id", "topics", "timestamp_ms", "gap_detected", "missed_message_count", "replay_started", "members_total", "members_informed", "position", "node_id", "leases", "gaps", "durable")
    SUBSCRIPTION_ID_FIELD_NUMBER: _ClassVar[int]
    TOPICS_FIELD_NUMBER: _ClassVar[int]
    TIMESTAMP_MS_FIELD_NUMBER: _ClassVar[int]
    GAP_DETECTED_FIELD_NUMBER: _ClassVar[int]
    MISSED_MESSAGE_COUNT_FIELD_NUMBER: _ClassVar[int]
    REPLAY_STARTED_FIELD_NUMBER: _ClassVar[int]
    MEMBERS_TOTAL_FIELD_NUMBER: _ClassVar[int]
    MEMBERS_INFORMED_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    NODE_ID_FIELD_NUMBER: _ClassVar[int]
    LEASES_FIELD_NUMBER: _ClassVar[int]
    GAPS_FIELD_NUMBER: _ClassVar[int]
    DURABLE_FIELD_NUMBER: _ClassVar[int]
    subscription_id: str
    topics: _containers.RepeatedScalarFieldContainer[str]
    timestamp_ms: int
    gap_detected: bool
    missed_message_count: int
    replay_started: bool
    members_total: int
    members_informed: int
    position: str
    node_id: str
    leases: bool
    gaps: _containers.RepeatedCompositeFieldContainer[Gap]
    durable: str
    def __init__(self, subscription_id: _Optional[str] = ..., topics: _Optional[_Iterable[str]] = ..., timestamp_ms: _Optional[int] = ..., gap_detected: _Optional[bool] = ..., missed_message_count: _Optional[int] = ..., replay_started: _Optional[bool] = ..., members_total: _Optional[int] = ..., members_informed: _Optional[int] = ..., position: _Optional[str] = ..., node_id: _Optional[str] = ..., leases: _Optional[bool] = ..., gaps: _Optional[_Iterable[_Union[Gap, _Mapping]]] = ..., durable: _Optional[str] = ...) -> None: ...

class Message(_message.Message):
    __slots__ = ("message_id", "topic", "payload", "content_type", "timestamp_ms", "source_node_id", "correlation_id", "headers", "delivery_id", "delivery_count", "retained", "ttl_ms", "source_sequence")
    class HeadersEntry(_message.Message):
        __slots__ = ("key", "value")
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    MESSAGE_ID_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    PAYLOAD_FIELD_NUMBER: _ClassVar[int]
    CONTENT_TYPE_FIELD_NUMBER: _ClassVar[int]
    TIMESTAMP_MS_FIELD_NUMBER: _ClassVar[int]
    SOURCE_NODE_ID_FIELD_NUMBER: _ClassVar[int]
    CORRELATION_ID_FIELD_NUMBER: _ClassVar[int]
    HEADERS_FIELD_NUMBER: _ClassVar[int]
    DELIVERY_ID_FIELD_NUMBER: _ClassVar[int]
    DELIVERY_COUNT_FIELD_NUMBER: _ClassVar[int]
    RETAINED_FIELD_NUMBER: _ClassVar[int]
    TTL_MS_FIELD_NUMBER: _ClassVar[int]
    SOURCE_SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    message_id: str
    topic: str
    payload: bytes
    content_type: str
    timestamp_ms: int
    source_node_id: str
    correlation_id: str
    headers: _containers.ScalarMap[str, str]
    delivery_id: int
    delivery_count: int
    retained: bool
    ttl_ms: int
    source_sequence: int
    def __init__(self, message_id: _Optional[str] = ..., topic: _Optional[str] = ..., payload: _Optional[bytes] = ..., content_type: _Optional[str] = ..., timestamp_ms: _Optional[int] = ..., source_node_id: _Optional[str] = ..., correlation_id: _Optional[str] = ..., headers: _Optional[_Mapping[str, str]] = ..., delivery_id: _Optional[int] = ..., delivery_count: _Optional[int] = ..., retained: _Optional[bool] = ..., ttl_ms: _Optional[int] = ..., source_sequence: _Optional[int] = ...) -> None: ...

class RestoreRequest(_message.Message):
    __slots__ = ("messages",)
    MESSAGES_FIELD_NUMBER: _ClassVar[int]
    messages: _containers.RepeatedCompositeFieldContainer[Message]
    def __init__(self, messages: _Optional[_Iterable[_Union[Message, _Mapping]]] = ...) -> None: ...

class RestoreResponse(_message.Message):
    __slots__ = ("versions",)
    VERSIONS_FIELD_NUMBER: _ClassVar[int]
    versions: _containers.RepeatedCompositeFieldContainer[RetainedVersion]
    def __init__(self, versions: _Optional[_Iterable[_Union[RetainedVersion, _Mapping]]] = ...) -> None: ...

class RetainedVersion(_message.Message):
    __slots__ = ("timestamp_ms", "source_node_id", "message_id", "cleared")
    TIMESTAMP_MS_FIELD_NUMBER: _ClassVar[int]
    SOURCE_NODE_ID_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_ID_FIELD_NUMBER: _ClassVar[int]
    CLEARED_FIELD_NUMBER: _ClassVar[int]
    timestamp_ms: int
    source_node_id: str
    message_id: str
    cleared: bool
    def __init__(self, timestamp_ms: _Optional[int] = ..., source_node_id: _Optional[str] = ..., message_id: _Optional[str] = ..., cleared: _Optional[bool] = ...) -> None: ...

class AckRequest(_message.Message):
    __slots__ = ("subscription_id", "delivery_ids", "up_to", "rejected", "redelivery_delay_ms", "released", "extended", "extension_ms", "concurrency", "prefetch", "give_up", "error", "stop_responses", "release_delay_ms", "timed_out", "still_running", "overdue_handlers", "blocked_after", "claims", "results", "progress")
    SUBSCRIPTION_ID_FIELD_NUMBER: _ClassVar[int]
    DELIVERY_IDS_FIELD_NUMBER: _ClassVar[int]
    UP_TO_FIELD_NUMBER: _ClassVar[int]
    REJECTED_FIELD_NUMBER: _ClassVar[int]
    REDELIVERY_DELAY_MS_FIELD_NUMBER: _ClassVar[int]
    RELEASED_FIELD_NUMBER: _ClassVar[int]
    EXTENDED_FIELD_NUMBER: _ClassVar[int]
    EXTENSION_MS_FIELD_NUMBER: _ClassVar[int]
    CONCURRENCY_FIELD_NUMBER: _ClassVar[int]
    PREFETCH_FIELD_NUMBER: _ClassVar[int]
    GIVE_UP_FIELD_NUMBER: _ClassVar[int]
    ERROR_FIELD_NUMBER: _ClassVar[int]
    STOP_RESPONSES_FIELD_NUMBER: _ClassVar[int]
    RELEASE_DELAY_MS_FIELD_NUMBER: _ClassVar[int]
    TIMED_OUT_FIELD_NUMBER: _ClassVar[int]
    STILL_RUNNING_FIELD_NUMBER: _ClassVar[int]
    OVERDUE_HANDLERS_FIELD_NUMBER: _ClassVar[int]
    BLOCKED_AFTER_FIELD_NUMBER: _ClassVar[int]
    CLAIMS_FIELD_NUMBER: _ClassVar[int]
    RESULTS_FIELD_NUMBER: _ClassVar[int]
    PROGRESS_FIELD_NUMBER: _ClassVar[int]
    subscription_id: str
    delivery_ids: _containers.RepeatedScalarFieldContainer[int]
    up_to: int
    rejected: _containers.RepeatedScalarFieldContainer[int]
    redelivery_delay_ms: int
    released: _containers.RepeatedScalarFieldContainer[int]
    extended: _containers.RepeatedScalarFieldContainer[int]
    extension_ms: int
    concurrency: int
    prefetch: int
    give_up: bool
    error: str
    stop_responses: bool
    release_delay_ms: int
    timed_out: bool
    still_running: bool
    overdue_handlers: int
    blocked_after: int
    claims: _containers.RepeatedCompositeFieldContainer[JobClaim]
    results: _containers.RepeatedCompositeFieldContainer[JobOutput]
    progress: _containers.RepeatedCompositeFieldContainer[JobOutput]
    def __init__(self, subscription_id: _Optional[str] = ..., delivery_ids: _Optional[_Iterable[int]] = ..., up_to: _Optional[int] = ..., rejected: _Optional[_Iterable[int]] = ..., redelivery_delay_ms: _Optional[int] = ..., released: _Optional[_Iterable[int]] = ..., extended: _Optional[_Iterable[int]] = ..., extension_ms: _Optional[int] = ..., concurrency: _Optional[int] = ..., prefetch: _Optional[int] = ..., give_up: _Optional[bool] = ..., error: _Optional[str] = ..., stop_responses: _Optional[bool] = ..., release_delay_ms: _Optional[int] = ..., timed_out: _Optional[bool] = ..., still_running: _Optional[bool] = ..., overdue_handlers: _Optional[int] = ..., blocked_after: _Optional[int] = ..., claims: _Optional[_Iterable[_Union[JobClaim, _Mapping]]] = ..., results: _Optional[_Iterable[_Union[JobOutput, _Mapping]]] = ..., progress: _Optional[_Iterable[_Union[JobOutput, _Mapping]]] = ...) -> None: ...

class JobOutput(_message.Message):
    __slots__ = ("payload", "content_type", "delivery_id")
    PAYLOAD_FIELD_NUMBER: _ClassVar[int]
    CONTENT_TYPE_FIELD_NUMBER: _ClassVar[int]
    DELIVERY_ID_FIELD_NUMBER: _ClassVar[int]
    payload: bytes
    content_type: str
    delivery_id: int
    def __init__(self, payload: _Optional[bytes] = ..., content_type: _Optional[str] = ..., delivery_id: _Optional[int] = ...) -> None: ...

class CancelledJobs(_message.Message):
    __slots__ = ("delivery_ids",)
    DELIVERY_IDS_FIELD_NUMBER: _ClassVar[int]
    delivery_ids: _containers.RepeatedScalarFieldContainer[int]
    def __init__(self, delivery_ids: _Optional[_Iterable[int]] = ...) -> None: ...

class JobClaim(_message.Message):
    __slots__ = ("source_node_id", "source_sequence", "delivery_count", "rejected")
    SOURCE_NODE_ID_FIELD_NUMBER: _ClassVar[int]
    SOURCE_SEQUENCE_FIELD_NUMBER: _ClassVar[int]
    DELIVERY_COUNT_FIELD_NUMBER: _ClassVar[int]
    REJECTED_FIELD_NUMBER: _ClassVar[int]
    source_node_id: str
    source_sequence: int
    delivery_count: int
    rejected: bool
    def __init__(self, source_node_id: _Optional[str] = ..., source_sequence: _Optional[int] = ..., delivery_count: _Optional[int] = ..., rejected: _Optional[bool] = ...) -> None: ...

class AckResponse(_message.Message):
    __slots__ = ("accepted", "unknown", "last")
    ACCEPTED_FIELD_NUMBER: _ClassVar[int]
    UNKNOWN_FIELD_NUMBER: _ClassVar[int]
    LAST_FIELD_NUMBER: _ClassVar[int]
    accepted: int
    unknown: int
    last: bool
    def __init__(self, accepted: _Optional[int] = ..., unknown: _Optional[int] = ..., last: _Optional[bool] = ...) -> None: ...

class PublishBatch(_message.Message):
    __slots__ = ("requests",)
    REQUESTS_FIELD_NUMBER: _ClassVar[int]
    requests: _containers.RepeatedCompositeFieldContainer[PublishRequest]
    def __init__(self, requests: _Optional[_Iterable[_Union[PublishRequest, _Mapping]]] = ...) -> None: ...

class PublishBatchResponse(_message.Message):
    __slots__ = ("responses",)
    RESPONSES_FIELD_NUMBER: _ClassVar[int]
    responses: _containers.RepeatedCompositeFieldContainer[PublishResponse]
    def __init__(self, responses: _Optional[_Iterable[_Union[PublishResponse, _Mapping]]] = ...) -> None: ...

class MessageBatch(_message.Message):
    __slots__ = ("messages",)
    MESSAGES_FIELD_NUMBER: _ClassVar[int]
    messages: _containers.RepeatedCompositeFieldContainer[Message]
    def __init__(self, messages: _Optional[_Iterable[_Union[Message, _Mapping]]] = ...) -> None: ...

class Heartbeat(_message.Message):
    __slots__ = ("timestamp_ms", "position")
    TIMESTAMP_MS_FIELD_NUMBER: _ClassVar[int]
    POSITION_FIELD_NUMBER: _ClassVar[int]
    timestamp_ms: int
    position: str
    def __init__(self, timestamp_ms: _Optional[int] = ..., position: _Optional[str] = ...) -> None: ...

class Gap(_message.Message):
    __slots__ = ("reason", "source_node_id", "from_ms", "until_ms")
    REASON_FIELD_NUMBER: _ClassVar[int]
    SOURCE_NODE_ID_FIELD_NUMBER: _ClassVar[int]
    FROM_MS_FIELD_NUMBER: _ClassVar[int]
    UNTIL_MS_FIELD_NUMBER: _ClassVar[int]
    reason: str
    source_node_id: str
    from_ms: int
    until_ms: int
    def __init__(self, reason: _Optional[str] = ..., source_node_id: _Optional[str] = ..., from_ms: _Optional[int] = ..., until_ms: _Optional[int] = ...) -> None: ...

class BackpressureWarning(_message.Message):
    __slots__ = ("messages_dropped", "queue_depth", "queue_limit", "reason", "messages_expired", "oldest_message_age_ms")
    MESSAGES_DROPPED_FIELD_NUMBER: _ClassVar[int]
    QUEUE_DEPTH_FIELD_NUMBER: _ClassVar[int]
    QUEUE_LIMIT_FIELD_NUMBER: _ClassVar[int]
    REASON_FIELD_NUMBER: _ClassVar[int]
    MESSAGES_EXPIRED_FIELD_NUMBER: _ClassVar[int]
    OLDEST_MESSAGE_AGE_MS_FIELD_NUMBER: _ClassVar[int]
    messages_dropped: int
    queue_depth: int
    queue_limit: int
    reason: str
    messages_expired: int
    oldest_message_age_ms: int
    def __init__(self, messages_dropped: _Optional[int] = ..., queue_depth: _Optional[int] = ..., queue_limit: _Optional[int] = ..., reason: _Optional[str] = ..., messages_expired: _Optional[int] = ..., oldest_message_age_ms: _Optional[int] = ...) -> None: ...

class UnsubscribeRequest(_message.Message):
    __slots__ = ("subscription_id", "pause", "drain")
    SUBSCRIPTION_ID_FIELD_NUMBER: _ClassVar[int]
    PAUSE_FIELD_NUMBER: _ClassVar[int]
    DRAIN_FIELD_NUMBER: _ClassVar[int]
    subscription_id: str
    pause: bool
    drain: bool
    def __init__(self, subscription_id: _Optional[str] = ..., pause: _Optional[bool] = ..., drain: _Optional[bool] = ...) -> None: ...

class UnsubscribeResponse(_message.Message):
    __slots__ = ("success", "error_message", "pause_ttl_ms")
    SUCCESS_FIELD_NUMBER: _ClassVar[int]
    ERROR_MESSAGE_FIELD_NUMBER: _ClassVar[int]
    PAUSE_TTL_MS_FIELD_NUMBER: _ClassVar[int]
    success: bool
    error_message: str
    pause_ttl_ms: int
    def __init__(self, success: _Optional[bool] = ..., error_message: _Optional[str] = ..., pause_ttl_ms: _Optional[int] = ...) -> None: ...

class GetTopicsRequest(_message.Message):
    __slots__ = ("include_counts",)
    INCLUDE_COUNTS_FIELD_NUMBER: _ClassVar[int]
    include_counts: bool
    def __init__(self, include_counts: _Optional[bool] = ...) -> None: ...

class GetTopicsResponse(_message.Message):
    __slots__ = ("topics", "omitted")
    class TopicsEntry(_message.Message):
        __slots__ = ("key", "value")
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: int
        def __init__(self, key: _Optional[str] = ..., value: _Optional[int] = ...) -> None: ...
    TOPICS_FIELD_NUMBER: _ClassVar[int]
    OMITTED_FIELD_NUMBER: _ClassVar[int]
    topics: _containers.ScalarMap[str, int]
    omitted: int
    def __init__(self, topics: _Optional[_Mapping[str, int]] = ..., omitted: _Optional[int] = ...) -> None: ...

class GetPeersRequest(_message.Message):
    __slots__ = ("include_state",)
    INCLUDE_STATE_FIELD_NUMBER: _ClassVar[int]
    include_state: bool
    def __init__(self, include_state: _Optional[bool] = ...) -> None: ...

class GetPeersResponse(_message.Message):
    __slots__ = ("peers", "omitted")
    PEERS_FIELD_NUMBER: _ClassVar[int]
    OMITTED_FIELD_NUMBER: _ClassVar[int]
    peers: _containers.RepeatedCompositeFieldContainer[PeerInfo]
    omitted: int
    def __init__(self, peers: _Optional[_Iterable[_Union[PeerInfo, _Mapping]]] = ..., omitted: _Optional[int] = ...) -> None: ...

class PeerInfo(_message.Message):
    __slots__ = ("instance_uuid", "endpoint", "last_seen_ms", "cluster_id", "topic_state_hash", "topics", "status")
    INSTANCE_UUID_FIELD_NUMBER: _ClassVar[int]
    ENDPOINT_FIELD_NUMBER: _ClassVar[int]
    LAST_SEEN_MS_FIELD_NUMBER: _ClassVar[int]
    CLUSTER_ID_FIELD_NUMBER: _ClassVar[int]
    TOPIC_STATE_HASH_FIELD_NUMBER: _ClassVar[int]
    TOPICS_FIELD_NUMBER: _ClassVar[int]
    STATUS_FIELD_NUMBER: _ClassVar[int]
    instance_uuid: str
    endpoint: str
    last_seen_ms: int
    cluster_id: str
    topic_state_hash: int
    topics: _containers.RepeatedScalarFieldContainer[str]
    status: str
    def __init__(self, instance_uuid: _Optional[str] = ..., endpoint: _Optional[str] = ..., last_seen_ms: _Optional[int] = ..., cluster_id: _Optional[str] = ..., topic_state_hash: _Optional[int] = ..., topics: _Optional[_Iterable[str]] = ..., status: _Optional[str] = ...) -> None: ...

class GetRetainedRequest(_message.Message):
    __slots__ = ("topic",)
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    topic: str
    def __init__(self, topic: _Optional[str] = ...) -> None: ...

class GetRetainedResponse(_message.Message):
    __slots__ = ("message",)
    MESSAGE_FIELD_NUMBER: _ClassVar[int]
    message: Message
    def __init__(self, message: _Optional[_Union[Message, _Mapping]] = ...) -> None: ...

class ListRetainedRequest(_message.Message):
    __slots__ = ("filter", "after", "limit")
    FILTER_FIELD_NUMBER: _ClassVar[int]
    AFTER_FIELD_NUMBER: _ClassVar[int]
    LIMIT_FIELD_NUMBER: _ClassVar[int]
    filter: str
    after: str
    limit: int
    def __init__(self, filter: _Optional[str] = ..., after: _Optional[str] = ..., limit: _Optional[int] = ...) -> None: ...

class ListRetainedResponse(_message.Message):
    __slots__ = ("messages", "more")
    MESSAGES_FIELD_NUMBER: _ClassVar[int]
    MORE_FIELD_NUMBER: _ClassVar[int]
    messages: _containers.RepeatedCompositeFieldContainer[Message]
    more: bool
    def __init__(self, messages: _Optional[_Iterable[_Union[Message, _Mapping]]] = ..., more: _Optional[bool] = ...) -> None: ...

class WatchRetainedRequest(_message.Message):
    __slots__ = ("filter", "expects_presence")
    FILTER_FIELD_NUMBER: _ClassVar[int]
    EXPECTS_PRESENCE_FIELD_NUMBER: _ClassVar[int]
    filter: str
    expects_presence: bool
    def __init__(self, filter: _Optional[str] = ..., expects_presence: _Optional[bool] = ...) -> None: ...

class WatchRetainedResponse(_message.Message):
    __slots__ = ("changes", "caught_up")
    CHANGES_FIELD_NUMBER: _ClassVar[int]
    CAUGHT_UP_FIELD_NUMBER: _ClassVar[int]
    changes: _containers.RepeatedCompositeFieldContainer[RetainedChange]
    caught_up: bool
    def __init__(self, changes: _Optional[_Iterable[_Union[RetainedChange, _Mapping]]] = ..., caught_up: _Optional[bool] = ...) -> None: ...

class RetainedChange(_message.Message):
    __slots__ = ("kind", "message")
    KIND_FIELD_NUMBER: _ClassVar[int]
    MESSAGE_FIELD_NUMBER: _ClassVar[int]
    kind: ChangeKind
    message: Message
    def __init__(self, kind: _Optional[_Union[ChangeKind, str]] = ..., message: _Optional[_Union[Message, _Mapping]] = ...) -> None: ...

class AnnounceRequest(_message.Message):
    __slots__ = ("topic", "payload", "content_type", "headers", "holder", "holder_id")
    class HeadersEntry(_message.Message):
        __slots__ = ("key", "value")
        KEY_FIELD_NUMBER: _ClassVar[int]
        VALUE_FIELD_NUMBER: _ClassVar[int]
        key: str
        value: str
        def __init__(self, key: _Optional[str] = ..., value: _Optional[str] = ...) -> None: ...
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    PAYLOAD_FIELD_NUMBER: _ClassVar[int]
    CONTENT_TYPE_FIELD_NUMBER: _ClassVar[int]
    HEADERS_FIELD_NUMBER: _ClassVar[int]
    HOLDER_FIELD_NUMBER: _ClassVar[int]
    HOLDER_ID_FIELD_NUMBER: _ClassVar[int]
    topic: str
    payload: bytes
    content_type: str
    headers: _containers.ScalarMap[str, str]
    holder: str
    holder_id: str
    def __init__(self, topic: _Optional[str] = ..., payload: _Optional[bytes] = ..., content_type: _Optional[str] = ..., headers: _Optional[_Mapping[str, str]] = ..., holder: _Optional[str] = ..., holder_id: _Optional[str] = ...) -> None: ...

class AnnounceResponse(_message.Message):
    __slots__ = ("message_id",)
    MESSAGE_ID_FIELD_NUMBER: _ClassVar[int]
    message_id: str
    def __init__(self, message_id: _Optional[str] = ...) -> None: ...

class ListDurablesRequest(_message.Message):
    __slots__ = ("prefix",)
    PREFIX_FIELD_NUMBER: _ClassVar[int]
    prefix: str
    def __init__(self, prefix: _Optional[str] = ...) -> None: ...

class ListDurablesResponse(_message.Message):
    __slots__ = ("away", "connected")
    AWAY_FIELD_NUMBER: _ClassVar[int]
    CONNECTED_FIELD_NUMBER: _ClassVar[int]
    away: _containers.RepeatedScalarFieldContainer[str]
    connected: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, away: _Optional[_Iterable[str]] = ..., connected: _Optional[_Iterable[str]] = ...) -> None: ...

class BacklogRequest(_message.Message):
    __slots__ = ("group", "filter")
    GROUP_FIELD_NUMBER: _ClassVar[int]
    FILTER_FIELD_NUMBER: _ClassVar[int]
    group: str
    filter: str
    def __init__(self, group: _Optional[str] = ..., filter: _Optional[str] = ...) -> None: ...

class BacklogResponse(_message.Message):
    __slots__ = ("waiting", "delayed", "running", "failed", "workers", "partial")
    WAITING_FIELD_NUMBER: _ClassVar[int]
    DELAYED_FIELD_NUMBER: _ClassVar[int]
    RUNNING_FIELD_NUMBER: _ClassVar[int]
    FAILED_FIELD_NUMBER: _ClassVar[int]
    WORKERS_FIELD_NUMBER: _ClassVar[int]
    PARTIAL_FIELD_NUMBER: _ClassVar[int]
    waiting: int
    delayed: int
    running: int
    failed: int
    workers: int
    partial: bool
    def __init__(self, waiting: _Optional[int] = ..., delayed: _Optional[int] = ..., running: _Optional[int] = ..., failed: _Optional[int] = ..., workers: _Optional[int] = ..., partial: _Optional[bool] = ...) -> None: ...

class JobRequest(_message.Message):
    __slots__ = ("id",)
    ID_FIELD_NUMBER: _ClassVar[int]
    id: str
    def __init__(self, id: _Optional[str] = ...) -> None: ...

class TrackedJob(_message.Message):
    __slots__ = ("id", "state", "topic", "group", "attempts", "error", "published_ms", "due_ms", "started_ms", "ended_ms", "kept_until_ms", "stopping", "progress", "result")
    ID_FIELD_NUMBER: _ClassVar[int]
    STATE_FIELD_NUMBER: _ClassVar[int]
    TOPIC_FIELD_NUMBER: _ClassVar[int]
    GROUP_FIELD_NUMBER: _ClassVar[int]
    ATTEMPTS_FIELD_NUMBER: _ClassVar[int]
    ERROR_FIELD_NUMBER: _ClassVar[int]
    PUBLISHED_MS_FIELD_NUMBER: _ClassVar[int]
    DUE_MS_FIELD_NUMBER: _ClassVar[int]
    STARTED_MS_FIELD_NUMBER: _ClassVar[int]
    ENDED_MS_FIELD_NUMBER: _ClassVar[int]
    KEPT_UNTIL_MS_FIELD_NUMBER: _ClassVar[int]
    STOPPING_FIELD_NUMBER: _ClassVar[int]
    PROGRESS_FIELD_NUMBER: _ClassVar[int]
    RESULT_FIELD_NUMBER: _ClassVar[int]
    id: str
    state: JobStage
    topic: str
    group: str
    attempts: int
    error: str
    published_ms: int
    due_ms: int
    started_ms: int
    ended_ms: int
    kept_until_ms: int
    stopping: bool
    progress: JobOutput
    result: JobOutput
    def __init__(self, id: _Optional[str] = ..., state: _Optional[_Union[JobStage, str]] = ..., topic: _Optional[str] = ..., group: _Optional[str] = ..., attempts: _Optional[int] = ..., error: _Optional[str] = ..., published_ms: _Optional[int] = ..., due_ms: _Optional[int] = ..., started_ms: _Optional[int] = ..., ended_ms: _Optional[int] = ..., kept_until_ms: _Optional[int] = ..., stopping: _Optional[bool] = ..., progress: _Optional[_Union[JobOutput, _Mapping]] = ..., result: _Optional[_Union[JobOutput, _Mapping]] = ...) -> None: ...

class WatchJobsRequest(_message.Message):
    __slots__ = ("add", "remove")
    ADD_FIELD_NUMBER: _ClassVar[int]
    REMOVE_FIELD_NUMBER: _ClassVar[int]
    add: _containers.RepeatedScalarFieldContainer[str]
    remove: _containers.RepeatedScalarFieldContainer[str]
    def __init__(self, add: _Optional[_Iterable[str]] = ..., remove: _Optional[_Iterable[str]] = ...) -> None: ...

class WatchJobsResponse(_message.Message):
    __slots__ = ("jobs",)
    JOBS_FIELD_NUMBER: _ClassVar[int]
    jobs: _containers.RepeatedCompositeFieldContainer[TrackedJob]
    def __init__(self, jobs: _Optional[_Iterable[_Union[TrackedJob, _Mapping]]] = ...) -> None: ...
