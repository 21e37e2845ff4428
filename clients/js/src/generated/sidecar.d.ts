import * as $protobuf from "protobufjs";
import Long = require("long");
export namespace nexusd {

    namespace sidecar {

        interface IRenewTokenRequest {
            streamIds?: (string[]|null);
        }

        class RenewTokenRequest implements IRenewTokenRequest {
            constructor(properties?: nexusd.sidecar.IRenewTokenRequest);
            public streamIds: string[];
            public static encode(message: nexusd.sidecar.IRenewTokenRequest, writer?: $protobuf.Writer): $protobuf.Writer;
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.RenewTokenRequest;
        }

        interface IRenewTokenResponse {
            notRenewed?: (string[]|null);
        }

        class RenewTokenResponse implements IRenewTokenResponse {
            constructor(properties?: nexusd.sidecar.IRenewTokenResponse);
            public notRenewed: string[];
            public static encode(message: nexusd.sidecar.IRenewTokenResponse, writer?: $protobuf.Writer): $protobuf.Writer;
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.RenewTokenResponse;
        }

        interface IPublishRequest {
            topic?: (string|null);
            payload?: (Uint8Array|null);
            contentType?: (string|null);
            retain?: (boolean|null);
            correlationId?: (string|null);
            ttlMs?: (Long|null);
            headers?: ({ [k: string]: string }|null);
            waitFor?: (nexusd.sidecar.WaitFor|null);
            waitTimeoutMs?: (number|null);
            requireJob?: (boolean|null);
            jobTopic?: (string|null);
            resendId?: (string|null);
        }

        class PublishRequest implements IPublishRequest {
            constructor(properties?: nexusd.sidecar.IPublishRequest);
            public topic: string;
            public payload: Uint8Array;
            public contentType: string;
            public retain: boolean;
            public correlationId: string;
            public ttlMs: Long;
            public headers: { [k: string]: string };
            public waitFor: nexusd.sidecar.WaitFor;
            public waitTimeoutMs: number;
            public requireJob: boolean;
            public jobTopic: string;
            public resendId: string;
            public static encode(message: nexusd.sidecar.IPublishRequest, writer?: $protobuf.Writer): $protobuf.Writer;
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.PublishRequest;
        }

        enum WaitFor {
            WAIT_ACCEPTED = 0,
            WAIT_DELIVERED = 1
        }

        interface INodeReceipt {
            nodeId?: (string|null);
            nodeName?: (string|null);
            outcome?: (nexusd.sidecar.ReceiptOutcome|null);
            subscribers?: (number|null);
            dropped?: (number|null);
        }

        class NodeReceipt implements INodeReceipt {
            constructor(properties?: nexusd.sidecar.INodeReceipt);
            public nodeId: string;
            public nodeName: string;
            public outcome: nexusd.sidecar.ReceiptOutcome;
            public subscribers: number;
            public dropped: number;
            public static encode(message: nexusd.sidecar.INodeReceipt, writer?: $protobuf.Writer): $protobuf.Writer;
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.NodeReceipt;
        }

        enum ReceiptOutcome {
            RECEIPT_DELIVERED = 0,
            RECEIPT_DROPPED = 1,
            RECEIPT_UNREACHABLE = 2,
            RECEIPT_TIMED_OUT = 3
        }

        interface IPublishResponse {
            success?: (boolean|null);
            messageId?: (string|null);
            subscriberCount?: (number|null);
            errorMessage?: (string|null);
            subscribersDropped?: (number|null);
            subscribersBlocked?: (number|null);
            receipts?: (nexusd.sidecar.INodeReceipt[]|null);
            subscribersWaiting?: (number|null);
            errorCode?: (number|null);
            copies?: (number|null);
            missedGroups?: (string[]|null);
            duplicate?: (boolean|null);
            disks?: (number|null);
            unconfirmed?: (boolean|null);
        }

