import * as $protobuf from "protobufjs";
import Long = require("long");

export namespace nexusd {

    namespace sidecar {

        interface IRenewTokenRequest extends nexusd.sidecar.RenewTokenRequest.$Properties {
        }

        class RenewTokenRequest {
            constructor(properties?: nexusd.sidecar.RenewTokenRequest.$Properties);
            $unknowns?: Uint8Array[];
            streamIds: string[];
            static encode(message: nexusd.sidecar.RenewTokenRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.RenewTokenRequest & nexusd.sidecar.RenewTokenRequest.$Shape;
        }

        namespace RenewTokenRequest {
            interface $Properties {
                streamIds?: (string[]|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.RenewTokenRequest.$Properties;
        }

        interface IRenewTokenResponse extends nexusd.sidecar.RenewTokenResponse.$Properties {
        }

        class RenewTokenResponse {
            constructor(properties?: nexusd.sidecar.RenewTokenResponse.$Properties);
            $unknowns?: Uint8Array[];
            notRenewed: string[];
            static encode(message: nexusd.sidecar.RenewTokenResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.RenewTokenResponse & nexusd.sidecar.RenewTokenResponse.$Shape;
        }

        namespace RenewTokenResponse {
            interface $Properties {
                notRenewed?: (string[]|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.RenewTokenResponse.$Properties;
        }

        interface IPublishRequest extends nexusd.sidecar.PublishRequest.$Properties {
        }

        class PublishRequest {
            constructor(properties?: nexusd.sidecar.PublishRequest.$Properties);
            $unknowns?: Uint8Array[];
            topic: string;
            payload: Uint8Array;
            contentType: string;
            retain: boolean;
            correlationId: string;
            ttlMs: Long;
            headers: { [k: string]: string };
            waitFor: nexusd.sidecar.WaitFor;
            waitTimeoutMs: number;
            requireJob: boolean;
            jobTopic: string;
            resendId: string;
            static encode(message: nexusd.sidecar.PublishRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.PublishRequest & nexusd.sidecar.PublishRequest.$Shape;
        }

        namespace PublishRequest {
            interface $Properties {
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
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.PublishRequest.$Properties;
        }

        enum WaitFor {
            WAIT_ACCEPTED = 0,
            WAIT_DELIVERED = 1
        }

        interface INodeReceipt extends nexusd.sidecar.NodeReceipt.$Properties {
        }

        class NodeReceipt {
            constructor(properties?: nexusd.sidecar.NodeReceipt.$Properties);
            $unknowns?: Uint8Array[];
            nodeId: string;
            nodeName: string;
            outcome: nexusd.sidecar.ReceiptOutcome;
            subscribers: number;
            dropped: number;
            static encode(message: nexusd.sidecar.NodeReceipt.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.NodeReceipt & nexusd.sidecar.NodeReceipt.$Shape;
        }

        namespace NodeReceipt {
            interface $Properties {
                nodeId?: (string|null);
                nodeName?: (string|null);
                outcome?: (nexusd.sidecar.ReceiptOutcome|null);
                subscribers?: (number|null);
                dropped?: (number|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.NodeReceipt.$Properties;
        }

        enum ReceiptOutcome {
            RECEIPT_DELIVERED = 0,
            RECEIPT_DROPPED = 1,
            RECEIPT_UNREACHABLE = 2,
            RECEIPT_TIMED_OUT = 3
        }

        interface IPublishResponse extends nexusd.sidecar.PublishResponse.$Properties {
        }

        class PublishResponse {
            constructor(properties?: nexusd.sidecar.PublishResponse.$Properties);
            $unknowns?: Uint8Array[];
            success: boolean;
            messageId: string;
            subscriberCount: number;
            errorMessage: string;
            subscribersDropped: number;
            subscribersBlocked: number;
            receipts: nexusd.sidecar.NodeReceipt.$Properties[];
            subscribersWaiting: number;
            errorCode: number;
            copies: number;
            missedGroups: string[];
            duplicate: boolean;
            disks: number;
            unconfirmed: boolean;
            static encode(message: nexusd.sidecar.PublishResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.PublishResponse & nexusd.sidecar.PublishResponse.$Shape;
        }

        namespace PublishResponse {
            interface $Properties {
                success?: (boolean|null);
                messageId?: (string|null);
                subscriberCount?: (number|null);
                errorMessage?: (string|null);
                subscribersDropped?: (number|null);
                subscribersBlocked?: (number|null);
                receipts?: (nexusd.sidecar.NodeReceipt.$Properties[]|null);
                subscribersWaiting?: (number|null);
                errorCode?: (number|null);
                copies?: (number|null);
                missedGroups?: (string[]|null);
                duplicate?: (boolean|null);
                disks?: (number|null);
                unconfirmed?: (boolean|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.PublishResponse.$Properties;
        }

        interface ISubscribeRequest extends nexusd.sidecar.SubscribeRequest.$Properties {
        }

        class SubscribeRequest {
            constructor(properties?: nexusd.sidecar.SubscribeRequest.$Properties);
            $unknowns?: Uint8Array[];
            topics: string[];
            clientId: string;
            receiveRetained: boolean;
            maxBufferSize: number;
            group: string;
            acceptBatches: boolean;
            ackMode: nexusd.sidecar.AckMode;
            maxInFlight: number;
            ackTimeoutMs?: (Long|null);
            maxDeliveries: number;
            deadLetterTopic: string;
            awaitInterestMs: number;
            backpressure: nexusd.sidecar.Backpressure;
            acceptPositions: boolean;
            concurrency: number;
            durable: string;
            claimsJobs: boolean;
            static encode(message: nexusd.sidecar.SubscribeRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.SubscribeRequest & nexusd.sidecar.SubscribeRequest.$Shape;
        }

