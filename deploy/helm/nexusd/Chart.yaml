apiVersion: v2
name: nexusd
description: Brokerless publish/subscribe daemon; gRPC to the application, direct links between nodes.
type: application
version: 0.6.0
appVersion: 0.6.0
keywords:
  - messaging
  - publish-subscribe
  - grpc
annotations:
  artifacthub.io/license: Apache-2.0
