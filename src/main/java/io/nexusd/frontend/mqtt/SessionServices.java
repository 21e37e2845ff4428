package io.nexusd.frontend.mqtt;

import java.util.function.Consumer;

/** What the sessions of a node share. */
record SessionServices(
        MqttNode node,
        Wills wills,
        RetainedOrder order,
        AbsentMembers absent,
        SessionEviction eviction,
        Consumer<ClientSession> onEnded) {}