        namespace SubscribeRequest {
            interface $Properties {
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
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.SubscribeRequest.$Properties;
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

        interface IResumeSubscribeRequest extends nexusd.sidecar.ResumeSubscribeRequest.$Properties {
        }

        class ResumeSubscribeRequest {
            constructor(properties?: nexusd.sidecar.ResumeSubscribeRequest.$Properties);
            $unknowns?: Uint8Array[];
            subscriptionId: string;
            topics: string[];
            receiveRetained: boolean;
            options?: (nexusd.sidecar.SubscribeRequest.$Properties|null);
            position: string;
            lastSequencePerSource: { [k: string]: Long };
            static encode(message: nexusd.sidecar.ResumeSubscribeRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.ResumeSubscribeRequest & nexusd.sidecar.ResumeSubscribeRequest.$Shape;
        }

        namespace ResumeSubscribeRequest {
            interface $Properties {
                subscriptionId?: (string|null);
                topics?: (string[]|null);
                receiveRetained?: (boolean|null);
                options?: (nexusd.sidecar.SubscribeRequest.$Properties|null);
                position?: (string|null);
                lastSequencePerSource?: ({ [k: string]: Long }|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.ResumeSubscribeRequest.$Properties;
        }

        interface IMessageEvent extends nexusd.sidecar.MessageEvent.$Properties {
        }

        class MessageEvent {
            constructor(properties?: nexusd.sidecar.MessageEvent.$Properties);
            $unknowns?: Uint8Array[];
            subscriptionInfo?: (nexusd.sidecar.SubscriptionInfo.$Properties|null);
            message?: (nexusd.sidecar.Message.$Properties|null);
            retainedMessage?: (nexusd.sidecar.Message.$Properties|null);
            heartbeat?: (nexusd.sidecar.Heartbeat.$Properties|null);
            replayMessage?: (nexusd.sidecar.Message.$Properties|null);
            backpressureWarning?: (nexusd.sidecar.BackpressureWarning.$Properties|null);
            messageBatch?: (nexusd.sidecar.MessageBatch.$Properties|null);
            gap?: (nexusd.sidecar.Gap.$Properties|null);
            cancelledJobs?: (nexusd.sidecar.CancelledJobs.$Properties|null);
            event?: ("subscriptionInfo"|"message"|"retainedMessage"|"heartbeat"|"replayMessage"|"backpressureWarning"|"messageBatch"|"gap"|"cancelledJobs");
            static encode(message: nexusd.sidecar.MessageEvent.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.MessageEvent & nexusd.sidecar.MessageEvent.$Shape;
        }

        namespace MessageEvent {
            interface $Properties {
                subscriptionInfo?: (nexusd.sidecar.SubscriptionInfo.$Properties|null);
                message?: (nexusd.sidecar.Message.$Properties|null);
                retainedMessage?: (nexusd.sidecar.Message.$Properties|null);
                heartbeat?: (nexusd.sidecar.Heartbeat.$Properties|null);
                replayMessage?: (nexusd.sidecar.Message.$Properties|null);
                backpressureWarning?: (nexusd.sidecar.BackpressureWarning.$Properties|null);
                messageBatch?: (nexusd.sidecar.MessageBatch.$Properties|null);
                gap?: (nexusd.sidecar.Gap.$Properties|null);
                cancelledJobs?: (nexusd.sidecar.CancelledJobs.$Properties|null);
                event?: ("subscriptionInfo"|"message"|"retainedMessage"|"heartbeat"|"replayMessage"|"backpressureWarning"|"messageBatch"|"gap"|"cancelledJobs");
                $unknowns?: Uint8Array[];
            }
            type $Shape = {
              subscriptionInfo?: nexusd.sidecar.SubscriptionInfo.$Shape|null;
              message?: nexusd.sidecar.Message.$Shape|null;
              retainedMessage?: nexusd.sidecar.Message.$Shape|null;
              heartbeat?: nexusd.sidecar.Heartbeat.$Shape|null;
              replayMessage?: nexusd.sidecar.Message.$Shape|null;
              backpressureWarning?: nexusd.sidecar.BackpressureWarning.$Shape|null;
              messageBatch?: nexusd.sidecar.MessageBatch.$Shape|null;
              gap?: nexusd.sidecar.Gap.$Shape|null;
              cancelledJobs?: nexusd.sidecar.CancelledJobs.$Shape|null;
              $unknowns?: Uint8Array[];
            } & (
              ({ event?: undefined; subscriptionInfo?: null; message?: null; retainedMessage?: null; heartbeat?: null; replayMessage?: null; backpressureWarning?: null; messageBatch?: null; gap?: null; cancelledJobs?: null }|{ event?: "subscriptionInfo"; subscriptionInfo: nexusd.sidecar.SubscriptionInfo.$Shape; message?: null; retainedMessage?: null; heartbeat?: null; replayMessage?: null; backpressureWarning?: null; messageBatch?: null; gap?: null; cancelledJobs?: null }|{ event?: "message"; subscriptionInfo?: null; message: nexusd.sidecar.Message.$Shape; retainedMessage?: null; heartbeat?: null; replayMessage?: null; backpressureWarning?: null; messageBatch?: null; gap?: null; cancelledJobs?: null }|{ event?: "retainedMessage"; subscriptionInfo?: null; message?: null; retainedMessage: nexusd.sidecar.Message.$Shape; heartbeat?: null; replayMessage?: null; backpressureWarning?: null; messageBatch?: null; gap?: null; cancelledJobs?: null }|{ event?: "heartbeat"; subscriptionInfo?: null; message?: null; retainedMessage?: null; heartbeat: nexusd.sidecar.Heartbeat.$Shape; replayMessage?: null; backpressureWarning?: null; messageBatch?: null; gap?: null; cancelledJobs?: null }|{ event?: "replayMessage"; subscriptionInfo?: null; message?: null; retainedMessage?: null; heartbeat?: null; replayMessage: nexusd.sidecar.Message.$Shape; backpressureWarning?: null; messageBatch?: null; gap?: null; cancelledJobs?: null }|{ event?: "backpressureWarning"; subscriptionInfo?: null; message?: null; retainedMessage?: null; heartbeat?: null; replayMessage?: null; backpressureWarning: nexusd.sidecar.BackpressureWarning.$Shape; messageBatch?: null; gap?: null; cancelledJobs?: null }|{ event?: "messageBatch"; subscriptionInfo?: null; message?: null; retainedMessage?: null; heartbeat?: null; replayMessage?: null; backpressureWarning?: null; messageBatch: nexusd.sidecar.MessageBatch.$Shape; gap?: null; cancelledJobs?: null }|{ event?: "gap"; subscriptionInfo?: null; message?: null; retainedMessage?: null; heartbeat?: null; replayMessage?: null; backpressureWarning?: null; messageBatch?: null; gap: nexusd.sidecar.Gap.$Shape; cancelledJobs?: null }|{ event?: "cancelledJobs"; subscriptionInfo?: null; message?: null; retainedMessage?: null; heartbeat?: null; replayMessage?: null; backpressureWarning?: null; messageBatch?: null; gap?: null; cancelledJobs: nexusd.sidecar.CancelledJobs.$Shape })
            );
        }