        class PublishResponse implements IPublishResponse {
            constructor(properties?: nexusd.sidecar.IPublishResponse);
            public success: boolean;
            public messageId: string;
            public subscriberCount: number;
            public errorMessage: string;
            public subscribersDropped: number;
            public subscribersBlocked: number;
            public receipts: nexusd.sidecar.INodeReceipt[];
            public subscribersWaiting: number;
            public errorCode: number;
            public copies: number;
            public missedGroups: string[];
            public duplicate: boolean;
            public disks: number;
            public unconfirmed: boolean;
            public static encode(message: nexusd.sidecar.IPublishResponse, writer?: $protobuf.Writer): $protobuf.Writer;
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.PublishResponse;
        }

        interface ISubscribeRequest {
            topics?: (string[]|null);
            clientId?: (string|null);
            receiveRetained?: (boolean|null);
            maxBufferSize?: (number|null);
            group?: (string|null);
            acceptBatches?: (boolean|null);
            ackMode?: (nexusd.sidecar.AckMode|null);
            maxInFlight?: (number|null);
            ackTimeoutMs?: (Long|null);
            maxDeliveries?: (number|null);
            deadLetterTopic?: (string|null);
            awaitInterestMs?: (number|null);
            backpressure?: (nexusd.sidecar.Backpressure|null);
            acceptPositions?: (boolean|null);
            concurrency?: (number|null);
            durable?: (string|null);
            claimsJobs?: (boolean|null);
        }

        class SubscribeRequest implements ISubscribeRequest {
            constructor(properties?: nexusd.sidecar.ISubscribeRequest);
            public topics: string[];
            public clientId: string;
            public receiveRetained: boolean;
            public maxBufferSize: number;
            public group: string;
            public acceptBatches: boolean;
            public ackMode: nexusd.sidecar.AckMode;
            public maxInFlight: number;
            public ackTimeoutMs?: (Long|null);
            public maxDeliveries: number;
            public deadLetterTopic: string;
            public awaitInterestMs: number;
            public backpressure: nexusd.sidecar.Backpressure;
            public acceptPositions: boolean;
            public concurrency: number;
            public durable: string;
            public claimsJobs: boolean;
            public static encode(message: nexusd.sidecar.ISubscribeRequest, writer?: $protobuf.Writer): $protobuf.Writer;
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.SubscribeRequest;
        }

        enum AckMode {
            ACK_NONE = 0,
            ACK_EXPLICIT = 1
        }

        enum Backpressure {
            BACKPRESSURE_DEFAULT = 0,
            BACKPRESSURE_DROP_OLDEST = 1,
            BACKPRESSURE_DROP_NEWEST = 2,
            BACKPRESSURE_BLOCK = 3
        }

        interface IResumeSubscribeRequest {
            subscriptionId?: (string|null);
            topics?: (string[]|null);
            receiveRetained?: (boolean|null);
            options?: (nexusd.sidecar.ISubscribeRequest|null);
            position?: (string|null);
            lastSequencePerSource?: ({ [k: string]: Long }|null);
        }

        class ResumeSubscribeRequest implements IResumeSubscribeRequest {
            constructor(properties?: nexusd.sidecar.IResumeSubscribeRequest);
            public subscriptionId: string;
            public topics: string[];
            public receiveRetained: boolean;
            public options?: (nexusd.sidecar.ISubscribeRequest|null);
            public position: string;
            public lastSequencePerSource: { [k: string]: Long };
            public static encode(message: nexusd.sidecar.IResumeSubscribeRequest, writer?: $protobuf.Writer): $protobuf.Writer;
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.ResumeSubscribeRequest;
        }

        interface IMessageEvent {
            subscriptionInfo?: (nexusd.sidecar.ISubscriptionInfo|null);
            message?: (nexusd.sidecar.IMessage|null);
            retainedMessage?: (nexusd.sidecar.IMessage|null);
            heartbeat?: (nexusd.sidecar.IHeartbeat|null);
            replayMessage?: (nexusd.sidecar.IMessage|null);
            backpressureWarning?: (nexusd.sidecar.IBackpressureWarning|null);
            messageBatch?: (nexusd.sidecar.IMessageBatch|null);
            gap?: (nexusd.sidecar.IGap|null);
        }

