/*eslint-disable block-scoped-var, id-length, no-control-regex, no-magic-numbers, no-prototype-builtins, no-redeclare, no-shadow, no-var, sort-vars*/
"use strict";

var $protobuf = require("protobufjs/minimal");

var $Reader = $protobuf.Reader, $Writer = $protobuf.Writer, $util = $protobuf.util;

var $root = $protobuf.roots["nexusd-client"] || ($protobuf.roots["nexusd-client"] = {});

$root.nexusd = (function() {

    var nexusd = {};

    nexusd.sidecar = (function() {

        var sidecar = {};

        sidecar.RenewTokenRequest = (function() {

            function RenewTokenRequest(properties) {
                this.streamIds = [];
                if (properties)
                    for (var keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            }

            RenewTokenRequest.prototype.streamIds = $util.emptyArray;

            RenewTokenRequest.encode = function encode(message, writer, q) {
                if (!writer)
                    writer = $Writer.create();
                if (q === undefined)
                    q = 0;
                if (q > $util.recursionLimit)
                    throw Error("max depth exceeded");
                if (message.streamIds != null && message.streamIds.length)
                    for (var i = 0; i < message.streamIds.length; ++i)
                        writer.uint32(10).string(message.streamIds[i]);
                return writer;
            };

            RenewTokenRequest.decode = function decode(reader, length, error, long) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (long === undefined)
                    long = 0;
                if (long > $Reader.recursionLimit)
                    throw Error("maximum nesting depth exceeded");
                var end, message;
                if (length === undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = new $root.nexusd.sidecar.RenewTokenRequest();
                while (reader.pos < end) {
                    var tag = reader.uint32();
                    if (tag === error)
                        break;
                    switch (tag >>> 3) {
                    case 1: {
                            if (!(message.streamIds && message.streamIds.length))
                                message.streamIds = [];
                            message.streamIds.push(reader.string());
                            break;
                        }
                    default:
                        reader.skipType(tag & 7, long);
                        break;
                    }
                }
                if (length !== undefined) {
                    if (reader.pos !== end)
                        throw RangeError("index out of range");
                    reader.len = length;
                }
                return message;
            };

            return RenewTokenRequest;
        })();

        sidecar.RenewTokenResponse = (function() {

            function RenewTokenResponse(properties) {
                this.notRenewed = [];
                if (properties)
                    for (var keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            }

            RenewTokenResponse.prototype.notRenewed = $util.emptyArray;

            RenewTokenResponse.encode = function encode(message, writer, q) {
                if (!writer)
                    writer = $Writer.create();
                if (q === undefined)
                    q = 0;
                if (q > $util.recursionLimit)
                    throw Error("max depth exceeded");
                if (message.notRenewed != null && message.notRenewed.length)
                    for (var i = 0; i < message.notRenewed.length; ++i)
                        writer.uint32(10).string(message.notRenewed[i]);
                return writer;
            };

            RenewTokenResponse.decode = function decode(reader, length, error, long) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (long === undefined)
                    long = 0;
                if (long > $Reader.recursionLimit)
                    throw Error("maximum nesting depth exceeded");
                var end, message;
                if (length === undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = new $root.nexusd.sidecar.RenewTokenResponse();
                while (reader.pos < end) {
                    var tag = reader.uint32();
                    if (tag === error)
                        break;
                    switch (tag >>> 3) {
                    case 1: {
                            if (!(message.notRenewed && message.notRenewed.length))
                                message.notRenewed = [];
                            message.notRenewed.push(reader.string());
                            break;
                        }
                    default:
                        reader.skipType(tag & 7, long);
                        break;
                    }
                }
                if (length !== undefined) {
                    if (reader.pos !== end)
                        throw RangeError("index out of range");
                    reader.len = length;
                }
                return message;
            };

            return RenewTokenResponse;
        })();

        sidecar.PublishRequest = (function() {

            function PublishRequest(properties) {
                this.headers = {};
                if (properties)
                    for (var keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            }

            PublishRequest.prototype.topic = "";
            PublishRequest.prototype.payload = $util.newBuffer([]);
            PublishRequest.prototype.contentType = "";
            PublishRequest.prototype.retain = false;
            PublishRequest.prototype.correlationId = "";
            PublishRequest.prototype.ttlMs = $util.Long ? $util.Long.fromBits(0,0,false) : 0;
            PublishRequest.prototype.headers = $util.emptyObject;
            PublishRequest.prototype.waitFor = 0;
            PublishRequest.prototype.waitTimeoutMs = 0;
            PublishRequest.prototype.requireJob = false;
            PublishRequest.prototype.jobTopic = "";
            PublishRequest.prototype.resendId = "";

            PublishRequest.encode = function encode(message, writer, q) {
                if (!writer)
                    writer = $Writer.create();
                if (q === undefined)
                    q = 0;
                if (q > $util.recursionLimit)
                    throw Error("max depth exceeded");
                if (message.topic != null && Object.hasOwnProperty.call(message, "topic"))
                    writer.uint32(10).string(message.topic);
                if (message.payload != null && Object.hasOwnProperty.call(message, "payload"))
                    writer.uint32(18).bytes(message.payload);
                if (message.contentType != null && Object.hasOwnProperty.call(message, "contentType"))
                    writer.uint32(26).string(message.contentType);
                if (message.retain != null && Object.hasOwnProperty.call(message, "retain"))
                    writer.uint32(32).bool(message.retain);
                if (message.correlationId != null && Object.hasOwnProperty.call(message, "correlationId"))
                    writer.uint32(42).string(message.correlationId);
                if (message.ttlMs != null && Object.hasOwnProperty.call(message, "ttlMs"))
                    writer.uint32(48).int64(message.ttlMs);
                if (message.headers != null && Object.hasOwnProperty.call(message, "headers"))
                    for (var keys = Object.keys(message.headers), i = 0; i < keys.length; ++i)
                        writer.uint32(58).fork().uint32(10).string(keys[i]).uint32(18).string(message.headers[keys[i]]).ldelim();
                if (message.waitFor != null && Object.hasOwnProperty.call(message, "waitFor"))
                    writer.uint32(64).int32(message.waitFor);
                if (message.waitTimeoutMs != null && Object.hasOwnProperty.call(message, "waitTimeoutMs"))
                    writer.uint32(72).int32(message.waitTimeoutMs);
                if (message.requireJob != null && Object.hasOwnProperty.call(message, "requireJob"))
                    writer.uint32(80).bool(message.requireJob);
                if (message.jobTopic != null && Object.hasOwnProperty.call(message, "jobTopic"))
                    writer.uint32(90).string(message.jobTopic);
                if (message.resendId != null && Object.hasOwnProperty.call(message, "resendId"))
                    writer.uint32(98).string(message.resendId);
                return writer;
            };

            PublishRequest.decode = function decode(reader, length, error, long) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (long === undefined)
                    long = 0;
                if (long > $Reader.recursionLimit)
                    throw Error("maximum nesting depth exceeded");
                var end, message, key, value;
                if (length === undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = new $root.nexusd.sidecar.PublishRequest();
                while (reader.pos < end) {
                    var tag = reader.uint32();
                    if (tag === error)
                        break;
                    switch (tag >>> 3) {
                    case 1: {
                            message.topic = reader.string();
                            break;
                        }
                    case 2: {
                            message.payload = reader.bytes();
                            break;
                        }
                    case 3: {
                            message.contentType = reader.string();
                            break;
                        }
                    case 4: {
                            message.retain = reader.bool();
                            break;
                        }
                    case 5: {
                            message.correlationId = reader.string();
                            break;
                        }
                    case 6: {
                            message.ttlMs = reader.int64();
                            break;
                        }
                    case 7: {
                            if (message.headers === $util.emptyObject)
                                message.headers = {};
                            var end2 = reader.uint32() + reader.pos;
                            if (end2 > reader.len)
                                throw RangeError("index out of range");
                            reader.len = end2;
                            key = "";
                            value = "";
                            while (reader.pos < end2) {
                                var tag2 = reader.uint32();
                                switch (tag2 >>> 3) {
                                case 1:
                                    key = reader.string();
                                    break;
                                case 2:
                                    value = reader.string();
                                    break;
                                default:
                                    reader.skipType(tag2 & 7, long);
                                    break;
                                }
                            }
                            if (reader.pos !== end2)
                                throw RangeError("index out of range");
                            reader.len = end;
                            if (key === "__proto__")
                                $util.makeProp(message.headers, key);
                            message.headers[key] = value;
                            break;
                        }
                    case 8: {
                            message.waitFor = reader.int32();
                            break;
                        }
                    case 9: {
                            message.waitTimeoutMs = reader.int32();
                            break;
                        }
                    case 10: {
                            message.requireJob = reader.bool();
                            break;
                        }
                    case 11: {
                            message.jobTopic = reader.string();
                            break;
                        }
                    case 12: {
                            message.resendId = reader.string();
                            break;
                        }
                    default:
                        reader.skipType(tag & 7, long);
                        break;
                    }
                }
                if (length !== undefined) {
                    if (reader.pos !== end)
                        throw RangeError("index out of range");
                    reader.len = length;
                }
                return message;
            };

            return PublishRequest;
        })();

        sidecar.WaitFor = (function() {
            var valuesById = {}, values = Object.create(valuesById);
            values[valuesById[0] = "WAIT_ACCEPTED"] = 0;
            values[valuesById[1] = "WAIT_DELIVERED"] = 1;
            return values;
        })();

        sidecar.NodeReceipt = (function() {

            function NodeReceipt(properties) {
                if (properties)
                    for (var keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            }

            NodeReceipt.prototype.nodeId = "";
            NodeReceipt.prototype.nodeName = "";
            NodeReceipt.prototype.outcome = 0;
            NodeReceipt.prototype.subscribers = 0;
            NodeReceipt.prototype.dropped = 0;

            NodeReceipt.encode = function encode(message, writer, q) {
                if (!writer)
                    writer = $Writer.create();
                if (q === undefined)
                    q = 0;
                if (q > $util.recursionLimit)
                    throw Error("max depth exceeded");
                if (message.nodeId != null && Object.hasOwnProperty.call(message, "nodeId"))
                    writer.uint32(10).string(message.nodeId);
                if (message.nodeName != null && Object.hasOwnProperty.call(message, "nodeName"))
                    writer.uint32(18).string(message.nodeName);
                if (message.outcome != null && Object.hasOwnProperty.call(message, "outcome"))
                    writer.uint32(24).int32(message.outcome);
                if (message.subscribers != null && Object.hasOwnProperty.call(message, "subscribers"))
                    writer.uint32(32).int32(message.subscribers);
                if (message.dropped != null && Object.hasOwnProperty.call(message, "dropped"))
                    writer.uint32(40).int32(message.dropped);
                return writer;
            };

            NodeReceipt.decode = function decode(reader, length, error, long) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (long === undefined)
                    long = 0;
                if (long > $Reader.recursionLimit)
                    throw Error("maximum nesting depth exceeded");
                var end, message;
                if (length === undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = new $root.nexusd.sidecar.NodeReceipt();
                while (reader.pos < end) {
                    var tag = reader.uint32();
                    if (tag === error)
                        break;
                    switch (tag >>> 3) {
                    case 1: {
                            message.nodeId = reader.string();
                            break;
                        }
                    case 2: {
                            message.nodeName = reader.string();
                            break;
                        }
                    case 3: {
                            message.outcome = reader.int32();
                            break;
                        }
                    case 4: {
                            message.subscribers = reader.int32();
                            break;
                        }
                    case 5: {
                            message.dropped = reader.int32();
                            break;
                        }
                    default:
                        reader.skipType(tag & 7, long);
                        break;
                    }
                }
                if (length !== undefined) {
                    if (reader.pos !== end)
                        throw RangeError("index out of range");
                    reader.len = length;
                }
                return message;
            };

            return NodeReceipt;
        })();

        sidecar.ReceiptOutcome = (function() {
            var valuesById = {}, values = Object.create(valuesById);
            values[valuesById[0] = "RECEIPT_DELIVERED"] = 0;
            values[valuesById[1] = "RECEIPT_DROPPED"] = 1;
            values[valuesById[2] = "RECEIPT_UNREACHABLE"] = 2;
            values[valuesById[3] = "RECEIPT_TIMED_OUT"] = 3;
            return values;
        })();

        sidecar.PublishResponse = (function() {

            function PublishResponse(properties) {
                this.receipts = [];
                this.missedGroups = [];
                if (properties)
                    for (var keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            }

            PublishResponse.prototype.success = false;
            PublishResponse.prototype.messageId = "";
            PublishResponse.prototype.subscriberCount = 0;
            PublishResponse.prototype.errorMessage = "";
            PublishResponse.prototype.subscribersDropped = 0;
            PublishResponse.prototype.subscribersBlocked = 0;
            PublishResponse.prototype.receipts = $util.emptyArray;
            PublishResponse.prototype.subscribersWaiting = 0;
            PublishResponse.prototype.errorCode = 0;
            PublishResponse.prototype.copies = 0;
            PublishResponse.prototype.missedGroups = $util.emptyArray;
            PublishResponse.prototype.duplicate = false;
            PublishResponse.prototype.disks = 0;
            PublishResponse.prototype.unconfirmed = false;

            PublishResponse.encode = function encode(message, writer, q) {
                if (!writer)
                    writer = $Writer.create();
                if (q === undefined)
                    q = 0;
                if (q > $util.recursionLimit)
                    throw Error("max depth exceeded");
                if (message.success != null && Object.hasOwnProperty.call(message, "success"))
                    writer.uint32(8).bool(message.success);
                if (message.messageId != null && Object.hasOwnProperty.call(message, "messageId"))
                    writer.uint32(18).string(message.messageId);
                if (message.subscriberCount != null && Object.hasOwnProperty.call(message, "subscriberCount"))
                    writer.uint32(24).int32(message.subscriberCount);
                if (message.errorMessage != null && Object.hasOwnProperty.call(message, "errorMessage"))
                    writer.uint32(34).string(message.errorMessage);
                if (message.subscribersDropped != null && Object.hasOwnProperty.call(message, "subscribersDropped"))
                    writer.uint32(40).int32(message.subscribersDropped);
                if (message.subscribersBlocked != null && Object.hasOwnProperty.call(message, "subscribersBlocked"))
                    writer.uint32(48).int32(message.subscribersBlocked);
                if (message.receipts != null && message.receipts.length)
                    for (var i = 0; i < message.receipts.length; ++i)
                        $root.nexusd.sidecar.NodeReceipt.encode(message.receipts[i], writer.uint32(58).fork(), q + 1).ldelim();
                if (message.subscribersWaiting != null && Object.hasOwnProperty.call(message, "subscribersWaiting"))
                    writer.uint32(64).int32(message.subscribersWaiting);
                if (message.errorCode != null && Object.hasOwnProperty.call(message, "errorCode"))
                    writer.uint32(72).int32(message.errorCode);
                if (message.copies != null && Object.hasOwnProperty.call(message, "copies"))
                    writer.uint32(80).int32(message.copies);
                if (message.missedGroups != null && message.missedGroups.length)
                    for (var i = 0; i < message.missedGroups.length; ++i)
                        writer.uint32(90).string(message.missedGroups[i]);
                if (message.duplicate != null && Object.hasOwnProperty.call(message, "duplicate"))
                    writer.uint32(96).bool(message.duplicate);
                if (message.disks != null && Object.hasOwnProperty.call(message, "disks"))
                    writer.uint32(104).int32(message.disks);
                if (message.unconfirmed != null && Object.hasOwnProperty.call(message, "unconfirmed"))
                    writer.uint32(112).bool(message.unconfirmed);
                return writer;
            };

            PublishResponse.decode = function decode(reader, length, error, long) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (long === undefined)
                    long = 0;
                if (long > $Reader.recursionLimit)
                    throw Error("maximum nesting depth exceeded");
                var end, message;
                if (length === undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = new $root.nexusd.sidecar.PublishResponse();
                while (reader.pos < end) {
                    var tag = reader.uint32();
                    if (tag === error)
                        break;
                    switch (tag >>> 3) {
                    case 1: {
                            message.success = reader.bool();
                            break;
                        }
                    case 2: {
                            message.messageId = reader.string();
                            break;
                        }
                    case 3: {
                            message.subscriberCount = reader.int32();
                            break;
                        }
                    case 4: {
                            message.errorMessage = reader.string();
                            break;
                        }
                    case 5: {
                            message.subscribersDropped = reader.int32();
                            break;
                        }
                    case 6: {
                            message.subscribersBlocked = reader.int32();
                            break;
                        }
                    case 7: {
                            if (!(message.receipts && message.receipts.length))
                                message.receipts = [];
                            message.receipts.push($root.nexusd.sidecar.NodeReceipt.decode(reader, reader.uint32(), undefined, long + 1));
                            break;
                        }
                    case 8: {
                            message.subscribersWaiting = reader.int32();
                            break;
                        }
                    case 9: {
                            message.errorCode = reader.int32();
                            break;
                        }
                    case 10: {
                            message.copies = reader.int32();
                            break;
                        }
                    case 11: {
                            if (!(message.missedGroups && message.missedGroups.length))
                                message.missedGroups = [];
                            message.missedGroups.push(reader.string());
                            break;
                        }
                    case 12: {
                            message.duplicate = reader.bool();
                            break;
                        }
                    case 13: {
                            message.disks = reader.int32();
                            break;
                        }
                    case 14: {
                            message.unconfirmed = reader.bool();
                            break;
                        }
                    default:
                        reader.skipType(tag & 7, long);
                        break;
                    }
                }
                if (length !== undefined) {
                    if (reader.pos !== end)
                        throw RangeError("index out of range");
                    reader.len = length;
                }
                return message;
            };

            return PublishResponse;
        })();

        sidecar.SubscribeRequest = (function() {

            function SubscribeRequest(properties) {
                this.topics = [];
                if (properties)
                    for (var keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            }

            SubscribeRequest.prototype.topics = $util.emptyArray;
            SubscribeRequest.prototype.clientId = "";
            SubscribeRequest.prototype.receiveRetained = false;
            SubscribeRequest.prototype.maxBufferSize = 0;
            SubscribeRequest.prototype.group = "";
            SubscribeRequest.prototype.acceptBatches = false;
            SubscribeRequest.prototype.ackMode = 0;
            SubscribeRequest.prototype.maxInFlight = 0;
            SubscribeRequest.prototype.ackTimeoutMs = null;
            SubscribeRequest.prototype.maxDeliveries = 0;
            SubscribeRequest.prototype.deadLetterTopic = "";
            SubscribeRequest.prototype.awaitInterestMs = 0;
            SubscribeRequest.prototype.backpressure = 0;
            SubscribeRequest.prototype.acceptPositions = false;
            SubscribeRequest.prototype.concurrency = 0;
            SubscribeRequest.prototype.durable = "";
            SubscribeRequest.prototype.claimsJobs = false;

            var $oneOfFields;

            // Virtual OneOf for proto3 optional field
            Object.defineProperty(SubscribeRequest.prototype, "_ackTimeoutMs", {
                get: $util.oneOfGetter($oneOfFields = ["ackTimeoutMs"]),
                set: $util.oneOfSetter($oneOfFields)
            });

            SubscribeRequest.encode = function encode(message, writer, q) {
                if (!writer)
                    writer = $Writer.create();
                if (q === undefined)
                    q = 0;
                if (q > $util.recursionLimit)
                    throw Error("max depth exceeded");
                if (message.topics != null && message.topics.length)
                    for (var i = 0; i < message.topics.length; ++i)
                        writer.uint32(10).string(message.topics[i]);
                if (message.clientId != null && Object.hasOwnProperty.call(message, "clientId"))
                    writer.uint32(18).string(message.clientId);
                if (message.receiveRetained != null && Object.hasOwnProperty.call(message, "receiveRetained"))
                    writer.uint32(24).bool(message.receiveRetained);
                if (message.maxBufferSize != null && Object.hasOwnProperty.call(message, "maxBufferSize"))
                    writer.uint32(32).int32(message.maxBufferSize);
                if (message.group != null && Object.hasOwnProperty.call(message, "group"))
                    writer.uint32(42).string(message.group);
                if (message.acceptBatches != null && Object.hasOwnProperty.call(message, "acceptBatches"))
                    writer.uint32(48).bool(message.acceptBatches);
                if (message.ackMode != null && Object.hasOwnProperty.call(message, "ackMode"))
                    writer.uint32(56).int32(message.ackMode);
                if (message.maxInFlight != null && Object.hasOwnProperty.call(message, "maxInFlight"))
                    writer.uint32(64).int32(message.maxInFlight);
                if (message.ackTimeoutMs != null && Object.hasOwnProperty.call(message, "ackTimeoutMs"))
                    writer.uint32(72).int64(message.ackTimeoutMs);
                if (message.maxDeliveries != null && Object.hasOwnProperty.call(message, "maxDeliveries"))
                    writer.uint32(80).int32(message.maxDeliveries);
                if (message.deadLetterTopic != null && Object.hasOwnProperty.call(message, "deadLetterTopic"))
                    writer.uint32(90).string(message.deadLetterTopic);
                if (message.awaitInterestMs != null && Object.hasOwnProperty.call(message, "awaitInterestMs"))
                    writer.uint32(96).int32(message.awaitInterestMs);
                if (message.backpressure != null && Object.hasOwnProperty.call(message, "backpressure"))
                    writer.uint32(104).int32(message.backpressure);
                if (message.acceptPositions != null && Object.hasOwnProperty.call(message, "acceptPositions"))
                    writer.uint32(112).bool(message.acceptPositions);
                if (message.concurrency != null && Object.hasOwnProperty.call(message, "concurrency"))
                    writer.uint32(120).int32(message.concurrency);
                if (message.durable != null && Object.hasOwnProperty.call(message, "durable"))
                    writer.uint32(130).string(message.durable);
                if (message.claimsJobs != null && Object.hasOwnProperty.call(message, "claimsJobs"))
                    writer.uint32(1120).bool(message.claimsJobs);
                return writer;
            };

            SubscribeRequest.decode = function decode(reader, length, error, long) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (long === undefined)
                    long = 0;
                if (long > $Reader.recursionLimit)
                    throw Error("maximum nesting depth exceeded");
                var end, message;
                if (length === undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = new $root.nexusd.sidecar.SubscribeRequest();
                while (reader.pos < end) {
                    var tag = reader.uint32();
                    if (tag === error)
                        break;
                    switch (tag >>> 3) {
                    case 1: {
                            if (!(message.topics && message.topics.length))
                                message.topics = [];
                            message.topics.push(reader.string());
                            break;
                        }
                    case 2: {
                            message.clientId = reader.string();
                            break;
                        }
                    case 3: {
                            message.receiveRetained = reader.bool();
                            break;
                        }
                    case 4: {
                            message.maxBufferSize = reader.int32();
                            break;
                        }
                    case 5: {
                            message.group = reader.string();
                            break;
                        }
                    case 6: {
                            message.acceptBatches = reader.bool();
                            break;
                        }
                    case 7: {
                            message.ackMode = reader.int32();
                            break;
                        }
                    case 8: {
                            message.maxInFlight = reader.int32();
                            break;
                        }
                    case 9: {
                            message.ackTimeoutMs = reader.int64();
                            break;
                        }
                    case 10: {
                            message.maxDeliveries = reader.int32();
                            break;
                        }
                    case 11: {
                            message.deadLetterTopic = reader.string();
                            break;
                        }
                    case 12: {
                            message.awaitInterestMs = reader.int32();
                            break;
                        }
                    case 13: {
                            message.backpressure = reader.int32();
                            break;
                        }
                    case 14: {
                            message.acceptPositions = reader.bool();
                            break;
                        }
                    case 15: {
                            message.concurrency = reader.int32();
                            break;
                        }
                    case 16: {
                            message.durable = reader.string();
                            break;
                        }
                    case 140: {
                            message.claimsJobs = reader.bool();
                            break;
                        }
                    default:
                        reader.skipType(tag & 7, long);
                        break;
                    }
                }
                if (length !== undefined) {
                    if (reader.pos !== end)
                        throw RangeError("index out of range");
                    reader.len = length;
                }
                return message;
            };

            return SubscribeRequest;
        })();

        sidecar.AckMode = (function() {
            var valuesById = {}, values = Object.create(valuesById);
            values[valuesById[0] = "ACK_NONE"] = 0;
            values[valuesById[1] = "ACK_EXPLICIT"] = 1;
            return values;
        })();

        sidecar.Backpressure = (function() {
            var valuesById = {}, values = Object.create(valuesById);
            values[valuesById[0] = "BACKPRESSURE_DEFAULT"] = 0;
            values[valuesById[1] = "BACKPRESSURE_DROP_OLDEST"] = 1;
            values[valuesById[2] = "BACKPRESSURE_DROP_NEWEST"] = 2;
            values[valuesById[3] = "BACKPRESSURE_BLOCK"] = 3;
            return values;
        })();

        sidecar.ResumeSubscribeRequest = (function() {

            function ResumeSubscribeRequest(properties) {
                this.topics = [];
                this.lastSequencePerSource = {};
                if (properties)
                    for (var keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            }

            ResumeSubscribeRequest.prototype.subscriptionId = "";
            ResumeSubscribeRequest.prototype.topics = $util.emptyArray;
            ResumeSubscribeRequest.prototype.receiveRetained = false;
            ResumeSubscribeRequest.prototype.options = null;
            ResumeSubscribeRequest.prototype.position = "";
            ResumeSubscribeRequest.prototype.lastSequencePerSource = $util.emptyObject;

            ResumeSubscribeRequest.encode = function encode(message, writer, q) {
                if (!writer)
                    writer = $Writer.create();
                if (q === undefined)
                    q = 0;
                if (q > $util.recursionLimit)
                    throw Error("max depth exceeded");
                if (message.subscriptionId != null && Object.hasOwnProperty.call(message, "subscriptionId"))
                    writer.uint32(10).string(message.subscriptionId);
                if (message.topics != null && message.topics.length)
                    for (var i = 0; i < message.topics.length; ++i)
                        writer.uint32(18).string(message.topics[i]);
                if (message.receiveRetained != null && Object.hasOwnProperty.call(message, "receiveRetained"))
                    writer.uint32(48).bool(message.receiveRetained);
                if (message.options != null && Object.hasOwnProperty.call(message, "options"))
                    $root.nexusd.sidecar.SubscribeRequest.encode(message.options, writer.uint32(58).fork(), q + 1).ldelim();
                if (message.position != null && Object.hasOwnProperty.call(message, "position"))
                    writer.uint32(66).string(message.position);
                if (message.lastSequencePerSource != null && Object.hasOwnProperty.call(message, "lastSequencePerSource"))
                    for (var keys = Object.keys(message.lastSequencePerSource), i = 0; i < keys.length; ++i)
                        writer.uint32(74).fork().uint32(10).string(keys[i]).uint32(17).fixed64(message.lastSequencePerSource[keys[i]]).ldelim();
                return writer;
            };

            ResumeSubscribeRequest.decode = function decode(reader, length, error, long) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (long === undefined)
                    long = 0;
                if (long > $Reader.recursionLimit)
                    throw Error("maximum nesting depth exceeded");
                var end, message, key, value;
                if (length === undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = new $root.nexusd.sidecar.ResumeSubscribeRequest();
                while (reader.pos < end) {
                    var tag = reader.uint32();
                    if (tag === error)
                        break;
                    switch (tag >>> 3) {
                    case 1: {
                            message.subscriptionId = reader.string();
                            break;
                        }
                    case 2: {
                            if (!(message.topics && message.topics.length))
                                message.topics = [];
                            message.topics.push(reader.string());
                            break;
                        }
                    case 6: {
                            message.receiveRetained = reader.bool();
                            break;
                        }
                    case 7: {
                            message.options = $root.nexusd.sidecar.SubscribeRequest.decode(reader, reader.uint32(), undefined, long + 1);
                            break;
                        }
                    case 8: {
                            message.position = reader.string();
                            break;
                        }
                    case 9: {
                            if (message.lastSequencePerSource === $util.emptyObject)
                                message.lastSequencePerSource = {};
                            var end2 = reader.uint32() + reader.pos;
                            if (end2 > reader.len)
                                throw RangeError("index out of range");
                            reader.len = end2;
                            key = "";
                            value = 0;
                            while (reader.pos < end2) {
                                var tag2 = reader.uint32();
                                switch (tag2 >>> 3) {
                                case 1:
                                    key = reader.string();
                                    break;
                                case 2:
                                    value = reader.fixed64();
                                    break;
                                default:
                                    reader.skipType(tag2 & 7, long);
                                    break;
                                }
                            }
                            if (reader.pos !== end2)
                                throw RangeError("index out of range");
                            reader.len = end;
                            if (key === "__proto__")
                                $util.makeProp(message.lastSequencePerSource, key);
                            message.lastSequencePerSource[key] = value;
                            break;
                        }
                    default:
                        reader.skipType(tag & 7, long);
                        break;
                    }
                }
                if (length !== undefined) {
                    if (reader.pos !== end)
                        throw RangeError("index out of range");
                    reader.len = length;
                }
                return message;
            };

            return ResumeSubscribeRequest;
        })();

        sidecar.MessageEvent = (function() {

            function MessageEvent(properties) {
                if (properties)
                    for (var keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            }

            MessageEvent.prototype.subscriptionInfo = null;
            MessageEvent.prototype.message = null;
            MessageEvent.prototype.retainedMessage = null;
            MessageEvent.prototype.heartbeat = null;
            MessageEvent.prototype.replayMessage = null;
            MessageEvent.prototype.backpressureWarning = null;
            MessageEvent.prototype.messageBatch = null;
            MessageEvent.prototype.gap = null;

            var $oneOfFields;

            Object.defineProperty(MessageEvent.prototype, "event", {
                get: $util.oneOfGetter($oneOfFields = ["subscriptionInfo", "message", "retainedMessage", "heartbeat", "replayMessage", "backpressureWarning", "messageBatch", "gap"]),
                set: $util.oneOfSetter($oneOfFields)
            });

            MessageEvent.encode = function encode(message, writer, q) {
                if (!writer)
                    writer = $Writer.create();
                if (q === undefined)
                    q = 0;
                if (q > $util.recursionLimit)
                    throw Error("max depth exceeded");
                if (message.subscriptionInfo != null && Object.hasOwnProperty.call(message, "subscriptionInfo"))
                    $root.nexusd.sidecar.SubscriptionInfo.encode(message.subscriptionInfo, writer.uint32(10).fork(), q + 1).ldelim();
                if (message.message != null && Object.hasOwnProperty.call(message, "message"))
                    $root.nexusd.sidecar.Message.encode(message.message, writer.uint32(18).fork(), q + 1).ldelim();
                if (message.retainedMessage != null && Object.hasOwnProperty.call(message, "retainedMessage"))
                    $root.nexusd.sidecar.Message.encode(message.retainedMessage, writer.uint32(26).fork(), q + 1).ldelim();
                if (message.heartbeat != null && Object.hasOwnProperty.call(message, "heartbeat"))
                    $root.nexusd.sidecar.Heartbeat.encode(message.heartbeat, writer.uint32(34).fork(), q + 1).ldelim();
                if (message.replayMessage != null && Object.hasOwnProperty.call(message, "replayMessage"))
                    $root.nexusd.sidecar.Message.encode(message.replayMessage, writer.uint32(42).fork(), q + 1).ldelim();
                if (message.backpressureWarning != null && Object.hasOwnProperty.call(message, "backpressureWarning"))
                    $root.nexusd.sidecar.BackpressureWarning.encode(message.backpressureWarning, writer.uint32(58).fork(), q + 1).ldelim();
                if (message.messageBatch != null && Object.hasOwnProperty.call(message, "messageBatch"))
                    $root.nexusd.sidecar.MessageBatch.encode(message.messageBatch, writer.uint32(66).fork(), q + 1).ldelim();
                if (message.gap != null && Object.hasOwnProperty.call(message, "gap"))
                    $root.nexusd.sidecar.Gap.encode(message.gap, writer.uint32(74).fork(), q + 1).ldelim();
                return writer;
            };

            MessageEvent.decode = function decode(reader, length, error, long) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (long === undefined)
                    long = 0;
                if (long > $Reader.recursionLimit)
                    throw Error("maximum nesting depth exceeded");
                var end, message;
                if (length === undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = new $root.nexusd.sidecar.MessageEvent();
                while (reader.pos < end) {
                    var tag = reader.uint32();
                    if (tag === error)
                        break;
                    switch (tag >>> 3) {
                    case 1: {
                            message.subscriptionInfo = $root.nexusd.sidecar.SubscriptionInfo.decode(reader, reader.uint32(), undefined, long + 1);
                            break;
                        }
                    case 2: {
                            message.message = $root.nexusd.sidecar.Message.decode(reader, reader.uint32(), undefined, long + 1);
                            break;
                        }
                    case 3: {
                            message.retainedMessage = $root.nexusd.sidecar.Message.decode(reader, reader.uint32(), undefined, long + 1);
                            break;
                        }
                    case 4: {
                            message.heartbeat = $root.nexusd.sidecar.Heartbeat.decode(reader, reader.uint32(), undefined, long + 1);
                            break;
                        }
                    case 5: {
                            message.replayMessage = $root.nexusd.sidecar.Message.decode(reader, reader.uint32(), undefined, long + 1);
                            break;
                        }
                    case 7: {
                            message.backpressureWarning = $root.nexusd.sidecar.BackpressureWarning.decode(reader, reader.uint32(), undefined, long + 1);
                            break;
                        }
                    case 8: {
                            message.messageBatch = $root.nexusd.sidecar.MessageBatch.decode(reader, reader.uint32(), undefined, long + 1);
                            break;
                        }
                    case 9: {
                            message.gap = $root.nexusd.sidecar.Gap.decode(reader, reader.uint32(), undefined, long + 1);
                            break;
                        }
                    default:
                        reader.skipType(tag & 7, long);
                        break;
                    }
                }
                if (length !== undefined) {
                    if (reader.pos !== end)
                        throw RangeError("index out of range");
                    reader.len = length;
                }
                return message;
            };

            return MessageEvent;
        })();

        sidecar.SubscriptionInfo = (function() {

            function SubscriptionInfo(properties) {
                this.topics = [];
                this.gaps = [];
                if (properties)
                    for (var keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            }

            SubscriptionInfo.prototype.subscriptionId = "";
            SubscriptionInfo.prototype.topics = $util.emptyArray;
            SubscriptionInfo.prototype.timestampMs = $util.Long ? $util.Long.fromBits(0,0,false) : 0;
            SubscriptionInfo.prototype.gapDetected = false;
            SubscriptionInfo.prototype.missedMessageCount = 0;
            SubscriptionInfo.prototype.replayStarted = false;
            SubscriptionInfo.prototype.membersTotal = 0;
            SubscriptionInfo.prototype.membersInformed = 0;
            SubscriptionInfo.prototype.position = "";
            SubscriptionInfo.prototype.nodeId = "";
            SubscriptionInfo.prototype.leases = false;
            SubscriptionInfo.prototype.gaps = $util.emptyArray;
            SubscriptionInfo.prototype.durable = "";

            SubscriptionInfo.encode = function encode(message, writer, q) {
                if (!writer)
                    writer = $Writer.create();
                if (q === undefined)
                    q = 0;
                if (q > $util.recursionLimit)
                    throw Error("max depth exceeded");
                if (message.subscriptionId != null && Object.hasOwnProperty.call(message, "subscriptionId"))
                    writer.uint32(10).string(message.subscriptionId);
                if (message.topics != null && message.topics.length)
                    for (var i = 0; i < message.topics.length; ++i)
                        writer.uint32(18).string(message.topics[i]);
                if (message.timestampMs != null && Object.hasOwnProperty.call(message, "timestampMs"))
                    writer.uint32(24).int64(message.timestampMs);
                if (message.gapDetected != null && Object.hasOwnProperty.call(message, "gapDetected"))
                    writer.uint32(32).bool(message.gapDetected);
                if (message.missedMessageCount != null && Object.hasOwnProperty.call(message, "missedMessageCount"))
                    writer.uint32(40).int32(message.missedMessageCount);
                if (message.replayStarted != null && Object.hasOwnProperty.call(message, "replayStarted"))
                    writer.uint32(48).bool(message.replayStarted);
                if (message.membersTotal != null && Object.hasOwnProperty.call(message, "membersTotal"))
                    writer.uint32(56).int32(message.membersTotal);
                if (message.membersInformed != null && Object.hasOwnProperty.call(message, "membersInformed"))
                    writer.uint32(64).int32(message.membersInformed);
                if (message.position != null && Object.hasOwnProperty.call(message, "position"))
                    writer.uint32(74).string(message.position);
                if (message.nodeId != null && Object.hasOwnProperty.call(message, "nodeId"))
                    writer.uint32(82).string(message.nodeId);
                if (message.leases != null && Object.hasOwnProperty.call(message, "leases"))
                    writer.uint32(88).bool(message.leases);
                if (message.gaps != null && message.gaps.length)
                    for (var i = 0; i < message.gaps.length; ++i)
                        $root.nexusd.sidecar.Gap.encode(message.gaps[i], writer.uint32(98).fork(), q + 1).ldelim();
                if (message.durable != null && Object.hasOwnProperty.call(message, "durable"))
                    writer.uint32(106).string(message.durable);
                return writer;
            };

            SubscriptionInfo.decode = function decode(reader, length, error, long) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (long === undefined)
                    long = 0;
                if (long > $Reader.recursionLimit)
                    throw Error("maximum nesting depth exceeded");
                var end, message;
                if (length === undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = new $root.nexusd.sidecar.SubscriptionInfo();
                while (reader.pos < end) {
                    var tag = reader.uint32();
                    if (tag === error)
                        break;
                    switch (tag >>> 3) {
                    case 1: {
                            message.subscriptionId = reader.string();
                            break;
                        }
                    case 2: {
                            if (!(message.topics && message.topics.length))
                                message.topics = [];
                            message.topics.push(reader.string());
                            break;
                        }
                    case 3: {
                            message.timestampMs = reader.int64();
                            break;
                        }
                    case 4: {
                            message.gapDetected = reader.bool();
                            break;
                        }
                    case 5: {
                            message.missedMessageCount = reader.int32();
                            break;
                        }
                    case 6: {
                            message.replayStarted = reader.bool();
                            break;
                        }
                    case 7: {
                            message.membersTotal = reader.int32();
                            break;
                        }
                    case 8: {
                            message.membersInformed = reader.int32();
                            break;
                        }
                    case 9: {
                            message.position = reader.string();
                            break;
                        }
                    case 10: {
                            message.nodeId = reader.string();
                            break;
                        }
                    case 11: {
                            message.leases = reader.bool();
                            break;
                        }
                    case 12: {
                            if (!(message.gaps && message.gaps.length))
                                message.gaps = [];
                            message.gaps.push($root.nexusd.sidecar.Gap.decode(reader, reader.uint32(), undefined, long + 1));
                            break;
                        }
                    case 13: {
                            message.durable = reader.string();
                            break;
                        }
                    default:
                        reader.skipType(tag & 7, long);
                        break;
                    }
                }
                if (length !== undefined) {
                    if (reader.pos !== end)
                        throw RangeError("index out of range");
                    reader.len = length;
                }
                return message;
            };

            return SubscriptionInfo;
        })();

        sidecar.Message = (function() {

            function Message(properties) {
                this.headers = {};
                if (properties)
                    for (var keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            }

            Message.prototype.messageId = "";
            Message.prototype.topic = "";
            Message.prototype.payload = $util.newBuffer([]);
            Message.prototype.contentType = "";
            Message.prototype.timestampMs = $util.Long ? $util.Long.fromBits(0,0,false) : 0;
            Message.prototype.sourceNodeId = "";
            Message.prototype.correlationId = "";
            Message.prototype.headers = $util.emptyObject;
            Message.prototype.deliveryId = $util.Long ? $util.Long.fromBits(0,0,false) : 0;
            Message.prototype.deliveryCount = 0;
            Message.prototype.retained = false;
            Message.prototype.ttlMs = $util.Long ? $util.Long.fromBits(0,0,false) : 0;
            Message.prototype.sourceSequence = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            Message.encode = function encode(message, writer, q) {
                if (!writer)
                    writer = $Writer.create();
                if (q === undefined)
                    q = 0;
                if (q > $util.recursionLimit)
                    throw Error("max depth exceeded");
                if (message.messageId != null && Object.hasOwnProperty.call(message, "messageId"))
                    writer.uint32(10).string(message.messageId);
                if (message.topic != null && Object.hasOwnProperty.call(message, "topic"))
                    writer.uint32(18).string(message.topic);
                if (message.payload != null && Object.hasOwnProperty.call(message, "payload"))
                    writer.uint32(26).bytes(message.payload);
                if (message.contentType != null && Object.hasOwnProperty.call(message, "contentType"))
                    writer.uint32(34).string(message.contentType);
                if (message.timestampMs != null && Object.hasOwnProperty.call(message, "timestampMs"))
                    writer.uint32(40).int64(message.timestampMs);
                if (message.sourceNodeId != null && Object.hasOwnProperty.call(message, "sourceNodeId"))
                    writer.uint32(50).string(message.sourceNodeId);
                if (message.correlationId != null && Object.hasOwnProperty.call(message, "correlationId"))
                    writer.uint32(58).string(message.correlationId);
                if (message.headers != null && Object.hasOwnProperty.call(message, "headers"))
                    for (var keys = Object.keys(message.headers), i = 0; i < keys.length; ++i)
                        writer.uint32(74).fork().uint32(10).string(keys[i]).uint32(18).string(message.headers[keys[i]]).ldelim();
                if (message.deliveryId != null && Object.hasOwnProperty.call(message, "deliveryId"))
                    writer.uint32(80).int64(message.deliveryId);
                if (message.deliveryCount != null && Object.hasOwnProperty.call(message, "deliveryCount"))
                    writer.uint32(88).int32(message.deliveryCount);
                if (message.retained != null && Object.hasOwnProperty.call(message, "retained"))
                    writer.uint32(96).bool(message.retained);
                if (message.ttlMs != null && Object.hasOwnProperty.call(message, "ttlMs"))
                    writer.uint32(104).int64(message.ttlMs);
                if (message.sourceSequence != null && Object.hasOwnProperty.call(message, "sourceSequence"))
                    writer.uint32(113).fixed64(message.sourceSequence);
                return writer;
            };

            Message.decode = function decode(reader, length, error, long) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (long === undefined)
                    long = 0;
                if (long > $Reader.recursionLimit)
                    throw Error("maximum nesting depth exceeded");
                var end, message, key, value;
                if (length === undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = new $root.nexusd.sidecar.Message();
                while (reader.pos < end) {
                    var tag = reader.uint32();
                    if (tag === error)
                        break;
                    switch (tag >>> 3) {
                    case 1: {
                            message.messageId = reader.string();
                            break;
                        }
                    case 2: {
                            message.topic = reader.string();
                            break;
                        }
                    case 3: {
                            message.payload = reader.bytes();
                            break;
                        }
                    case 4: {
                            message.contentType = reader.string();
                            break;
                        }
                    case 5: {
                            message.timestampMs = reader.int64();
                            break;
                        }
                    case 6: {
                            message.sourceNodeId = reader.string();
                            break;
                        }
                    case 7: {
                            message.correlationId = reader.string();
                            break;
                        }
                    case 9: {
                            if (message.headers === $util.emptyObject)
                                message.headers = {};
                            var end2 = reader.uint32() + reader.pos;
                            if (end2 > reader.len)
                                throw RangeError("index out of range");
                            reader.len = end2;
                            key = "";
                            value = "";
                            while (reader.pos < end2) {
                                var tag2 = reader.uint32();
                                switch (tag2 >>> 3) {
                                case 1:
                                    key = reader.string();
                                    break;
                                case 2:
                                    value = reader.string();
                                    break;
                                default:
                                    reader.skipType(tag2 & 7, long);
                                    break;
                                }
                            }
                            if (reader.pos !== end2)
                                throw RangeError("index out of range");
                            reader.len = end;
                            if (key === "__proto__")
                                $util.makeProp(message.headers, key);
                            message.headers[key] = value;
                            break;
                        }
                    case 10: {
                            message.deliveryId = reader.int64();
                            break;
                        }
                    case 11: {
                            message.deliveryCount = reader.int32();
                            break;
                        }
                    case 12: {
                            message.retained = reader.bool();
                            break;
                        }
                    case 13: {
                            message.ttlMs = reader.int64();
                            break;
                        }
                    case 14: {
                            message.sourceSequence = reader.fixed64();
                            break;
                        }
                    default:
                        reader.skipType(tag & 7, long);
                        break;
                    }
                }
                if (length !== undefined) {
                    if (reader.pos !== end)
                        throw RangeError("index out of range");
                    reader.len = length;
                }
                return message;
            };

            return Message;
        })();

        sidecar.RestoreRequest = (function() {

            function RestoreRequest(properties) {
                this.messages = [];
                if (properties)
                    for (var keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            }

            RestoreRequest.prototype.messages = $util.emptyArray;

            RestoreRequest.encode = function encode(message, writer, q) {
                if (!writer)
                    writer = $Writer.create();
                if (q === undefined)
                    q = 0;
                if (q > $util.recursionLimit)
                    throw Error("max depth exceeded");
                if (message.messages != null && message.messages.length)
                    for (var i = 0; i < message.messages.length; ++i)
                        $root.nexusd.sidecar.Message.encode(message.messages[i], writer.uint32(10).fork(), q + 1).ldelim();
                return writer;
            };

            RestoreRequest.decode = function decode(reader, length, error, long) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (long === undefined)
                    long = 0;
                if (long > $Reader.recursionLimit)
                    throw Error("maximum nesting depth exceeded");
                var end, message;
                if (length === undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = new $root.nexusd.sidecar.RestoreRequest();
                while (reader.pos < end) {
                    var tag = reader.uint32();
                    if (tag === error)
                        break;
                    switch (tag >>> 3) {
                    case 1: {
                            if (!(message.messages && message.messages.length))
                                message.messages = [];
                            message.messages.push($root.nexusd.sidecar.Message.decode(reader, reader.uint32(), undefined, long + 1));
                            break;
                        }
                    default:
                        reader.skipType(tag & 7, long);
                        break;
                    }
                }
                if (length !== undefined) {
                    if (reader.pos !== end)
                        throw RangeError("index out of range");
                    reader.len = length;
                }
                return message;
            };

            return RestoreRequest;
        })();

        sidecar.RestoreResponse = (function() {

            function RestoreResponse(properties) {
                this.versions = [];
                if (properties)
                    for (var keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            }

            RestoreResponse.prototype.versions = $util.emptyArray;

            RestoreResponse.encode = function encode(message, writer, q) {
                if (!writer)
                    writer = $Writer.create();
                if (q === undefined)
                    q = 0;
                if (q > $util.recursionLimit)
                    throw Error("max depth exceeded");
                if (message.versions != null && message.versions.length)
                    for (var i = 0; i < message.versions.length; ++i)
                        $root.nexusd.sidecar.RetainedVersion.encode(message.versions[i], writer.uint32(10).fork(), q + 1).ldelim();
                return writer;
            };

            RestoreResponse.decode = function decode(reader, length, error, long) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (long === undefined)
                    long = 0;
                if (long > $Reader.recursionLimit)
                    throw Error("maximum nesting depth exceeded");
                var end, message;
                if (length === undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = new $root.nexusd.sidecar.RestoreResponse();
                while (reader.pos < end) {
                    var tag = reader.uint32();
                    if (tag === error)
                        break;
                    switch (tag >>> 3) {
                    case 1: {
                            if (!(message.versions && message.versions.length))
                                message.versions = [];
                            message.versions.push($root.nexusd.sidecar.RetainedVersion.decode(reader, reader.uint32(), undefined, long + 1));
                            break;
                        }
                    default:
                        reader.skipType(tag & 7, long);
                        break;
                    }
                }
                if (length !== undefined) {
                    if (reader.pos !== end)
                        throw RangeError("index out of range");
                    reader.len = length;
                }
                return message;
            };

            return RestoreResponse;
        })();

        sidecar.RetainedVersion = (function() {

            function RetainedVersion(properties) {
                if (properties)
                    for (var keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            }

            RetainedVersion.prototype.timestampMs = $util.Long ? $util.Long.fromBits(0,0,false) : 0;
            RetainedVersion.prototype.sourceNodeId = "";
            RetainedVersion.prototype.messageId = "";
            RetainedVersion.prototype.cleared = false;

            RetainedVersion.encode = function encode(message, writer, q) {
                if (!writer)
                    writer = $Writer.create();
                if (q === undefined)
                    q = 0;
                if (q > $util.recursionLimit)
                    throw Error("max depth exceeded");
                if (message.timestampMs != null && Object.hasOwnProperty.call(message, "timestampMs"))
                    writer.uint32(8).int64(message.timestampMs);
                if (message.sourceNodeId != null && Object.hasOwnProperty.call(message, "sourceNodeId"))
                    writer.uint32(18).string(message.sourceNodeId);
                if (message.messageId != null && Object.hasOwnProperty.call(message, "messageId"))
                    writer.uint32(26).string(message.messageId);
                if (message.cleared != null && Object.hasOwnProperty.call(message, "cleared"))
                    writer.uint32(32).bool(message.cleared);
                return writer;
            };

            RetainedVersion.decode = function decode(reader, length, error, long) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (long === undefined)
                    long = 0;
                if (long > $Reader.recursionLimit)
                    throw Error("maximum nesting depth exceeded");
                var end, message;
                if (length === undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = new $root.nexusd.sidecar.RetainedVersion();
                while (reader.pos < end) {
                    var tag = reader.uint32();
                    if (tag === error)
                        break;
                    switch (tag >>> 3) {
                    case 1: {
                            message.timestampMs = reader.int64();
                            break;
                        }
                    case 2: {
                            message.sourceNodeId = reader.string();
                            break;
                        }
                    case 3: {
                            message.messageId = reader.string();
                            break;
                        }
                    case 4: {
                            message.cleared = reader.bool();
                            break;
                        }
                    default:
                        reader.skipType(tag & 7, long);
                        break;
                    }
                }
                if (length !== undefined) {
                    if (reader.pos !== end)
                        throw RangeError("index out of range");
                    reader.len = length;
                }
                return message;
            };

            return RetainedVersion;
        })();

        sidecar.AckRequest = (function() {

            function AckRequest(properties) {
                this.deliveryIds = [];
                this.rejected = [];
                this.released = [];
                this.extended = [];
                this.claims = [];
                if (properties)
                    for (var keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            }

            AckRequest.prototype.subscriptionId = "";
            AckRequest.prototype.deliveryIds = $util.emptyArray;
            AckRequest.prototype.upTo = $util.Long ? $util.Long.fromBits(0,0,false) : 0;
            AckRequest.prototype.rejected = $util.emptyArray;
            AckRequest.prototype.redeliveryDelayMs = $util.Long ? $util.Long.fromBits(0,0,false) : 0;
            AckRequest.prototype.released = $util.emptyArray;
            AckRequest.prototype.extended = $util.emptyArray;
            AckRequest.prototype.extensionMs = $util.Long ? $util.Long.fromBits(0,0,false) : 0;
            AckRequest.prototype.concurrency = null;
            AckRequest.prototype.prefetch = null;
            AckRequest.prototype.giveUp = false;
            AckRequest.prototype.error = "";
            AckRequest.prototype.stopResponses = false;
            AckRequest.prototype.releaseDelayMs = $util.Long ? $util.Long.fromBits(0,0,false) : 0;
            AckRequest.prototype.timedOut = false;
            AckRequest.prototype.stillRunning = false;
            AckRequest.prototype.overdueHandlers = null;
            AckRequest.prototype.blockedAfter = $util.Long ? $util.Long.fromBits(0,0,false) : 0;
            AckRequest.prototype.claims = $util.emptyArray;

            var $oneOfFields;

            // Virtual OneOf for proto3 optional field
            Object.defineProperty(AckRequest.prototype, "_concurrency", {
                get: $util.oneOfGetter($oneOfFields = ["concurrency"]),
                set: $util.oneOfSetter($oneOfFields)
            });

            // Virtual OneOf for proto3 optional field
            Object.defineProperty(AckRequest.prototype, "_prefetch", {
                get: $util.oneOfGetter($oneOfFields = ["prefetch"]),
                set: $util.oneOfSetter($oneOfFields)
            });

            // Virtual OneOf for proto3 optional field
            Object.defineProperty(AckRequest.prototype, "_overdueHandlers", {
                get: $util.oneOfGetter($oneOfFields = ["overdueHandlers"]),
                set: $util.oneOfSetter($oneOfFields)
            });

            AckRequest.encode = function encode(message, writer, q) {
                if (!writer)
                    writer = $Writer.create();
                if (q === undefined)
                    q = 0;
                if (q > $util.recursionLimit)
                    throw Error("max depth exceeded");
                if (message.subscriptionId != null && Object.hasOwnProperty.call(message, "subscriptionId"))
                    writer.uint32(10).string(message.subscriptionId);
                if (message.deliveryIds != null && message.deliveryIds.length) {
                    writer.uint32(18).fork();
                    for (var i = 0; i < message.deliveryIds.length; ++i)
                        writer.int64(message.deliveryIds[i]);
                    writer.ldelim();
                }
                if (message.upTo != null && Object.hasOwnProperty.call(message, "upTo"))
                    writer.uint32(24).int64(message.upTo);
                if (message.rejected != null && message.rejected.length) {
                    writer.uint32(34).fork();
                    for (var i = 0; i < message.rejected.length; ++i)
                        writer.int64(message.rejected[i]);
                    writer.ldelim();
                }
                if (message.redeliveryDelayMs != null && Object.hasOwnProperty.call(message, "redeliveryDelayMs"))
                    writer.uint32(40).int64(message.redeliveryDelayMs);
                if (message.released != null && message.released.length) {
                    writer.uint32(50).fork();
                    for (var i = 0; i < message.released.length; ++i)
                        writer.int64(message.released[i]);
                    writer.ldelim();
                }
                if (message.extended != null && message.extended.length) {
                    writer.uint32(58).fork();
                    for (var i = 0; i < message.extended.length; ++i)
                        writer.int64(message.extended[i]);
                    writer.ldelim();
                }
                if (message.extensionMs != null && Object.hasOwnProperty.call(message, "extensionMs"))
                    writer.uint32(64).int64(message.extensionMs);
                if (message.concurrency != null && Object.hasOwnProperty.call(message, "concurrency"))
                    writer.uint32(72).int32(message.concurrency);
                if (message.prefetch != null && Object.hasOwnProperty.call(message, "prefetch"))
                    writer.uint32(80).int32(message.prefetch);
                if (message.giveUp != null && Object.hasOwnProperty.call(message, "giveUp"))
                    writer.uint32(88).bool(message.giveUp);
                if (message.error != null && Object.hasOwnProperty.call(message, "error"))
                    writer.uint32(98).string(message.error);
                if (message.stopResponses != null && Object.hasOwnProperty.call(message, "stopResponses"))
                    writer.uint32(104).bool(message.stopResponses);
                if (message.releaseDelayMs != null && Object.hasOwnProperty.call(message, "releaseDelayMs"))
                    writer.uint32(112).int64(message.releaseDelayMs);
                if (message.timedOut != null && Object.hasOwnProperty.call(message, "timedOut"))
                    writer.uint32(120).bool(message.timedOut);
                if (message.stillRunning != null && Object.hasOwnProperty.call(message, "stillRunning"))
                    writer.uint32(128).bool(message.stillRunning);
                if (message.overdueHandlers != null && Object.hasOwnProperty.call(message, "overdueHandlers"))
                    writer.uint32(136).int32(message.overdueHandlers);
                if (message.blockedAfter != null && Object.hasOwnProperty.call(message, "blockedAfter"))
                    writer.uint32(144).int64(message.blockedAfter);
                if (message.claims != null && message.claims.length)
                    for (var i = 0; i < message.claims.length; ++i)
                        $root.nexusd.sidecar.JobClaim.encode(message.claims[i], writer.uint32(1122).fork(), q + 1).ldelim();
                return writer;
            };

            AckRequest.decode = function decode(reader, length, error, long) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (long === undefined)
                    long = 0;
                if (long > $Reader.recursionLimit)
                    throw Error("maximum nesting depth exceeded");
                var end, message;
                if (length === undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = new $root.nexusd.sidecar.AckRequest();
                while (reader.pos < end) {
                    var tag = reader.uint32();
                    if (tag === error)
                        break;
                    switch (tag >>> 3) {
                    case 1: {
                            message.subscriptionId = reader.string();
                            break;
                        }
                    case 2: {
                            if (!(message.deliveryIds && message.deliveryIds.length))
                                message.deliveryIds = [];
                            if ((tag & 7) === 2) {
                                var end2 = reader.uint32() + reader.pos;
                                if (end2 > reader.len)
                                    throw RangeError("index out of range");
                                reader.len = end2;
                                while (reader.pos < end2)
                                    message.deliveryIds.push(reader.int64());
                                if (reader.pos !== end2)
                                    throw RangeError("index out of range");
                                reader.len = end;
                            } else
                                message.deliveryIds.push(reader.int64());
                            break;
                        }
                    case 3: {
                            message.upTo = reader.int64();
                            break;
                        }
                    case 4: {
                            if (!(message.rejected && message.rejected.length))
                                message.rejected = [];
                            if ((tag & 7) === 2) {
                                var end2 = reader.uint32() + reader.pos;
                                if (end2 > reader.len)
                                    throw RangeError("index out of range");
                                reader.len = end2;
                                while (reader.pos < end2)
                                    message.rejected.push(reader.int64());
                                if (reader.pos !== end2)
                                    throw RangeError("index out of range");
                                reader.len = end;
                            } else
                                message.rejected.push(reader.int64());
                            break;
                        }
                    case 5: {
                            message.redeliveryDelayMs = reader.int64();
                            break;
                        }
                    case 6: {
                            if (!(message.released && message.released.length))
                                message.released = [];
                            if ((tag & 7) === 2) {
                                var end2 = reader.uint32() + reader.pos;
                                if (end2 > reader.len)
                                    throw RangeError("index out of range");
                                reader.len = end2;
                                while (reader.pos < end2)
                                    message.released.push(reader.int64());
                                if (reader.pos !== end2)
                                    throw RangeError("index out of range");
                                reader.len = end;
                            } else
                                message.released.push(reader.int64());
                            break;
                        }
                    case 7: {
                            if (!(message.extended && message.extended.length))
                                message.extended = [];
                            if ((tag & 7) === 2) {
                                var end2 = reader.uint32() + reader.pos;
                                if (end2 > reader.len)
                                    throw RangeError("index out of range");
                                reader.len = end2;
                                while (reader.pos < end2)
                                    message.extended.push(reader.int64());
                                if (reader.pos !== end2)
                                    throw RangeError("index out of range");
                                reader.len = end;
                            } else
                                message.extended.push(reader.int64());
                            break;
                        }
                    case 8: {
                            message.extensionMs = reader.int64();
                            break;
                        }
                    case 9: {
                            message.concurrency = reader.int32();
                            break;
                        }
                    case 10: {
                            message.prefetch = reader.int32();
                            break;
                        }
                    case 11: {
                            message.giveUp = reader.bool();
                            break;
                        }
                    case 12: {
                            message.error = reader.string();
                            break;
                        }
                    case 13: {
                            message.stopResponses = reader.bool();
                            break;
                        }
                    case 14: {
                            message.releaseDelayMs = reader.int64();
                            break;
                        }
                    case 15: {
                            message.timedOut = reader.bool();
                            break;
                        }
                    case 16: {
                            message.stillRunning = reader.bool();
                            break;
                        }
                    case 17: {
                            message.overdueHandlers = reader.int32();
                            break;
                        }
                    case 18: {
                            message.blockedAfter = reader.int64();
                            break;
                        }
                    case 140: {
                            if (!(message.claims && message.claims.length))
                                message.claims = [];
                            message.claims.push($root.nexusd.sidecar.JobClaim.decode(reader, reader.uint32(), undefined, long + 1));
                            break;
                        }
                    default:
                        reader.skipType(tag & 7, long);
                        break;
                    }
                }
                if (length !== undefined) {
                    if (reader.pos !== end)
                        throw RangeError("index out of range");
                    reader.len = length;
                }
                return message;
            };

            return AckRequest;
        })();

        sidecar.JobClaim = (function() {

            function JobClaim(properties) {
                if (properties)
                    for (var keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            }

            JobClaim.prototype.sourceNodeId = "";
            JobClaim.prototype.sourceSequence = $util.Long ? $util.Long.fromBits(0,0,true) : 0;
            JobClaim.prototype.deliveryCount = 0;
            JobClaim.prototype.rejected = false;

            JobClaim.encode = function encode(message, writer, q) {
                if (!writer)
                    writer = $Writer.create();
                if (q === undefined)
                    q = 0;
                if (q > $util.recursionLimit)
                    throw Error("max depth exceeded");
                if (message.sourceNodeId != null && Object.hasOwnProperty.call(message, "sourceNodeId"))
                    writer.uint32(10).string(message.sourceNodeId);
                if (message.sourceSequence != null && Object.hasOwnProperty.call(message, "sourceSequence"))
                    writer.uint32(17).fixed64(message.sourceSequence);
                if (message.deliveryCount != null && Object.hasOwnProperty.call(message, "deliveryCount"))
                    writer.uint32(24).int32(message.deliveryCount);
                if (message.rejected != null && Object.hasOwnProperty.call(message, "rejected"))
                    writer.uint32(32).bool(message.rejected);
                return writer;
            };

            JobClaim.decode = function decode(reader, length, error, long) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (long === undefined)
                    long = 0;
                if (long > $Reader.recursionLimit)
                    throw Error("maximum nesting depth exceeded");
                var end, message;
                if (length === undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = new $root.nexusd.sidecar.JobClaim();
                while (reader.pos < end) {
                    var tag = reader.uint32();
                    if (tag === error)
                        break;
                    switch (tag >>> 3) {
                    case 1: {
                            message.sourceNodeId = reader.string();
                            break;
                        }
                    case 2: {
                            message.sourceSequence = reader.fixed64();
                            break;
                        }
                    case 3: {
                            message.deliveryCount = reader.int32();
                            break;
                        }
                    case 4: {
                            message.rejected = reader.bool();
                            break;
                        }
                    default:
                        reader.skipType(tag & 7, long);
                        break;
                    }
                }
                if (length !== undefined) {
                    if (reader.pos !== end)
                        throw RangeError("index out of range");
                    reader.len = length;
                }
                return message;
            };

            return JobClaim;
        })();

        sidecar.AckResponse = (function() {

            function AckResponse(properties) {
                if (properties)
                    for (var keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            }

            AckResponse.prototype.accepted = 0;
            AckResponse.prototype.unknown = 0;
            AckResponse.prototype.last = false;

            AckResponse.encode = function encode(message, writer, q) {
                if (!writer)
                    writer = $Writer.create();
                if (q === undefined)
                    q = 0;
                if (q > $util.recursionLimit)
                    throw Error("max depth exceeded");
                if (message.accepted != null && Object.hasOwnProperty.call(message, "accepted"))
                    writer.uint32(8).int32(message.accepted);
                if (message.unknown != null && Object.hasOwnProperty.call(message, "unknown"))
                    writer.uint32(16).int32(message.unknown);
                if (message.last != null && Object.hasOwnProperty.call(message, "last"))
                    writer.uint32(24).bool(message.last);
                return writer;
            };

            AckResponse.decode = function decode(reader, length, error, long) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (long === undefined)
                    long = 0;
                if (long > $Reader.recursionLimit)
                    throw Error("maximum nesting depth exceeded");
                var end, message;
                if (length === undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = new $root.nexusd.sidecar.AckResponse();
                while (reader.pos < end) {
                    var tag = reader.uint32();
                    if (tag === error)
                        break;
                    switch (tag >>> 3) {
                    case 1: {
                            message.accepted = reader.int32();
                            break;
                        }
                    case 2: {
                            message.unknown = reader.int32();
                            break;
                        }
                    case 3: {
                            message.last = reader.bool();
                            break;
                        }
                    default:
                        reader.skipType(tag & 7, long);
                        break;
                    }
                }
                if (length !== undefined) {
                    if (reader.pos !== end)
                        throw RangeError("index out of range");
                    reader.len = length;
                }
                return message;
            };

            return AckResponse;
        })();

        sidecar.PublishBatch = (function() {

            function PublishBatch(properties) {
                this.requests = [];
                if (properties)
                    for (var keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            }

            PublishBatch.prototype.requests = $util.emptyArray;

            PublishBatch.encode = function encode(message, writer, q) {
                if (!writer)
                    writer = $Writer.create();
                if (q === undefined)
                    q = 0;
                if (q > $util.recursionLimit)
                    throw Error("max depth exceeded");
                if (message.requests != null && message.requests.length)
                    for (var i = 0; i < message.requests.length; ++i)
                        $root.nexusd.sidecar.PublishRequest.encode(message.requests[i], writer.uint32(10).fork(), q + 1).ldelim();
                return writer;
            };

            PublishBatch.decode = function decode(reader, length, error, long) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (long === undefined)
                    long = 0;
                if (long > $Reader.recursionLimit)
                    throw Error("maximum nesting depth exceeded");
                var end, message;
                if (length === undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = new $root.nexusd.sidecar.PublishBatch();
                while (reader.pos < end) {
                    var tag = reader.uint32();
                    if (tag === error)
                        break;
                    switch (tag >>> 3) {
                    case 1: {
                            if (!(message.requests && message.requests.length))
                                message.requests = [];
                            message.requests.push($root.nexusd.sidecar.PublishRequest.decode(reader, reader.uint32(), undefined, long + 1));
                            break;
                        }
                    default:
                        reader.skipType(tag & 7, long);
                        break;
                    }
                }
                if (length !== undefined) {
                    if (reader.pos !== end)
                        throw RangeError("index out of range");
                    reader.len = length;
                }
                return message;
            };

            return PublishBatch;
        })();

        sidecar.PublishBatchResponse = (function() {

            function PublishBatchResponse(properties) {
                this.responses = [];
                if (properties)
                    for (var keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            }

            PublishBatchResponse.prototype.responses = $util.emptyArray;

            PublishBatchResponse.encode = function encode(message, writer, q) {
                if (!writer)
                    writer = $Writer.create();
                if (q === undefined)
                    q = 0;
                if (q > $util.recursionLimit)
                    throw Error("max depth exceeded");
                if (message.responses != null && message.responses.length)
                    for (var i = 0; i < message.responses.length; ++i)
                        $root.nexusd.sidecar.PublishResponse.encode(message.responses[i], writer.uint32(10).fork(), q + 1).ldelim();
                return writer;
            };

            PublishBatchResponse.decode = function decode(reader, length, error, long) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (long === undefined)
                    long = 0;
                if (long > $Reader.recursionLimit)
                    throw Error("maximum nesting depth exceeded");
                var end, message;
                if (length === undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = new $root.nexusd.sidecar.PublishBatchResponse();
                while (reader.pos < end) {
                    var tag = reader.uint32();
                    if (tag === error)
                        break;
                    switch (tag >>> 3) {
                    case 1: {
                            if (!(message.responses && message.responses.length))
                                message.responses = [];
                            message.responses.push($root.nexusd.sidecar.PublishResponse.decode(reader, reader.uint32(), undefined, long + 1));
                            break;
                        }
                    default:
                        reader.skipType(tag & 7, long);
                        break;
                    }
                }
                if (length !== undefined) {
                    if (reader.pos !== end)
                        throw RangeError("index out of range");
                    reader.len = length;
                }
                return message;
            };

            return PublishBatchResponse;
        })();

        sidecar.MessageBatch = (function() {

            function MessageBatch(properties) {
                this.messages = [];
                if (properties)
                    for (var keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            }

            MessageBatch.prototype.messages = $util.emptyArray;

            MessageBatch.encode = function encode(message, writer, q) {
                if (!writer)
                    writer = $Writer.create();
                if (q === undefined)
                    q = 0;
                if (q > $util.recursionLimit)
                    throw Error("max depth exceeded");
                if (message.messages != null && message.messages.length)
                    for (var i = 0; i < message.messages.length; ++i)
                        $root.nexusd.sidecar.Message.encode(message.messages[i], writer.uint32(10).fork(), q + 1).ldelim();
                return writer;
            };

            MessageBatch.decode = function decode(reader, length, error, long) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (long === undefined)
                    long = 0;
                if (long > $Reader.recursionLimit)
                    throw Error("maximum nesting depth exceeded");
                var end, message;
                if (length === undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = new $root.nexusd.sidecar.MessageBatch();
                while (reader.pos < end) {
                    var tag = reader.uint32();
                    if (tag === error)
                        break;
                    switch (tag >>> 3) {
                    case 1: {
                            if (!(message.messages && message.messages.length))
                                message.messages = [];
                            message.messages.push($root.nexusd.sidecar.Message.decode(reader, reader.uint32(), undefined, long + 1));
                            break;
                        }
                    default:
                        reader.skipType(tag & 7, long);
                        break;
                    }
                }
                if (length !== undefined) {
                    if (reader.pos !== end)
                        throw RangeError("index out of range");
                    reader.len = length;
                }
                return message;
            };

            return MessageBatch;
        })();

        sidecar.Heartbeat = (function() {

            function Heartbeat(properties) {
                if (properties)
                    for (var keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            }

            Heartbeat.prototype.timestampMs = $util.Long ? $util.Long.fromBits(0,0,false) : 0;
            Heartbeat.prototype.position = "";

            Heartbeat.encode = function encode(message, writer, q) {
                if (!writer)
                    writer = $Writer.create();
                if (q === undefined)
                    q = 0;
                if (q > $util.recursionLimit)
                    throw Error("max depth exceeded");
                if (message.timestampMs != null && Object.hasOwnProperty.call(message, "timestampMs"))
                    writer.uint32(8).int64(message.timestampMs);
                if (message.position != null && Object.hasOwnProperty.call(message, "position"))
                    writer.uint32(18).string(message.position);
                return writer;
            };

            Heartbeat.decode = function decode(reader, length, error, long) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (long === undefined)
                    long = 0;
                if (long > $Reader.recursionLimit)
                    throw Error("maximum nesting depth exceeded");
                var end, message;
                if (length === undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = new $root.nexusd.sidecar.Heartbeat();
                while (reader.pos < end) {
                    var tag = reader.uint32();
                    if (tag === error)
                        break;
                    switch (tag >>> 3) {
                    case 1: {
                            message.timestampMs = reader.int64();
                            break;
                        }
                    case 2: {
                            message.position = reader.string();
                            break;
                        }
                    default:
                        reader.skipType(tag & 7, long);
                        break;
                    }
                }
                if (length !== undefined) {
                    if (reader.pos !== end)
                        throw RangeError("index out of range");
                    reader.len = length;
                }
                return message;
            };

            return Heartbeat;
        })();

        sidecar.Gap = (function() {

            function Gap(properties) {
                if (properties)
                    for (var keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            }

            Gap.prototype.reason = "";
            Gap.prototype.sourceNodeId = "";
            Gap.prototype.fromMs = $util.Long ? $util.Long.fromBits(0,0,false) : 0;
            Gap.prototype.untilMs = $util.Long ? $util.Long.fromBits(0,0,false) : 0;

            Gap.encode = function encode(message, writer, q) {
                if (!writer)
                    writer = $Writer.create();
                if (q === undefined)
                    q = 0;
                if (q > $util.recursionLimit)
                    throw Error("max depth exceeded");
                if (message.reason != null && Object.hasOwnProperty.call(message, "reason"))
                    writer.uint32(10).string(message.reason);
                if (message.sourceNodeId != null && Object.hasOwnProperty.call(message, "sourceNodeId"))
                    writer.uint32(18).string(message.sourceNodeId);
                if (message.fromMs != null && Object.hasOwnProperty.call(message, "fromMs"))
                    writer.uint32(24).int64(message.fromMs);
                if (message.untilMs != null && Object.hasOwnProperty.call(message, "untilMs"))
                    writer.uint32(32).int64(message.untilMs);
                return writer;
            };

            Gap.decode = function decode(reader, length, error, long) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (long === undefined)
                    long = 0;
                if (long > $Reader.recursionLimit)
                    throw Error("maximum nesting depth exceeded");
                var end, message;
                if (length === undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = new $root.nexusd.sidecar.Gap();
                while (reader.pos < end) {
                    var tag = reader.uint32();
                    if (tag === error)
                        break;
                    switch (tag >>> 3) {
                    case 1: {
                            message.reason = reader.string();
                            break;
                        }
                    case 2: {
                            message.sourceNodeId = reader.string();
                            break;
                        }
                    case 3: {
                            message.fromMs = reader.int64();
                            break;
                        }
                    case 4: {
                            message.untilMs = reader.int64();
                            break;
                        }
                    default:
                        reader.skipType(tag & 7, long);
                        break;
                    }
                }
                if (length !== undefined) {
                    if (reader.pos !== end)
                        throw RangeError("index out of range");
                    reader.len = length;
                }
                return message;
            };

            return Gap;
        })();

        sidecar.BackpressureWarning = (function() {

            function BackpressureWarning(properties) {
                if (properties)
                    for (var keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            }

            BackpressureWarning.prototype.messagesDropped = $util.Long ? $util.Long.fromBits(0,0,true) : 0;
            BackpressureWarning.prototype.queueDepth = $util.Long ? $util.Long.fromBits(0,0,true) : 0;
            BackpressureWarning.prototype.queueLimit = $util.Long ? $util.Long.fromBits(0,0,true) : 0;
            BackpressureWarning.prototype.reason = "";
            BackpressureWarning.prototype.messagesExpired = $util.Long ? $util.Long.fromBits(0,0,true) : 0;
            BackpressureWarning.prototype.oldestMessageAgeMs = $util.Long ? $util.Long.fromBits(0,0,false) : 0;

            BackpressureWarning.encode = function encode(message, writer, q) {
                if (!writer)
                    writer = $Writer.create();
                if (q === undefined)
                    q = 0;
                if (q > $util.recursionLimit)
                    throw Error("max depth exceeded");
                if (message.messagesDropped != null && Object.hasOwnProperty.call(message, "messagesDropped"))
                    writer.uint32(8).uint64(message.messagesDropped);
                if (message.queueDepth != null && Object.hasOwnProperty.call(message, "queueDepth"))
                    writer.uint32(16).uint64(message.queueDepth);
                if (message.queueLimit != null && Object.hasOwnProperty.call(message, "queueLimit"))
                    writer.uint32(24).uint64(message.queueLimit);
                if (message.reason != null && Object.hasOwnProperty.call(message, "reason"))
                    writer.uint32(34).string(message.reason);
                if (message.messagesExpired != null && Object.hasOwnProperty.call(message, "messagesExpired"))
                    writer.uint32(40).uint64(message.messagesExpired);
                if (message.oldestMessageAgeMs != null && Object.hasOwnProperty.call(message, "oldestMessageAgeMs"))
                    writer.uint32(48).int64(message.oldestMessageAgeMs);
                return writer;
            };

            BackpressureWarning.decode = function decode(reader, length, error, long) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (long === undefined)
                    long = 0;
                if (long > $Reader.recursionLimit)
                    throw Error("maximum nesting depth exceeded");
                var end, message;
                if (length === undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = new $root.nexusd.sidecar.BackpressureWarning();
                while (reader.pos < end) {
                    var tag = reader.uint32();
                    if (tag === error)
                        break;
                    switch (tag >>> 3) {
                    case 1: {
                            message.messagesDropped = reader.uint64();
                            break;
                        }
                    case 2: {
                            message.queueDepth = reader.uint64();
                            break;
                        }
                    case 3: {
                            message.queueLimit = reader.uint64();
                            break;
                        }
                    case 4: {
                            message.reason = reader.string();
                            break;
                        }
                    case 5: {
                            message.messagesExpired = reader.uint64();
                            break;
                        }
                    case 6: {
                            message.oldestMessageAgeMs = reader.int64();
                            break;
                        }
                    default:
                        reader.skipType(tag & 7, long);
                        break;
                    }
                }
                if (length !== undefined) {
                    if (reader.pos !== end)
                        throw RangeError("index out of range");
                    reader.len = length;
                }
                return message;
            };

            return BackpressureWarning;
        })();

        sidecar.UnsubscribeRequest = (function() {

            function UnsubscribeRequest(properties) {
                if (properties)
                    for (var keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            }

            UnsubscribeRequest.prototype.subscriptionId = "";
            UnsubscribeRequest.prototype.pause = false;
            UnsubscribeRequest.prototype.drain = false;

            UnsubscribeRequest.encode = function encode(message, writer, q) {
                if (!writer)
                    writer = $Writer.create();
                if (q === undefined)
                    q = 0;
                if (q > $util.recursionLimit)
                    throw Error("max depth exceeded");
                if (message.subscriptionId != null && Object.hasOwnProperty.call(message, "subscriptionId"))
                    writer.uint32(10).string(message.subscriptionId);
                if (message.pause != null && Object.hasOwnProperty.call(message, "pause"))
                    writer.uint32(16).bool(message.pause);
                if (message.drain != null && Object.hasOwnProperty.call(message, "drain"))
                    writer.uint32(24).bool(message.drain);
                return writer;
            };

            UnsubscribeRequest.decode = function decode(reader, length, error, long) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (long === undefined)
                    long = 0;
                if (long > $Reader.recursionLimit)
                    throw Error("maximum nesting depth exceeded");
                var end, message;
                if (length === undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = new $root.nexusd.sidecar.UnsubscribeRequest();
                while (reader.pos < end) {
                    var tag = reader.uint32();
                    if (tag === error)
                        break;
                    switch (tag >>> 3) {
                    case 1: {
                            message.subscriptionId = reader.string();
                            break;
                        }
                    case 2: {
                            message.pause = reader.bool();
                            break;
                        }
                    case 3: {
                            message.drain = reader.bool();
                            break;
                        }
                    default:
                        reader.skipType(tag & 7, long);
                        break;
                    }
                }
                if (length !== undefined) {
                    if (reader.pos !== end)
                        throw RangeError("index out of range");
                    reader.len = length;
                }
                return message;
            };

            return UnsubscribeRequest;
        })();

        sidecar.UnsubscribeResponse = (function() {

            function UnsubscribeResponse(properties) {
                if (properties)
                    for (var keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            }

            UnsubscribeResponse.prototype.success = false;
            UnsubscribeResponse.prototype.errorMessage = "";
            UnsubscribeResponse.prototype.pauseTtlMs = $util.Long ? $util.Long.fromBits(0,0,false) : 0;

            UnsubscribeResponse.encode = function encode(message, writer, q) {
                if (!writer)
                    writer = $Writer.create();
                if (q === undefined)
                    q = 0;
                if (q > $util.recursionLimit)
                    throw Error("max depth exceeded");
                if (message.success != null && Object.hasOwnProperty.call(message, "success"))
                    writer.uint32(8).bool(message.success);
                if (message.errorMessage != null && Object.hasOwnProperty.call(message, "errorMessage"))
                    writer.uint32(18).string(message.errorMessage);
                if (message.pauseTtlMs != null && Object.hasOwnProperty.call(message, "pauseTtlMs"))
                    writer.uint32(24).int64(message.pauseTtlMs);
                return writer;
            };

            UnsubscribeResponse.decode = function decode(reader, length, error, long) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (long === undefined)
                    long = 0;
                if (long > $Reader.recursionLimit)
                    throw Error("maximum nesting depth exceeded");
                var end, message;
                if (length === undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = new $root.nexusd.sidecar.UnsubscribeResponse();
                while (reader.pos < end) {
                    var tag = reader.uint32();
                    if (tag === error)
                        break;
                    switch (tag >>> 3) {
                    case 1: {
                            message.success = reader.bool();
                            break;
                        }
                    case 2: {
                            message.errorMessage = reader.string();
                            break;
                        }
                    case 3: {
                            message.pauseTtlMs = reader.int64();
                            break;
                        }
                    default:
                        reader.skipType(tag & 7, long);
                        break;
                    }
                }
                if (length !== undefined) {
                    if (reader.pos !== end)
                        throw RangeError("index out of range");
                    reader.len = length;
                }
                return message;
            };

            return UnsubscribeResponse;
        })();

        sidecar.GetTopicsRequest = (function() {

            function GetTopicsRequest(properties) {
                if (properties)
                    for (var keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            }

            GetTopicsRequest.prototype.includeCounts = false;

            GetTopicsRequest.encode = function encode(message, writer, q) {
                if (!writer)
                    writer = $Writer.create();
                if (q === undefined)
                    q = 0;
                if (q > $util.recursionLimit)
                    throw Error("max depth exceeded");
                if (message.includeCounts != null && Object.hasOwnProperty.call(message, "includeCounts"))
                    writer.uint32(8).bool(message.includeCounts);
                return writer;
            };

            GetTopicsRequest.decode = function decode(reader, length, error, long) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (long === undefined)
                    long = 0;
                if (long > $Reader.recursionLimit)
                    throw Error("maximum nesting depth exceeded");
                var end, message;
                if (length === undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = new $root.nexusd.sidecar.GetTopicsRequest();
                while (reader.pos < end) {
                    var tag = reader.uint32();
                    if (tag === error)
                        break;
                    switch (tag >>> 3) {
                    case 1: {
                            message.includeCounts = reader.bool();
                            break;
                        }
                    default:
                        reader.skipType(tag & 7, long);
                        break;
                    }
                }
                if (length !== undefined) {
                    if (reader.pos !== end)
                        throw RangeError("index out of range");
                    reader.len = length;
                }
                return message;
            };

            return GetTopicsRequest;
        })();

        sidecar.GetTopicsResponse = (function() {

            function GetTopicsResponse(properties) {
                this.topics = {};
                if (properties)
                    for (var keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            }

            GetTopicsResponse.prototype.topics = $util.emptyObject;
            GetTopicsResponse.prototype.omitted = $util.Long ? $util.Long.fromBits(0,0,false) : 0;

            GetTopicsResponse.encode = function encode(message, writer, q) {
                if (!writer)
                    writer = $Writer.create();
                if (q === undefined)
                    q = 0;
                if (q > $util.recursionLimit)
                    throw Error("max depth exceeded");
                if (message.topics != null && Object.hasOwnProperty.call(message, "topics"))
                    for (var keys = Object.keys(message.topics), i = 0; i < keys.length; ++i)
                        writer.uint32(10).fork().uint32(10).string(keys[i]).uint32(16).int32(message.topics[keys[i]]).ldelim();
                if (message.omitted != null && Object.hasOwnProperty.call(message, "omitted"))
                    writer.uint32(120).int64(message.omitted);
                return writer;
            };

            GetTopicsResponse.decode = function decode(reader, length, error, long) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (long === undefined)
                    long = 0;
                if (long > $Reader.recursionLimit)
                    throw Error("maximum nesting depth exceeded");
                var end, message, key, value;
                if (length === undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = new $root.nexusd.sidecar.GetTopicsResponse();
                while (reader.pos < end) {
                    var tag = reader.uint32();
                    if (tag === error)
                        break;
                    switch (tag >>> 3) {
                    case 1: {
                            if (message.topics === $util.emptyObject)
                                message.topics = {};
                            var end2 = reader.uint32() + reader.pos;
                            if (end2 > reader.len)
                                throw RangeError("index out of range");
                            reader.len = end2;
                            key = "";
                            value = 0;
                            while (reader.pos < end2) {
                                var tag2 = reader.uint32();
                                switch (tag2 >>> 3) {
                                case 1:
                                    key = reader.string();
                                    break;
                                case 2:
                                    value = reader.int32();
                                    break;
                                default:
                                    reader.skipType(tag2 & 7, long);
                                    break;
                                }
                            }
                            if (reader.pos !== end2)
                                throw RangeError("index out of range");
                            reader.len = end;
                            if (key === "__proto__")
                                $util.makeProp(message.topics, key);
                            message.topics[key] = value;
                            break;
                        }
                    case 15: {
                            message.omitted = reader.int64();
                            break;
                        }
                    default:
                        reader.skipType(tag & 7, long);
                        break;
                    }
                }
                if (length !== undefined) {
                    if (reader.pos !== end)
                        throw RangeError("index out of range");
                    reader.len = length;
                }
                return message;
            };

            return GetTopicsResponse;
        })();

        sidecar.GetPeersRequest = (function() {

            function GetPeersRequest(properties) {
                if (properties)
                    for (var keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            }

            GetPeersRequest.prototype.includeState = false;

            GetPeersRequest.encode = function encode(message, writer, q) {
                if (!writer)
                    writer = $Writer.create();
                if (q === undefined)
                    q = 0;
                if (q > $util.recursionLimit)
                    throw Error("max depth exceeded");
                if (message.includeState != null && Object.hasOwnProperty.call(message, "includeState"))
                    writer.uint32(8).bool(message.includeState);
                return writer;
            };

            GetPeersRequest.decode = function decode(reader, length, error, long) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (long === undefined)
                    long = 0;
                if (long > $Reader.recursionLimit)
                    throw Error("maximum nesting depth exceeded");
                var end, message;
                if (length === undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = new $root.nexusd.sidecar.GetPeersRequest();
                while (reader.pos < end) {
                    var tag = reader.uint32();
                    if (tag === error)
                        break;
                    switch (tag >>> 3) {
                    case 1: {
                            message.includeState = reader.bool();
                            break;
                        }
                    default:
                        reader.skipType(tag & 7, long);
                        break;
                    }
                }
                if (length !== undefined) {
                    if (reader.pos !== end)
                        throw RangeError("index out of range");
                    reader.len = length;
                }
                return message;
            };

            return GetPeersRequest;
        })();

        sidecar.GetPeersResponse = (function() {

            function GetPeersResponse(properties) {
                this.peers = [];
                if (properties)
                    for (var keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            }

            GetPeersResponse.prototype.peers = $util.emptyArray;
            GetPeersResponse.prototype.omitted = $util.Long ? $util.Long.fromBits(0,0,false) : 0;

            GetPeersResponse.encode = function encode(message, writer, q) {
                if (!writer)
                    writer = $Writer.create();
                if (q === undefined)
                    q = 0;
                if (q > $util.recursionLimit)
                    throw Error("max depth exceeded");
                if (message.peers != null && message.peers.length)
                    for (var i = 0; i < message.peers.length; ++i)
                        $root.nexusd.sidecar.PeerInfo.encode(message.peers[i], writer.uint32(10).fork(), q + 1).ldelim();
                if (message.omitted != null && Object.hasOwnProperty.call(message, "omitted"))
                    writer.uint32(120).int64(message.omitted);
                return writer;
            };

            GetPeersResponse.decode = function decode(reader, length, error, long) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (long === undefined)
                    long = 0;
                if (long > $Reader.recursionLimit)
                    throw Error("maximum nesting depth exceeded");
                var end, message;
                if (length === undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = new $root.nexusd.sidecar.GetPeersResponse();
                while (reader.pos < end) {
                    var tag = reader.uint32();
                    if (tag === error)
                        break;
                    switch (tag >>> 3) {
                    case 1: {
                            if (!(message.peers && message.peers.length))
                                message.peers = [];
                            message.peers.push($root.nexusd.sidecar.PeerInfo.decode(reader, reader.uint32(), undefined, long + 1));
                            break;
                        }
                    case 15: {
                            message.omitted = reader.int64();
                            break;
                        }
                    default:
                        reader.skipType(tag & 7, long);
                        break;
                    }
                }
                if (length !== undefined) {
                    if (reader.pos !== end)
                        throw RangeError("index out of range");
                    reader.len = length;
                }
                return message;
            };

            return GetPeersResponse;
        })();

        sidecar.PeerInfo = (function() {

            function PeerInfo(properties) {
                this.topics = [];
                if (properties)
                    for (var keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            }

            PeerInfo.prototype.instanceUuid = "";
            PeerInfo.prototype.endpoint = "";
            PeerInfo.prototype.lastSeenMs = $util.Long ? $util.Long.fromBits(0,0,false) : 0;
            PeerInfo.prototype.clusterId = "";
            PeerInfo.prototype.topicStateHash = $util.Long ? $util.Long.fromBits(0,0,true) : 0;
            PeerInfo.prototype.topics = $util.emptyArray;
            PeerInfo.prototype.status = "";

            PeerInfo.encode = function encode(message, writer, q) {
                if (!writer)
                    writer = $Writer.create();
                if (q === undefined)
                    q = 0;
                if (q > $util.recursionLimit)
                    throw Error("max depth exceeded");
                if (message.instanceUuid != null && Object.hasOwnProperty.call(message, "instanceUuid"))
                    writer.uint32(10).string(message.instanceUuid);
                if (message.endpoint != null && Object.hasOwnProperty.call(message, "endpoint"))
                    writer.uint32(18).string(message.endpoint);
                if (message.lastSeenMs != null && Object.hasOwnProperty.call(message, "lastSeenMs"))
                    writer.uint32(24).int64(message.lastSeenMs);
                if (message.clusterId != null && Object.hasOwnProperty.call(message, "clusterId"))
                    writer.uint32(34).string(message.clusterId);
                if (message.topicStateHash != null && Object.hasOwnProperty.call(message, "topicStateHash"))
                    writer.uint32(40).uint64(message.topicStateHash);
                if (message.topics != null && message.topics.length)
                    for (var i = 0; i < message.topics.length; ++i)
                        writer.uint32(50).string(message.topics[i]);
                if (message.status != null && Object.hasOwnProperty.call(message, "status"))
                    writer.uint32(58).string(message.status);
                return writer;
            };

            PeerInfo.decode = function decode(reader, length, error, long) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (long === undefined)
                    long = 0;
                if (long > $Reader.recursionLimit)
                    throw Error("maximum nesting depth exceeded");
                var end, message;
                if (length === undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = new $root.nexusd.sidecar.PeerInfo();
                while (reader.pos < end) {
                    var tag = reader.uint32();
                    if (tag === error)
                        break;
                    switch (tag >>> 3) {
                    case 1: {
                            message.instanceUuid = reader.string();
                            break;
                        }
                    case 2: {
                            message.endpoint = reader.string();
                            break;
                        }
                    case 3: {
                            message.lastSeenMs = reader.int64();
                            break;
                        }
                    case 4: {
                            message.clusterId = reader.string();
                            break;
                        }
                    case 5: {
                            message.topicStateHash = reader.uint64();
                            break;
                        }
                    case 6: {
                            if (!(message.topics && message.topics.length))
                                message.topics = [];
                            message.topics.push(reader.string());
                            break;
                        }
                    case 7: {
                            message.status = reader.string();
                            break;
                        }
                    default:
                        reader.skipType(tag & 7, long);
                        break;
                    }
                }
                if (length !== undefined) {
                    if (reader.pos !== end)
                        throw RangeError("index out of range");
                    reader.len = length;
                }
                return message;
            };

            return PeerInfo;
        })();

        sidecar.GetRetainedRequest = (function() {

            function GetRetainedRequest(properties) {
                if (properties)
                    for (var keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            }

            GetRetainedRequest.prototype.topic = "";

            GetRetainedRequest.encode = function encode(message, writer, q) {
                if (!writer)
                    writer = $Writer.create();
                if (q === undefined)
                    q = 0;
                if (q > $util.recursionLimit)
                    throw Error("max depth exceeded");
                if (message.topic != null && Object.hasOwnProperty.call(message, "topic"))
                    writer.uint32(10).string(message.topic);
                return writer;
            };

            GetRetainedRequest.decode = function decode(reader, length, error, long) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (long === undefined)
                    long = 0;
                if (long > $Reader.recursionLimit)
                    throw Error("maximum nesting depth exceeded");
                var end, message;
                if (length === undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = new $root.nexusd.sidecar.GetRetainedRequest();
                while (reader.pos < end) {
                    var tag = reader.uint32();
                    if (tag === error)
                        break;
                    switch (tag >>> 3) {
                    case 1: {
                            message.topic = reader.string();
                            break;
                        }
                    default:
                        reader.skipType(tag & 7, long);
                        break;
                    }
                }
                if (length !== undefined) {
                    if (reader.pos !== end)
                        throw RangeError("index out of range");
                    reader.len = length;
                }
                return message;
            };

            return GetRetainedRequest;
        })();

        sidecar.GetRetainedResponse = (function() {

            function GetRetainedResponse(properties) {
                if (properties)
                    for (var keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            }

            GetRetainedResponse.prototype.message = null;

            GetRetainedResponse.encode = function encode(message, writer, q) {
                if (!writer)
                    writer = $Writer.create();
                if (q === undefined)
                    q = 0;
                if (q > $util.recursionLimit)
                    throw Error("max depth exceeded");
                if (message.message != null && Object.hasOwnProperty.call(message, "message"))
                    $root.nexusd.sidecar.Message.encode(message.message, writer.uint32(10).fork(), q + 1).ldelim();
                return writer;
            };

            GetRetainedResponse.decode = function decode(reader, length, error, long) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (long === undefined)
                    long = 0;
                if (long > $Reader.recursionLimit)
                    throw Error("maximum nesting depth exceeded");
                var end, message;
                if (length === undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = new $root.nexusd.sidecar.GetRetainedResponse();
                while (reader.pos < end) {
                    var tag = reader.uint32();
                    if (tag === error)
                        break;
                    switch (tag >>> 3) {
                    case 1: {
                            message.message = $root.nexusd.sidecar.Message.decode(reader, reader.uint32(), undefined, long + 1);
                            break;
                        }
                    default:
                        reader.skipType(tag & 7, long);
                        break;
                    }
                }
                if (length !== undefined) {
                    if (reader.pos !== end)
                        throw RangeError("index out of range");
                    reader.len = length;
                }
                return message;
            };

            return GetRetainedResponse;
        })();

        sidecar.ListRetainedRequest = (function() {

            function ListRetainedRequest(properties) {
                if (properties)
                    for (var keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            }

            ListRetainedRequest.prototype.filter = "";
            ListRetainedRequest.prototype.after = "";
            ListRetainedRequest.prototype.limit = 0;

            ListRetainedRequest.encode = function encode(message, writer, q) {
                if (!writer)
                    writer = $Writer.create();
                if (q === undefined)
                    q = 0;
                if (q > $util.recursionLimit)
                    throw Error("max depth exceeded");
                if (message.filter != null && Object.hasOwnProperty.call(message, "filter"))
                    writer.uint32(10).string(message.filter);
                if (message.after != null && Object.hasOwnProperty.call(message, "after"))
                    writer.uint32(18).string(message.after);
                if (message.limit != null && Object.hasOwnProperty.call(message, "limit"))
                    writer.uint32(24).int32(message.limit);
                return writer;
            };

            ListRetainedRequest.decode = function decode(reader, length, error, long) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (long === undefined)
                    long = 0;
                if (long > $Reader.recursionLimit)
                    throw Error("maximum nesting depth exceeded");
                var end, message;
                if (length === undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = new $root.nexusd.sidecar.ListRetainedRequest();
                while (reader.pos < end) {
                    var tag = reader.uint32();
                    if (tag === error)
                        break;
                    switch (tag >>> 3) {
                    case 1: {
                            message.filter = reader.string();
                            break;
                        }
                    case 2: {
                            message.after = reader.string();
                            break;
                        }
                    case 3: {
                            message.limit = reader.int32();
                            break;
                        }
                    default:
                        reader.skipType(tag & 7, long);
                        break;
                    }
                }
                if (length !== undefined) {
                    if (reader.pos !== end)
                        throw RangeError("index out of range");
                    reader.len = length;
                }
                return message;
            };

            return ListRetainedRequest;
        })();

        sidecar.ListRetainedResponse = (function() {

            function ListRetainedResponse(properties) {
                this.messages = [];
                if (properties)
                    for (var keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            }

            ListRetainedResponse.prototype.messages = $util.emptyArray;
            ListRetainedResponse.prototype.more = false;

            ListRetainedResponse.encode = function encode(message, writer, q) {
                if (!writer)
                    writer = $Writer.create();
                if (q === undefined)
                    q = 0;
                if (q > $util.recursionLimit)
                    throw Error("max depth exceeded");
                if (message.messages != null && message.messages.length)
                    for (var i = 0; i < message.messages.length; ++i)
                        $root.nexusd.sidecar.Message.encode(message.messages[i], writer.uint32(10).fork(), q + 1).ldelim();
                if (message.more != null && Object.hasOwnProperty.call(message, "more"))
                    writer.uint32(16).bool(message.more);
                return writer;
            };

            ListRetainedResponse.decode = function decode(reader, length, error, long) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (long === undefined)
                    long = 0;
                if (long > $Reader.recursionLimit)
                    throw Error("maximum nesting depth exceeded");
                var end, message;
                if (length === undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = new $root.nexusd.sidecar.ListRetainedResponse();
                while (reader.pos < end) {
                    var tag = reader.uint32();
                    if (tag === error)
                        break;
                    switch (tag >>> 3) {
                    case 1: {
                            if (!(message.messages && message.messages.length))
                                message.messages = [];
                            message.messages.push($root.nexusd.sidecar.Message.decode(reader, reader.uint32(), undefined, long + 1));
                            break;
                        }
                    case 2: {
                            message.more = reader.bool();
                            break;
                        }
                    default:
                        reader.skipType(tag & 7, long);
                        break;
                    }
                }
                if (length !== undefined) {
                    if (reader.pos !== end)
                        throw RangeError("index out of range");
                    reader.len = length;
                }
                return message;
            };

            return ListRetainedResponse;
        })();

        sidecar.WatchRetainedRequest = (function() {

            function WatchRetainedRequest(properties) {
                if (properties)
                    for (var keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            }

            WatchRetainedRequest.prototype.filter = "";
            WatchRetainedRequest.prototype.expectsPresence = false;

            WatchRetainedRequest.encode = function encode(message, writer, q) {
                if (!writer)
                    writer = $Writer.create();
                if (q === undefined)
                    q = 0;
                if (q > $util.recursionLimit)
                    throw Error("max depth exceeded");
                if (message.filter != null && Object.hasOwnProperty.call(message, "filter"))
                    writer.uint32(10).string(message.filter);
                if (message.expectsPresence != null && Object.hasOwnProperty.call(message, "expectsPresence"))
                    writer.uint32(16).bool(message.expectsPresence);
                return writer;
            };

            WatchRetainedRequest.decode = function decode(reader, length, error, long) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (long === undefined)
                    long = 0;
                if (long > $Reader.recursionLimit)
                    throw Error("maximum nesting depth exceeded");
                var end, message;
                if (length === undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = new $root.nexusd.sidecar.WatchRetainedRequest();
                while (reader.pos < end) {
                    var tag = reader.uint32();
                    if (tag === error)
                        break;
                    switch (tag >>> 3) {
                    case 1: {
                            message.filter = reader.string();
                            break;
                        }
                    case 2: {
                            message.expectsPresence = reader.bool();
                            break;
                        }
                    default:
                        reader.skipType(tag & 7, long);
                        break;
                    }
                }
                if (length !== undefined) {
                    if (reader.pos !== end)
                        throw RangeError("index out of range");
                    reader.len = length;
                }
                return message;
            };

            return WatchRetainedRequest;
        })();

        sidecar.WatchRetainedResponse = (function() {

            function WatchRetainedResponse(properties) {
                this.changes = [];
                if (properties)
                    for (var keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            }

            WatchRetainedResponse.prototype.changes = $util.emptyArray;
            WatchRetainedResponse.prototype.caughtUp = false;

            WatchRetainedResponse.encode = function encode(message, writer, q) {
                if (!writer)
                    writer = $Writer.create();
                if (q === undefined)
                    q = 0;
                if (q > $util.recursionLimit)
                    throw Error("max depth exceeded");
                if (message.changes != null && message.changes.length)
                    for (var i = 0; i < message.changes.length; ++i)
                        $root.nexusd.sidecar.RetainedChange.encode(message.changes[i], writer.uint32(10).fork(), q + 1).ldelim();
                if (message.caughtUp != null && Object.hasOwnProperty.call(message, "caughtUp"))
                    writer.uint32(16).bool(message.caughtUp);
                return writer;
            };

            WatchRetainedResponse.decode = function decode(reader, length, error, long) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (long === undefined)
                    long = 0;
                if (long > $Reader.recursionLimit)
                    throw Error("maximum nesting depth exceeded");
                var end, message;
                if (length === undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = new $root.nexusd.sidecar.WatchRetainedResponse();
                while (reader.pos < end) {
                    var tag = reader.uint32();
                    if (tag === error)
                        break;
                    switch (tag >>> 3) {
                    case 1: {
                            if (!(message.changes && message.changes.length))
                                message.changes = [];
                            message.changes.push($root.nexusd.sidecar.RetainedChange.decode(reader, reader.uint32(), undefined, long + 1));
                            break;
                        }
                    case 2: {
                            message.caughtUp = reader.bool();
                            break;
                        }
                    default:
                        reader.skipType(tag & 7, long);
                        break;
                    }
                }
                if (length !== undefined) {
                    if (reader.pos !== end)
                        throw RangeError("index out of range");
                    reader.len = length;
                }
                return message;
            };

            return WatchRetainedResponse;
        })();

        sidecar.RetainedChange = (function() {

            function RetainedChange(properties) {
                if (properties)
                    for (var keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            }

            RetainedChange.prototype.kind = 0;
            RetainedChange.prototype.message = null;

            RetainedChange.encode = function encode(message, writer, q) {
                if (!writer)
                    writer = $Writer.create();
                if (q === undefined)
                    q = 0;
                if (q > $util.recursionLimit)
                    throw Error("max depth exceeded");
                if (message.kind != null && Object.hasOwnProperty.call(message, "kind"))
                    writer.uint32(8).int32(message.kind);
                if (message.message != null && Object.hasOwnProperty.call(message, "message"))
                    $root.nexusd.sidecar.Message.encode(message.message, writer.uint32(18).fork(), q + 1).ldelim();
                return writer;
            };

            RetainedChange.decode = function decode(reader, length, error, long) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (long === undefined)
                    long = 0;
                if (long > $Reader.recursionLimit)
                    throw Error("maximum nesting depth exceeded");
                var end, message;
                if (length === undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = new $root.nexusd.sidecar.RetainedChange();
                while (reader.pos < end) {
                    var tag = reader.uint32();
                    if (tag === error)
                        break;
                    switch (tag >>> 3) {
                    case 1: {
                            message.kind = reader.int32();
                            break;
                        }
                    case 2: {
                            message.message = $root.nexusd.sidecar.Message.decode(reader, reader.uint32(), undefined, long + 1);
                            break;
                        }
                    default:
                        reader.skipType(tag & 7, long);
                        break;
                    }
                }
                if (length !== undefined) {
                    if (reader.pos !== end)
                        throw RangeError("index out of range");
                    reader.len = length;
                }
                return message;
            };

            return RetainedChange;
        })();

        sidecar.ChangeKind = (function() {
            var valuesById = {}, values = Object.create(valuesById);
            values[valuesById[0] = "CHANGE_CURRENT"] = 0;
            values[valuesById[1] = "CHANGE_SET"] = 1;
            values[valuesById[2] = "CHANGE_CLEARED"] = 2;
            values[valuesById[3] = "CHANGE_EXPIRED"] = 3;
            values[valuesById[4] = "CHANGE_EVICTED"] = 4;
            values[valuesById[5] = "CHANGE_LEFT"] = 5;
            return values;
        })();

        sidecar.AnnounceRequest = (function() {

            function AnnounceRequest(properties) {
                this.headers = {};
                if (properties)
                    for (var keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            }

            AnnounceRequest.prototype.topic = "";
            AnnounceRequest.prototype.payload = $util.newBuffer([]);
            AnnounceRequest.prototype.contentType = "";
            AnnounceRequest.prototype.headers = $util.emptyObject;
            AnnounceRequest.prototype.holder = "";
            AnnounceRequest.prototype.holderId = "";

            AnnounceRequest.encode = function encode(message, writer, q) {
                if (!writer)
                    writer = $Writer.create();
                if (q === undefined)
                    q = 0;
                if (q > $util.recursionLimit)
                    throw Error("max depth exceeded");
                if (message.topic != null && Object.hasOwnProperty.call(message, "topic"))
                    writer.uint32(10).string(message.topic);
                if (message.payload != null && Object.hasOwnProperty.call(message, "payload"))
                    writer.uint32(18).bytes(message.payload);
                if (message.contentType != null && Object.hasOwnProperty.call(message, "contentType"))
                    writer.uint32(26).string(message.contentType);
                if (message.headers != null && Object.hasOwnProperty.call(message, "headers"))
                    for (var keys = Object.keys(message.headers), i = 0; i < keys.length; ++i)
                        writer.uint32(34).fork().uint32(10).string(keys[i]).uint32(18).string(message.headers[keys[i]]).ldelim();
                if (message.holder != null && Object.hasOwnProperty.call(message, "holder"))
                    writer.uint32(42).string(message.holder);
                if (message.holderId != null && Object.hasOwnProperty.call(message, "holderId"))
                    writer.uint32(50).string(message.holderId);
                return writer;
            };

            AnnounceRequest.decode = function decode(reader, length, error, long) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (long === undefined)
                    long = 0;
                if (long > $Reader.recursionLimit)
                    throw Error("maximum nesting depth exceeded");
                var end, message, key, value;
                if (length === undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = new $root.nexusd.sidecar.AnnounceRequest();
                while (reader.pos < end) {
                    var tag = reader.uint32();
                    if (tag === error)
                        break;
                    switch (tag >>> 3) {
                    case 1: {
                            message.topic = reader.string();
                            break;
                        }
                    case 2: {
                            message.payload = reader.bytes();
                            break;
                        }
                    case 3: {
                            message.contentType = reader.string();
                            break;
                        }
                    case 4: {
                            if (message.headers === $util.emptyObject)
                                message.headers = {};
                            var end2 = reader.uint32() + reader.pos;
                            if (end2 > reader.len)
                                throw RangeError("index out of range");
                            reader.len = end2;
                            key = "";
                            value = "";
                            while (reader.pos < end2) {
                                var tag2 = reader.uint32();
                                switch (tag2 >>> 3) {
                                case 1:
                                    key = reader.string();
                                    break;
                                case 2:
                                    value = reader.string();
                                    break;
                                default:
                                    reader.skipType(tag2 & 7, long);
                                    break;
                                }
                            }
                            if (reader.pos !== end2)
                                throw RangeError("index out of range");
                            reader.len = end;
                            if (key === "__proto__")
                                $util.makeProp(message.headers, key);
                            message.headers[key] = value;
                            break;
                        }
                    case 5: {
                            message.holder = reader.string();
                            break;
                        }
                    case 6: {
                            message.holderId = reader.string();
                            break;
                        }
                    default:
                        reader.skipType(tag & 7, long);
                        break;
                    }
                }
                if (length !== undefined) {
                    if (reader.pos !== end)
                        throw RangeError("index out of range");
                    reader.len = length;
                }
                return message;
            };

            return AnnounceRequest;
        })();

        sidecar.AnnounceResponse = (function() {

            function AnnounceResponse(properties) {
                if (properties)
                    for (var keys = Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            }

            AnnounceResponse.prototype.messageId = "";

            AnnounceResponse.encode = function encode(message, writer, q) {
                if (!writer)
                    writer = $Writer.create();
                if (q === undefined)
                    q = 0;
                if (q > $util.recursionLimit)
                    throw Error("max depth exceeded");
                if (message.messageId != null && Object.hasOwnProperty.call(message, "messageId"))
                    writer.uint32(10).string(message.messageId);
                return writer;
            };

            AnnounceResponse.decode = function decode(reader, length, error, long) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (long === undefined)
                    long = 0;
                if (long > $Reader.recursionLimit)
                    throw Error("maximum nesting depth exceeded");
                var end, message;
                if (length === undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = new $root.nexusd.sidecar.AnnounceResponse();
                while (reader.pos < end) {
                    var tag = reader.uint32();
                    if (tag === error)
                        break;
                    switch (tag >>> 3) {
                    case 1: {
                            message.messageId = reader.string();
                            break;
                        }
                    default:
                        reader.skipType(tag & 7, long);
                        break;
                    }
                }
                if (length !== undefined) {
                    if (reader.pos !== end)
                        throw RangeError("index out of range");
                    reader.len = length;
                }
                return message;
            };

            return AnnounceResponse;
        })();

        return sidecar;
    })();

    return nexusd;
})();

module.exports = $root;