        interface ISubscriptionInfo extends nexusd.sidecar.SubscriptionInfo.$Properties {
        }

        class SubscriptionInfo {
            constructor(properties?: nexusd.sidecar.SubscriptionInfo.$Properties);
            $unknowns?: Uint8Array[];
            subscriptionId: string;
            topics: string[];
            timestampMs: Long;
            gapDetected: boolean;
            missedMessageCount: number;
            replayStarted: boolean;
            membersTotal: number;
            membersInformed: number;
            position: string;
            nodeId: string;
            leases: boolean;
            gaps: nexusd.sidecar.Gap.$Properties[];
            durable: string;
            static encode(message: nexusd.sidecar.SubscriptionInfo.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.SubscriptionInfo & nexusd.sidecar.SubscriptionInfo.$Shape;
        }

        namespace SubscriptionInfo {
            interface $Properties {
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
                gaps?: (nexusd.sidecar.Gap.$Properties[]|null);
                durable?: (string|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.SubscriptionInfo.$Properties;
        }

        interface IMessage extends nexusd.sidecar.Message.$Properties {
        }

        class Message {
            constructor(properties?: nexusd.sidecar.Message.$Properties);
            $unknowns?: Uint8Array[];
            messageId: string;
            topic: string;
            payload: Uint8Array;
            contentType: string;
            timestampMs: Long;
            sourceNodeId: string;
            correlationId: string;
            headers: { [k: string]: string };
            deliveryId: Long;
            deliveryCount: number;
            retained: boolean;
            ttlMs: Long;
            sourceSequence: Long;
            static encode(message: nexusd.sidecar.Message.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.Message & nexusd.sidecar.Message.$Shape;
        }

        namespace Message {
            interface $Properties {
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
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.Message.$Properties;
        }

        interface IRestoreRequest extends nexusd.sidecar.RestoreRequest.$Properties {
        }

        class RestoreRequest {
            constructor(properties?: nexusd.sidecar.RestoreRequest.$Properties);
            $unknowns?: Uint8Array[];
            messages: nexusd.sidecar.Message.$Properties[];
            static encode(message: nexusd.sidecar.RestoreRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.RestoreRequest & nexusd.sidecar.RestoreRequest.$Shape;
        }

        namespace RestoreRequest {
            interface $Properties {
                messages?: (nexusd.sidecar.Message.$Properties[]|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.RestoreRequest.$Properties;
        }

        interface IRestoreResponse extends nexusd.sidecar.RestoreResponse.$Properties {
        }

        class RestoreResponse {
            constructor(properties?: nexusd.sidecar.RestoreResponse.$Properties);
            $unknowns?: Uint8Array[];
            versions: nexusd.sidecar.RetainedVersion.$Properties[];
            static encode(message: nexusd.sidecar.RestoreResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.RestoreResponse & nexusd.sidecar.RestoreResponse.$Shape;
        }

        namespace RestoreResponse {
            interface $Properties {
                versions?: (nexusd.sidecar.RetainedVersion.$Properties[]|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.RestoreResponse.$Properties;
        }