        class MessageEvent implements IMessageEvent {
            constructor(properties?: nexusd.sidecar.IMessageEvent);
            public subscriptionInfo?: (nexusd.sidecar.ISubscriptionInfo|null);
            public message?: (nexusd.sidecar.IMessage|null);
            public retainedMessage?: (nexusd.sidecar.IMessage|null);
            public heartbeat?: (nexusd.sidecar.IHeartbeat|null);
            public replayMessage?: (nexusd.sidecar.IMessage|null);
            public backpressureWarning?: (nexusd.sidecar.IBackpressureWarning|null);
            public messageBatch?: (nexusd.sidecar.IMessageBatch|null);
            public gap?: (nexusd.sidecar.IGap|null);
            public event?: ("subscriptionInfo"|"message"|"retainedMessage"|"heartbeat"|"replayMessage"|"backpressureWarning"|"messageBatch"|"gap");
            public static encode(message: nexusd.sidecar.IMessageEvent, writer?: $protobuf.Writer): $protobuf.Writer;
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.MessageEvent;
        }

        interface ISubscriptionInfo {
            subscriptionId?: (string|null);
            topics?: (string[]|null);
            timestampMs?: (Long|null);
            gapDetected?: (boolean|null);
            missedMessageCount?: (number|null);
            replayStarted?: (boolean|null);
            membersTotal?: (number|null);
            membersInformed?: (number|null);
            position?: (string|null);
            nodeId?: (string|null);
            leases?: (boolean|null);
            gaps?: (nexusd.sidecar.IGap[]|null);
            durable?: (string|null);
        }

        class SubscriptionInfo implements ISubscriptionInfo {
            constructor(properties?: nexusd.sidecar.ISubscriptionInfo);
            public subscriptionId: string;
            public topics: string[];
            public timestampMs: Long;
            public gapDetected: boolean;
            public missedMessageCount: number;
            public replayStarted: boolean;
            public membersTotal: number;
            public membersInformed: number;
            public position: string;
            public nodeId: string;
            public leases: boolean;
            public gaps: nexusd.sidecar.IGap[];
            public durable: string;
            public static encode(message: nexusd.sidecar.ISubscriptionInfo, writer?: $protobuf.Writer): $protobuf.Writer;
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.SubscriptionInfo;
        }

        interface IMessage {
            messageId?: (string|null);
            topic?: (string|null);
            payload?: (Uint8Array|null);
            contentType?: (string|null);
            timestampMs?: (Long|null);
            sourceNodeId?: (string|null);
            correlationId?: (string|null);
            headers?: ({ [k: string]: string }|null);
            deliveryId?: (Long|null);
            deliveryCount?: (number|null);
            retained?: (boolean|null);
            ttlMs?: (Long|null);
            sourceSequence?: (Long|null);
        }

        class Message implements IMessage {
            constructor(properties?: nexusd.sidecar.IMessage);
            public messageId: string;
            public topic: string;
            public payload: Uint8Array;
            public contentType: string;
            public timestampMs: Long;
            public sourceNodeId: string;
            public correlationId: string;
            public headers: { [k: string]: string };
            public deliveryId: Long;
            public deliveryCount: number;
            public retained: boolean;
            public ttlMs: Long;
            public sourceSequence: Long;
            public static encode(message: nexusd.sidecar.IMessage, writer?: $protobuf.Writer): $protobuf.Writer;
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.Message;
        }

        interface IRestoreRequest {
            messages?: (nexusd.sidecar.IMessage[]|null);
        }

        class RestoreRequest implements IRestoreRequest {
            constructor(properties?: nexusd.sidecar.IRestoreRequest);
            public messages: nexusd.sidecar.IMessage[];
            public static encode(message: nexusd.sidecar.IRestoreRequest, writer?: $protobuf.Writer): $protobuf.Writer;
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.RestoreRequest;
        }

        interface IRestoreResponse {
            versions?: (nexusd.sidecar.IRetainedVersion[]|null);
        }

        class RestoreResponse implements IRestoreResponse {
            constructor(properties?: nexusd.sidecar.IRestoreResponse);
            public versions: nexusd.sidecar.IRetainedVersion[];
            public static encode(message: nexusd.sidecar.IRestoreResponse, writer?: $protobuf.Writer): $protobuf.Writer;
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.RestoreResponse;
        }

        interface IRetainedVersion {
            timestampMs?: (Long|null);
            sourceNodeId?: (string|null);
            messageId?: (string|null);
            cleared?: (boolean|null);
        }

        class RetainedVersion implements IRetainedVersion {
            constructor(properties?: nexusd.sidecar.IRetainedVersion);
            public timestampMs: Long;
            public sourceNodeId: string;
            public messageId: string;
            public cleared: boolean;
            public static encode(message: nexusd.sidecar.IRetainedVersion, writer?: $protobuf.Writer): $protobuf.Writer;
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.RetainedVersion;
        }

        interface IAckRequest {
            subscriptionId?: (string|null);
            deliveryIds?: (Long[]|null);
            upTo?: (Long|null);
            rejected?: (Long[]|null);
            redeliveryDelayMs?: (Long|null);
            released?: (Long[]|null);
            extended?: (Long[]|null);
            extensionMs?: (Long|null);
            concurrency?: (number|null);
            prefetch?: (number|null);
            giveUp?: (boolean|null);
            error?: (string|null);
            stopResponses?: (boolean|null);
            releaseDelayMs?: (Long|null);
            timedOut?: (boolean|null);
            stillRunning?: (boolean|null);
            overdueHandlers?: (number|null);
            blockedAfter?: (Long|null);
            claims?: (nexusd.sidecar.IJobClaim[]|null);
        }

        class AckRequest implements IAckRequest {
            constructor(properties?: nexusd.sidecar.IAckRequest);
            public subscriptionId: string;
            public deliveryIds: Long[];
            public upTo: Long;
            public rejected: Long[];
            public redeliveryDelayMs: Long;
            public released: Long[];
            public extended: Long[];
            public extensionMs: Long;
            public concurrency?: (number|null);
            public prefetch?: (number|null);
            public giveUp: boolean;
            public error: string;
            public stopResponses: boolean;
            public releaseDelayMs: Long;
            public timedOut: boolean;
            public stillRunning: boolean;
            public overdueHandlers?: (number|null);
            public blockedAfter: Long;
            public claims: nexusd.sidecar.IJobClaim[];
            public static encode(message: nexusd.sidecar.IAckRequest, writer?: $protobuf.Writer): $protobuf.Writer;
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.AckRequest;
        }

        interface IJobClaim {
            sourceNodeId?: (string|null);
            sourceSequence?: (Long|null);
            deliveryCount?: (number|null);
            rejected?: (boolean|null);
        }

        class JobClaim implements IJobClaim {
            constructor(properties?: nexusd.sidecar.IJobClaim);
            public sourceNodeId: string;
            public sourceSequence: Long;
            public deliveryCount: number;
            public rejected: boolean;
            public static encode(message: nexusd.sidecar.IJobClaim, writer?: $protobuf.Writer): $protobuf.Writer;
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.JobClaim;
        }

        interface IAckResponse {
            accepted?: (number|null);
            unknown?: (number|null);
            last?: (boolean|null);
        }

        class AckResponse implements IAckResponse {
            constructor(properties?: nexusd.sidecar.IAckResponse);
            public accepted: number;
            public unknown: number;
            public last: boolean;
            public static encode(message: nexusd.sidecar.IAckResponse, writer?: $protobuf.Writer): $protobuf.Writer;
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.AckResponse;
        }