        interface IRetainedVersion extends nexusd.sidecar.RetainedVersion.$Properties {
        }

        class RetainedVersion {
            constructor(properties?: nexusd.sidecar.RetainedVersion.$Properties);
            $unknowns?: Uint8Array[];
            timestampMs: Long;
            sourceNodeId: string;
            messageId: string;
            cleared: boolean;
            static encode(message: nexusd.sidecar.RetainedVersion.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.RetainedVersion & nexusd.sidecar.RetainedVersion.$Shape;
        }

        namespace RetainedVersion {
            interface $Properties {
                timestampMs?: (Long|null);
                sourceNodeId?: (string|null);
                messageId?: (string|null);
                cleared?: (boolean|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.RetainedVersion.$Properties;
        }

        interface IAckRequest extends nexusd.sidecar.AckRequest.$Properties {
        }

        class AckRequest {
            constructor(properties?: nexusd.sidecar.AckRequest.$Properties);
            $unknowns?: Uint8Array[];
            subscriptionId: string;
            deliveryIds: Long[];
            upTo: Long;
            rejected: Long[];
            redeliveryDelayMs: Long;
            released: Long[];
            extended: Long[];
            extensionMs: Long;
            concurrency?: (number|null);
            prefetch?: (number|null);
            giveUp: boolean;
            error: string;
            stopResponses: boolean;
            releaseDelayMs: Long;
            timedOut: boolean;
            stillRunning: boolean;
            overdueHandlers?: (number|null);
            blockedAfter: Long;
            claims: nexusd.sidecar.JobClaim.$Properties[];
            results: nexusd.sidecar.JobOutput.$Properties[];
            progress: nexusd.sidecar.JobOutput.$Properties[];
            static encode(message: nexusd.sidecar.AckRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.AckRequest & nexusd.sidecar.AckRequest.$Shape;
        }

        namespace AckRequest {
            interface $Properties {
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
                claims?: (nexusd.sidecar.JobClaim.$Properties[]|null);
                results?: (nexusd.sidecar.JobOutput.$Properties[]|null);
                progress?: (nexusd.sidecar.JobOutput.$Properties[]|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.AckRequest.$Properties;
        }

        interface IJobOutput extends nexusd.sidecar.JobOutput.$Properties {
        }

        class JobOutput {
            constructor(properties?: nexusd.sidecar.JobOutput.$Properties);
            $unknowns?: Uint8Array[];
            payload: Uint8Array;
            contentType: string;
            deliveryId: Long;
            static encode(message: nexusd.sidecar.JobOutput.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.JobOutput & nexusd.sidecar.JobOutput.$Shape;
        }

        namespace JobOutput {
            interface $Properties {
                payload?: (Uint8Array|null);
                contentType?: (string|null);
                deliveryId?: (Long|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.JobOutput.$Properties;
        }

        interface ICancelledJobs extends nexusd.sidecar.CancelledJobs.$Properties {
        }

        class CancelledJobs {
            constructor(properties?: nexusd.sidecar.CancelledJobs.$Properties);
            $unknowns?: Uint8Array[];
            deliveryIds: Long[];
            static encode(message: nexusd.sidecar.CancelledJobs.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.CancelledJobs & nexusd.sidecar.CancelledJobs.$Shape;
        }

        namespace CancelledJobs {
            interface $Properties {
                deliveryIds?: (Long[]|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.CancelledJobs.$Properties;
        }

        interface IJobClaim extends nexusd.sidecar.JobClaim.$Properties {
        }

        class JobClaim {
            constructor(properties?: nexusd.sidecar.JobClaim.$Properties);
            $unknowns?: Uint8Array[];
            sourceNodeId: string;
            sourceSequence: Long;
            deliveryCount: number;
            rejected: boolean;
            static encode(message: nexusd.sidecar.JobClaim.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.JobClaim & nexusd.sidecar.JobClaim.$Shape;
        }

        namespace JobClaim {
            interface $Properties {
                sourceNodeId?: (string|null);
                sourceSequence?: (Long|null);
                deliveryCount?: (number|null);
                rejected?: (boolean|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.JobClaim.$Properties;
        }

        interface IAckResponse extends nexusd.sidecar.AckResponse.$Properties {
        }

        class AckResponse {
            constructor(properties?: nexusd.sidecar.AckResponse.$Properties);
            $unknowns?: Uint8Array[];
            accepted: number;
            unknown: number;
            last: boolean;
            static encode(message: nexusd.sidecar.AckResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.AckResponse & nexusd.sidecar.AckResponse.$Shape;
        }

        namespace AckResponse {
            interface $Properties {
                accepted?: (number|null);
                unknown?: (number|null);
                last?: (boolean|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.AckResponse.$Properties;
        }

        interface IPublishBatch extends nexusd.sidecar.PublishBatch.$Properties {
        }

        class PublishBatch {
            constructor(properties?: nexusd.sidecar.PublishBatch.$Properties);
            $unknowns?: Uint8Array[];
            requests: nexusd.sidecar.PublishRequest.$Properties[];
            static encode(message: nexusd.sidecar.PublishBatch.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.PublishBatch & nexusd.sidecar.PublishBatch.$Shape;
        }

        namespace PublishBatch {
            interface $Properties {
                requests?: (nexusd.sidecar.PublishRequest.$Properties[]|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.PublishBatch.$Properties;
        }