        interface IPublishBatch {
            requests?: (nexusd.sidecar.IPublishRequest[]|null);
        }

        class PublishBatch implements IPublishBatch {
            constructor(properties?: nexusd.sidecar.IPublishBatch);
            public requests: nexusd.sidecar.IPublishRequest[];
            public static encode(message: nexusd.sidecar.IPublishBatch, writer?: $protobuf.Writer): $protobuf.Writer;
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.PublishBatch;
        }

        interface IPublishBatchResponse {
            responses?: (nexusd.sidecar.IPublishResponse[]|null);
        }

        class PublishBatchResponse implements IPublishBatchResponse {
            constructor(properties?: nexusd.sidecar.IPublishBatchResponse);
            public responses: nexusd.sidecar.IPublishResponse[];
            public static encode(message: nexusd.sidecar.IPublishBatchResponse, writer?: $protobuf.Writer): $protobuf.Writer;
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.PublishBatchResponse;
        }

        interface IMessageBatch {
            messages?: (nexusd.sidecar.IMessage[]|null);
        }

        class MessageBatch implements IMessageBatch {
            constructor(properties?: nexusd.sidecar.IMessageBatch);
            public messages: nexusd.sidecar.IMessage[];
            public static encode(message: nexusd.sidecar.IMessageBatch, writer?: $protobuf.Writer): $protobuf.Writer;
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.MessageBatch;
        }

        interface IHeartbeat {
            timestampMs?: (Long|null);
            position?: (string|null);
        }

        class Heartbeat implements IHeartbeat {
            constructor(properties?: nexusd.sidecar.IHeartbeat);
            public timestampMs: Long;
            public position: string;
            public static encode(message: nexusd.sidecar.IHeartbeat, writer?: $protobuf.Writer): $protobuf.Writer;
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.Heartbeat;
        }

        interface IGap {
            reason?: (string|null);
            sourceNodeId?: (string|null);
            fromMs?: (Long|null);
            untilMs?: (Long|null);
        }

        class Gap implements IGap {
            constructor(properties?: nexusd.sidecar.IGap);
            public reason: string;
            public sourceNodeId: string;
            public fromMs: Long;
            public untilMs: Long;
            public static encode(message: nexusd.sidecar.IGap, writer?: $protobuf.Writer): $protobuf.Writer;
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.Gap;
        }

        interface IBackpressureWarning {
            messagesDropped?: (Long|null);
            queueDepth?: (Long|null);
            queueLimit?: (Long|null);
            reason?: (string|null);
            messagesExpired?: (Long|null);
            oldestMessageAgeMs?: (Long|null);
        }

        class BackpressureWarning implements IBackpressureWarning {
            constructor(properties?: nexusd.sidecar.IBackpressureWarning);
            public messagesDropped: Long;
            public queueDepth: Long;
            public queueLimit: Long;
            public reason: string;
            public messagesExpired: Long;
            public oldestMessageAgeMs: Long;
            public static encode(message: nexusd.sidecar.IBackpressureWarning, writer?: $protobuf.Writer): $protobuf.Writer;
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.BackpressureWarning;
        }

        interface IUnsubscribeRequest {
            subscriptionId?: (string|null);
            pause?: (boolean|null);
            drain?: (boolean|null);
        }

        class UnsubscribeRequest implements IUnsubscribeRequest {
            constructor(properties?: nexusd.sidecar.IUnsubscribeRequest);
            public subscriptionId: string;
            public pause: boolean;
            public drain: boolean;
            public static encode(message: nexusd.sidecar.IUnsubscribeRequest, writer?: $protobuf.Writer): $protobuf.Writer;
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.UnsubscribeRequest;
        }

        interface IUnsubscribeResponse {
            success?: (boolean|null);
            errorMessage?: (string|null);
            pauseTtlMs?: (Long|null);
        }