        interface IPublishBatchResponse extends nexusd.sidecar.PublishBatchResponse.$Properties {
        }

        class PublishBatchResponse {
            constructor(properties?: nexusd.sidecar.PublishBatchResponse.$Properties);
            $unknowns?: Uint8Array[];
            responses: nexusd.sidecar.PublishResponse.$Properties[];
            static encode(message: nexusd.sidecar.PublishBatchResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.PublishBatchResponse & nexusd.sidecar.PublishBatchResponse.$Shape;
        }

        namespace PublishBatchResponse {
            interface $Properties {
                responses?: (nexusd.sidecar.PublishResponse.$Properties[]|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.PublishBatchResponse.$Properties;
        }

        interface IMessageBatch extends nexusd.sidecar.MessageBatch.$Properties {
        }

        class MessageBatch {
            constructor(properties?: nexusd.sidecar.MessageBatch.$Properties);
            $unknowns?: Uint8Array[];
            messages: nexusd.sidecar.Message.$Properties[];
            static encode(message: nexusd.sidecar.MessageBatch.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.MessageBatch & nexusd.sidecar.MessageBatch.$Shape;
        }

        namespace MessageBatch {
            interface $Properties {
                messages?: (nexusd.sidecar.Message.$Properties[]|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.MessageBatch.$Properties;
        }

        interface IHeartbeat extends nexusd.sidecar.Heartbeat.$Properties {
        }

        class Heartbeat {
            constructor(properties?: nexusd.sidecar.Heartbeat.$Properties);
            $unknowns?: Uint8Array[];
            timestampMs: Long;
            position: string;
            static encode(message: nexusd.sidecar.Heartbeat.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.Heartbeat & nexusd.sidecar.Heartbeat.$Shape;
        }

        namespace Heartbeat {
            interface $Properties {
                timestampMs?: (Long|null);
                position?: (string|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.Heartbeat.$Properties;
        }

        interface IGap extends nexusd.sidecar.Gap.$Properties {
        }

        class Gap {
            constructor(properties?: nexusd.sidecar.Gap.$Properties);
            $unknowns?: Uint8Array[];
            reason: string;
            sourceNodeId: string;
            fromMs: Long;
            untilMs: Long;
            static encode(message: nexusd.sidecar.Gap.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.Gap & nexusd.sidecar.Gap.$Shape;
        }

        namespace Gap {
            interface $Properties {
                reason?: (string|null);
                sourceNodeId?: (string|null);
                fromMs?: (Long|null);
                untilMs?: (Long|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.Gap.$Properties;
        }

        interface IBackpressureWarning extends nexusd.sidecar.BackpressureWarning.$Properties {
        }

        class BackpressureWarning {
            constructor(properties?: nexusd.sidecar.BackpressureWarning.$Properties);
            $unknowns?: Uint8Array[];
            messagesDropped: Long;
            queueDepth: Long;
            queueLimit: Long;
            reason: string;
            messagesExpired: Long;
            oldestMessageAgeMs: Long;
            static encode(message: nexusd.sidecar.BackpressureWarning.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.BackpressureWarning & nexusd.sidecar.BackpressureWarning.$Shape;
        }

        namespace BackpressureWarning {
            interface $Properties {
                messagesDropped?: (Long|null);
                queueDepth?: (Long|null);
                queueLimit?: (Long|null);
                reason?: (string|null);
                messagesExpired?: (Long|null);
                oldestMessageAgeMs?: (Long|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.BackpressureWarning.$Properties;
        }

        interface IUnsubscribeRequest extends nexusd.sidecar.UnsubscribeRequest.$Properties {
        }

        class UnsubscribeRequest {
            constructor(properties?: nexusd.sidecar.UnsubscribeRequest.$Properties);
            $unknowns?: Uint8Array[];
            subscriptionId: string;
            pause: boolean;
            drain: boolean;
            static encode(message: nexusd.sidecar.UnsubscribeRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.UnsubscribeRequest & nexusd.sidecar.UnsubscribeRequest.$Shape;
        }

        namespace UnsubscribeRequest {
            interface $Properties {
                subscriptionId?: (string|null);
                pause?: (boolean|null);
                drain?: (boolean|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.UnsubscribeRequest.$Properties;
        }

        interface IUnsubscribeResponse extends nexusd.sidecar.UnsubscribeResponse.$Properties {
        }

        class UnsubscribeResponse {
            constructor(properties?: nexusd.sidecar.UnsubscribeResponse.$Properties);
            $unknowns?: Uint8Array[];
            success: boolean;
            errorMessage: string;
            pauseTtlMs: Long;
            static encode(message: nexusd.sidecar.UnsubscribeResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.UnsubscribeResponse & nexusd.sidecar.UnsubscribeResponse.$Shape;
        }

        namespace UnsubscribeResponse {
            interface $Properties {
                success?: (boolean|null);
                errorMessage?: (string|null);
                pauseTtlMs?: (Long|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.UnsubscribeResponse.$Properties;
        }

        interface IGetTopicsRequest extends nexusd.sidecar.GetTopicsRequest.$Properties {
        }

        class GetTopicsRequest {
            constructor(properties?: nexusd.sidecar.GetTopicsRequest.$Properties);
            $unknowns?: Uint8Array[];
            includeCounts: boolean;
            static encode(message: nexusd.sidecar.GetTopicsRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.GetTopicsRequest & nexusd.sidecar.GetTopicsRequest.$Shape;
        }

        namespace GetTopicsRequest {
            interface $Properties {
                includeCounts?: (boolean|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.GetTopicsRequest.$Properties;
        }

        interface IGetTopicsResponse extends nexusd.sidecar.GetTopicsResponse.$Properties {
        }

        class GetTopicsResponse {
            constructor(properties?: nexusd.sidecar.GetTopicsResponse.$Properties);
            $unknowns?: Uint8Array[];
            topics: { [k: string]: number };
            omitted: Long;
            static encode(message: nexusd.sidecar.GetTopicsResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.GetTopicsResponse & nexusd.sidecar.GetTopicsResponse.$Shape;
        }

        namespace GetTopicsResponse {
            interface $Properties {
                topics?: ({ [k: string]: number }|null);
                omitted?: (Long|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.GetTopicsResponse.$Properties;
        }

        interface IGetPeersRequest extends nexusd.sidecar.GetPeersRequest.$Properties {
        }

        class GetPeersRequest {
            constructor(properties?: nexusd.sidecar.GetPeersRequest.$Properties);
            $unknowns?: Uint8Array[];
            includeState: boolean;
            static encode(message: nexusd.sidecar.GetPeersRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.GetPeersRequest & nexusd.sidecar.GetPeersRequest.$Shape;
        }

        namespace GetPeersRequest {
            interface $Properties {
                includeState?: (boolean|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.GetPeersRequest.$Properties;
        }

        interface IGetPeersResponse extends nexusd.sidecar.GetPeersResponse.$Properties {
        }

        class GetPeersResponse {
            constructor(properties?: nexusd.sidecar.GetPeersResponse.$Properties);
            $unknowns?: Uint8Array[];
            peers: nexusd.sidecar.PeerInfo.$Properties[];
            omitted: Long;
            static encode(message: nexusd.sidecar.GetPeersResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.GetPeersResponse & nexusd.sidecar.GetPeersResponse.$Shape;
        }

        namespace GetPeersResponse {
            interface $Properties {
                peers?: (nexusd.sidecar.PeerInfo.$Properties[]|null);
                omitted?: (Long|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.GetPeersResponse.$Properties;
        }

        interface IPeerInfo extends nexusd.sidecar.PeerInfo.$Properties {
        }

        class PeerInfo {
            constructor(properties?: nexusd.sidecar.PeerInfo.$Properties);
            $unknowns?: Uint8Array[];
            instanceUuid: string;
            endpoint: string;
            lastSeenMs: Long;
            clusterId: string;
            topicStateHash: Long;
            topics: string[];
            status: string;
            static encode(message: nexusd.sidecar.PeerInfo.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.PeerInfo & nexusd.sidecar.PeerInfo.$Shape;
        }

        namespace PeerInfo {
            interface $Properties {
                instanceUuid?: (string|null);
                endpoint?: (string|null);
                lastSeenMs?: (Long|null);
                clusterId?: (string|null);
                topicStateHash?: (Long|null);
                topics?: (string[]|null);
                status?: (string|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.PeerInfo.$Properties;
        }

        interface IGetRetainedRequest extends nexusd.sidecar.GetRetainedRequest.$Properties {
        }

        class GetRetainedRequest {
            constructor(properties?: nexusd.sidecar.GetRetainedRequest.$Properties);
            $unknowns?: Uint8Array[];
            topic: string;
            static encode(message: nexusd.sidecar.GetRetainedRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.GetRetainedRequest & nexusd.sidecar.GetRetainedRequest.$Shape;
        }

        namespace GetRetainedRequest {
            interface $Properties {
                topic?: (string|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.GetRetainedRequest.$Properties;
        }

        interface IGetRetainedResponse extends nexusd.sidecar.GetRetainedResponse.$Properties {
        }

        class GetRetainedResponse {
            constructor(properties?: nexusd.sidecar.GetRetainedResponse.$Properties);
            $unknowns?: Uint8Array[];
            message?: (nexusd.sidecar.Message.$Properties|null);
            static encode(message: nexusd.sidecar.GetRetainedResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.GetRetainedResponse & nexusd.sidecar.GetRetainedResponse.$Shape;
        }

        namespace GetRetainedResponse {
            interface $Properties {
                message?: (nexusd.sidecar.Message.$Properties|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.GetRetainedResponse.$Properties;
        }

        interface IListRetainedRequest extends nexusd.sidecar.ListRetainedRequest.$Properties {
        }

        class ListRetainedRequest {
            constructor(properties?: nexusd.sidecar.ListRetainedRequest.$Properties);
            $unknowns?: Uint8Array[];
            filter: string;
            after: string;
            limit: number;
            static encode(message: nexusd.sidecar.ListRetainedRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.ListRetainedRequest & nexusd.sidecar.ListRetainedRequest.$Shape;
        }

        namespace ListRetainedRequest {
            interface $Properties {
                filter?: (string|null);
                after?: (string|null);
                limit?: (number|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.ListRetainedRequest.$Properties;
        }

        interface IListRetainedResponse extends nexusd.sidecar.ListRetainedResponse.$Properties {
        }

        class ListRetainedResponse {
            constructor(properties?: nexusd.sidecar.ListRetainedResponse.$Properties);
            $unknowns?: Uint8Array[];
            messages: nexusd.sidecar.Message.$Properties[];
            more: boolean;
            static encode(message: nexusd.sidecar.ListRetainedResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.ListRetainedResponse & nexusd.sidecar.ListRetainedResponse.$Shape;
        }