        class UnsubscribeResponse implements IUnsubscribeResponse {
            constructor(properties?: nexusd.sidecar.IUnsubscribeResponse);
            public success: boolean;
            public errorMessage: string;
            public pauseTtlMs: Long;
            public static encode(message: nexusd.sidecar.IUnsubscribeResponse, writer?: $protobuf.Writer): $protobuf.Writer;
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.UnsubscribeResponse;
        }

        interface IGetTopicsRequest {
            includeCounts?: (boolean|null);
        }

        class GetTopicsRequest implements IGetTopicsRequest {
            constructor(properties?: nexusd.sidecar.IGetTopicsRequest);
            public includeCounts: boolean;
            public static encode(message: nexusd.sidecar.IGetTopicsRequest, writer?: $protobuf.Writer): $protobuf.Writer;
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.GetTopicsRequest;
        }

        interface IGetTopicsResponse {
            topics?: ({ [k: string]: number }|null);
            omitted?: (Long|null);
        }

        class GetTopicsResponse implements IGetTopicsResponse {
            constructor(properties?: nexusd.sidecar.IGetTopicsResponse);
            public topics: { [k: string]: number };
            public omitted: Long;
            public static encode(message: nexusd.sidecar.IGetTopicsResponse, writer?: $protobuf.Writer): $protobuf.Writer;
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.GetTopicsResponse;
        }

        interface IGetPeersRequest {
            includeState?: (boolean|null);
        }

        class GetPeersRequest implements IGetPeersRequest {
            constructor(properties?: nexusd.sidecar.IGetPeersRequest);
            public includeState: boolean;
            public static encode(message: nexusd.sidecar.IGetPeersRequest, writer?: $protobuf.Writer): $protobuf.Writer;
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.GetPeersRequest;
        }

        interface IGetPeersResponse {
            peers?: (nexusd.sidecar.IPeerInfo[]|null);
            omitted?: (Long|null);
        }

        class GetPeersResponse implements IGetPeersResponse {
            constructor(properties?: nexusd.sidecar.IGetPeersResponse);
            public peers: nexusd.sidecar.IPeerInfo[];
            public omitted: Long;
            public static encode(message: nexusd.sidecar.IGetPeersResponse, writer?: $protobuf.Writer): $protobuf.Writer;
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.GetPeersResponse;
        }

        interface IPeerInfo {
            instanceUuid?: (string|null);
            endpoint?: (string|null);
            lastSeenMs?: (Long|null);
            clusterId?: (string|null);
            topicStateHash?: (Long|null);
            topics?: (string[]|null);
            status?: (string|null);
        }

        class PeerInfo implements IPeerInfo {
            constructor(properties?: nexusd.sidecar.IPeerInfo);
            public instanceUuid: string;
            public endpoint: string;
            public lastSeenMs: Long;
            public clusterId: string;
            public topicStateHash: Long;
            public topics: string[];
            public status: string;
            public static encode(message: nexusd.sidecar.IPeerInfo, writer?: $protobuf.Writer): $protobuf.Writer;
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.PeerInfo;
        }

        interface IGetRetainedRequest {
            topic?: (string|null);
        }

        class GetRetainedRequest implements IGetRetainedRequest {
            constructor(properties?: nexusd.sidecar.IGetRetainedRequest);
            public topic: string;
            public static encode(message: nexusd.sidecar.IGetRetainedRequest, writer?: $protobuf.Writer): $protobuf.Writer;
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.GetRetainedRequest;
        }

        interface IGetRetainedResponse {
            message?: (nexusd.sidecar.IMessage|null);
        }

        class GetRetainedResponse implements IGetRetainedResponse {
            constructor(properties?: nexusd.sidecar.IGetRetainedResponse);
            public message?: (nexusd.sidecar.IMessage|null);
            public static encode(message: nexusd.sidecar.IGetRetainedResponse, writer?: $protobuf.Writer): $protobuf.Writer;
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.GetRetainedResponse;
        }

        interface IListRetainedRequest {
            filter?: (string|null);
            after?: (string|null);
            limit?: (number|null);
        }