        namespace ListRetainedResponse {
            interface $Properties {
                messages?: (nexusd.sidecar.Message.$Properties[]|null);
                more?: (boolean|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.ListRetainedResponse.$Properties;
        }

        interface IWatchRetainedRequest extends nexusd.sidecar.WatchRetainedRequest.$Properties {
        }

        class WatchRetainedRequest {
            constructor(properties?: nexusd.sidecar.WatchRetainedRequest.$Properties);
            $unknowns?: Uint8Array[];
            filter: string;
            expectsPresence: boolean;
            static encode(message: nexusd.sidecar.WatchRetainedRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.WatchRetainedRequest & nexusd.sidecar.WatchRetainedRequest.$Shape;
        }

        namespace WatchRetainedRequest {
            interface $Properties {
                filter?: (string|null);
                expectsPresence?: (boolean|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.WatchRetainedRequest.$Properties;
        }

        interface IWatchRetainedResponse extends nexusd.sidecar.WatchRetainedResponse.$Properties {
        }

        class WatchRetainedResponse {
            constructor(properties?: nexusd.sidecar.WatchRetainedResponse.$Properties);
            $unknowns?: Uint8Array[];
            changes: nexusd.sidecar.RetainedChange.$Properties[];
            caughtUp: boolean;
            static encode(message: nexusd.sidecar.WatchRetainedResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.WatchRetainedResponse & nexusd.sidecar.WatchRetainedResponse.$Shape;
        }

        namespace WatchRetainedResponse {
            interface $Properties {
                changes?: (nexusd.sidecar.RetainedChange.$Properties[]|null);
                caughtUp?: (boolean|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.WatchRetainedResponse.$Properties;
        }

        interface IRetainedChange extends nexusd.sidecar.RetainedChange.$Properties {
        }

        class RetainedChange {
            constructor(properties?: nexusd.sidecar.RetainedChange.$Properties);
            $unknowns?: Uint8Array[];
            kind: nexusd.sidecar.ChangeKind;
            message?: (nexusd.sidecar.Message.$Properties|null);
            static encode(message: nexusd.sidecar.RetainedChange.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.RetainedChange & nexusd.sidecar.RetainedChange.$Shape;
        }

        namespace RetainedChange {
            interface $Properties {
                kind?: (nexusd.sidecar.ChangeKind|null);
                message?: (nexusd.sidecar.Message.$Properties|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.RetainedChange.$Properties;
        }

        enum ChangeKind {
            CHANGE_CURRENT = 0,
            CHANGE_SET = 1,
            CHANGE_CLEARED = 2,
            CHANGE_EXPIRED = 3,
            CHANGE_EVICTED = 4,
            CHANGE_LEFT = 5
        }

        interface IAnnounceRequest extends nexusd.sidecar.AnnounceRequest.$Properties {
        }

        class AnnounceRequest {
            constructor(properties?: nexusd.sidecar.AnnounceRequest.$Properties);
            $unknowns?: Uint8Array[];
            topic: string;
            payload: Uint8Array;
            contentType: string;
            headers: { [k: string]: string };
            holder: string;
            holderId: string;
            static encode(message: nexusd.sidecar.AnnounceRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.AnnounceRequest & nexusd.sidecar.AnnounceRequest.$Shape;
        }

        namespace AnnounceRequest {
            interface $Properties {
                topic?: (string|null);
                payload?: (Uint8Array|null);
                contentType?: (string|null);
                headers?: ({ [k: string]: string }|null);
                holder?: (string|null);
                holderId?: (string|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.AnnounceRequest.$Properties;
        }

        interface IAnnounceResponse extends nexusd.sidecar.AnnounceResponse.$Properties {
        }

        class AnnounceResponse {
            constructor(properties?: nexusd.sidecar.AnnounceResponse.$Properties);
            $unknowns?: Uint8Array[];
            messageId: string;
            static encode(message: nexusd.sidecar.AnnounceResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.AnnounceResponse & nexusd.sidecar.AnnounceResponse.$Shape;
        }

        namespace AnnounceResponse {
            interface $Properties {
                messageId?: (string|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.AnnounceResponse.$Properties;
        }

        interface IListDurablesRequest extends nexusd.sidecar.ListDurablesRequest.$Properties {
        }

        class ListDurablesRequest {
            constructor(properties?: nexusd.sidecar.ListDurablesRequest.$Properties);
            $unknowns?: Uint8Array[];
            prefix: string;
            static encode(message: nexusd.sidecar.ListDurablesRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.ListDurablesRequest & nexusd.sidecar.ListDurablesRequest.$Shape;
        }

        namespace ListDurablesRequest {
            interface $Properties {
                prefix?: (string|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.ListDurablesRequest.$Properties;
        }

        interface IListDurablesResponse extends nexusd.sidecar.ListDurablesResponse.$Properties {
        }

        class ListDurablesResponse {
            constructor(properties?: nexusd.sidecar.ListDurablesResponse.$Properties);
            $unknowns?: Uint8Array[];
            away: string[];
            connected: string[];
            static encode(message: nexusd.sidecar.ListDurablesResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.ListDurablesResponse & nexusd.sidecar.ListDurablesResponse.$Shape;
        }