        class ListRetainedRequest implements IListRetainedRequest {
            constructor(properties?: nexusd.sidecar.IListRetainedRequest);
            public filter: string;
            public after: string;
            public limit: number;
            public static encode(message: nexusd.sidecar.IListRetainedRequest, writer?: $protobuf.Writer): $protobuf.Writer;
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.ListRetainedRequest;
        }

        interface IListRetainedResponse {
            messages?: (nexusd.sidecar.IMessage[]|null);
            more?: (boolean|null);
        }

        class ListRetainedResponse implements IListRetainedResponse {
            constructor(properties?: nexusd.sidecar.IListRetainedResponse);
            public messages: nexusd.sidecar.IMessage[];
            public more: boolean;
            public static encode(message: nexusd.sidecar.IListRetainedResponse, writer?: $protobuf.Writer): $protobuf.Writer;
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.ListRetainedResponse;
        }

        interface IWatchRetainedRequest {
            filter?: (string|null);
            expectsPresence?: (boolean|null);
        }

        class WatchRetainedRequest implements IWatchRetainedRequest {
            constructor(properties?: nexusd.sidecar.IWatchRetainedRequest);
            public filter: string;
            public expectsPresence: boolean;
            public static encode(message: nexusd.sidecar.IWatchRetainedRequest, writer?: $protobuf.Writer): $protobuf.Writer;
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.WatchRetainedRequest;
        }

        interface IWatchRetainedResponse {
            changes?: (nexusd.sidecar.IRetainedChange[]|null);
            caughtUp?: (boolean|null);
        }

        class WatchRetainedResponse implements IWatchRetainedResponse {
            constructor(properties?: nexusd.sidecar.IWatchRetainedResponse);
            public changes: nexusd.sidecar.IRetainedChange[];
            public caughtUp: boolean;
            public static encode(message: nexusd.sidecar.IWatchRetainedResponse, writer?: $protobuf.Writer): $protobuf.Writer;
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.WatchRetainedResponse;
        }

        interface IRetainedChange {
            kind?: (nexusd.sidecar.ChangeKind|null);
            message?: (nexusd.sidecar.IMessage|null);
        }

        class RetainedChange implements IRetainedChange {
            constructor(properties?: nexusd.sidecar.IRetainedChange);
            public kind: nexusd.sidecar.ChangeKind;
            public message?: (nexusd.sidecar.IMessage|null);
            public static encode(message: nexusd.sidecar.IRetainedChange, writer?: $protobuf.Writer): $protobuf.Writer;
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.RetainedChange;
        }

        enum ChangeKind {
            CHANGE_CURRENT = 0,
            CHANGE_SET = 1,
            CHANGE_CLEARED = 2,
            CHANGE_EXPIRED = 3,
            CHANGE_EVICTED = 4,
            CHANGE_LEFT = 5
        }

        interface IAnnounceRequest {
            topic?: (string|null);
            payload?: (Uint8Array|null);
            contentType?: (string|null);
            headers?: ({ [k: string]: string }|null);
            holder?: (string|null);
            holderId?: (string|null);
        }

        class AnnounceRequest implements IAnnounceRequest {
            constructor(properties?: nexusd.sidecar.IAnnounceRequest);
            public topic: string;
            public payload: Uint8Array;
            public contentType: string;
            public headers: { [k: string]: string };
            public holder: string;
            public holderId: string;
            public static encode(message: nexusd.sidecar.IAnnounceRequest, writer?: $protobuf.Writer): $protobuf.Writer;
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.AnnounceRequest;
        }

        interface IAnnounceResponse {
            messageId?: (string|null);
        }

        class AnnounceResponse implements IAnnounceResponse {
            constructor(properties?: nexusd.sidecar.IAnnounceResponse);
            public messageId: string;
            public static encode(message: nexusd.sidecar.IAnnounceResponse, writer?: $protobuf.Writer): $protobuf.Writer;
            public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.AnnounceResponse;
        }
    }
}