        namespace ListDurablesResponse {
            interface $Properties {
                away?: (string[]|null);
                connected?: (string[]|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.ListDurablesResponse.$Properties;
        }

        interface IBacklogRequest extends nexusd.sidecar.BacklogRequest.$Properties {
        }

        class BacklogRequest {
            constructor(properties?: nexusd.sidecar.BacklogRequest.$Properties);
            $unknowns?: Uint8Array[];
            group: string;
            filter: string;
            static encode(message: nexusd.sidecar.BacklogRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.BacklogRequest & nexusd.sidecar.BacklogRequest.$Shape;
        }

        namespace BacklogRequest {
            interface $Properties {
                group?: (string|null);
                filter?: (string|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.BacklogRequest.$Properties;
        }

        interface IBacklogResponse extends nexusd.sidecar.BacklogResponse.$Properties {
        }

        class BacklogResponse {
            constructor(properties?: nexusd.sidecar.BacklogResponse.$Properties);
            $unknowns?: Uint8Array[];
            waiting: Long;
            delayed: Long;
            running: Long;
            failed: Long;
            workers: number;
            partial: boolean;
            static encode(message: nexusd.sidecar.BacklogResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.BacklogResponse & nexusd.sidecar.BacklogResponse.$Shape;
        }

        namespace BacklogResponse {
            interface $Properties {
                waiting?: (Long|null);
                delayed?: (Long|null);
                running?: (Long|null);
                failed?: (Long|null);
                workers?: (number|null);
                partial?: (boolean|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.BacklogResponse.$Properties;
        }

        interface IJobRequest extends nexusd.sidecar.JobRequest.$Properties {
        }

        class JobRequest {
            constructor(properties?: nexusd.sidecar.JobRequest.$Properties);
            $unknowns?: Uint8Array[];
            id: string;
            static encode(message: nexusd.sidecar.JobRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.JobRequest & nexusd.sidecar.JobRequest.$Shape;
        }

        namespace JobRequest {
            interface $Properties {
                id?: (string|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.JobRequest.$Properties;
        }

        interface ITrackedJob extends nexusd.sidecar.TrackedJob.$Properties {
        }

        class TrackedJob {
            constructor(properties?: nexusd.sidecar.TrackedJob.$Properties);
            $unknowns?: Uint8Array[];
            id: string;
            state: nexusd.sidecar.JobStage;
            topic: string;
            group: string;
            attempts: number;
            error: string;
            publishedMs: Long;
            dueMs: Long;
            startedMs: Long;
            endedMs: Long;
            keptUntilMs: Long;
            stopping: boolean;
            progress?: (nexusd.sidecar.JobOutput.$Properties|null);
            result?: (nexusd.sidecar.JobOutput.$Properties|null);
            static encode(message: nexusd.sidecar.TrackedJob.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.TrackedJob & nexusd.sidecar.TrackedJob.$Shape;
        }

        namespace TrackedJob {
            interface $Properties {
                id?: (string|null);
                state?: (nexusd.sidecar.JobStage|null);
                topic?: (string|null);
                group?: (string|null);
                attempts?: (number|null);
                error?: (string|null);
                publishedMs?: (Long|null);
                dueMs?: (Long|null);
                startedMs?: (Long|null);
                endedMs?: (Long|null);
                keptUntilMs?: (Long|null);
                stopping?: (boolean|null);
                progress?: (nexusd.sidecar.JobOutput.$Properties|null);
                result?: (nexusd.sidecar.JobOutput.$Properties|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.TrackedJob.$Properties;
        }

        enum JobStage {
            JOB_NOT_FOUND = 0,
            JOB_DELAYED = 1,
            JOB_WAITING = 2,
            JOB_RUNNING = 3,
            JOB_FAILED = 4,
            JOB_DONE = 5,
            JOB_CANCELLED = 6,
            JOB_DELETED = 7,
            JOB_EXPIRED = 8
        }

        interface IWatchJobsRequest extends nexusd.sidecar.WatchJobsRequest.$Properties {
        }

        class WatchJobsRequest {
            constructor(properties?: nexusd.sidecar.WatchJobsRequest.$Properties);
            $unknowns?: Uint8Array[];
            add: string[];
            remove: string[];
            static encode(message: nexusd.sidecar.WatchJobsRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.WatchJobsRequest & nexusd.sidecar.WatchJobsRequest.$Shape;
        }

        namespace WatchJobsRequest {
            interface $Properties {
                add?: (string[]|null);
                remove?: (string[]|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.WatchJobsRequest.$Properties;
        }

        interface IWatchJobsResponse extends nexusd.sidecar.WatchJobsResponse.$Properties {
        }

        class WatchJobsResponse {
            constructor(properties?: nexusd.sidecar.WatchJobsResponse.$Properties);
            $unknowns?: Uint8Array[];
            jobs: nexusd.sidecar.TrackedJob.$Properties[];
            static encode(message: nexusd.sidecar.WatchJobsResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): nexusd.sidecar.WatchJobsResponse & nexusd.sidecar.WatchJobsResponse.$Shape;
        }

        namespace WatchJobsResponse {
            interface $Properties {
                jobs?: (nexusd.sidecar.TrackedJob.$Properties[]|null);
                $unknowns?: Uint8Array[];
            }
            type $Shape = nexusd.sidecar.WatchJobsResponse.$Properties;
        }
    }
}
