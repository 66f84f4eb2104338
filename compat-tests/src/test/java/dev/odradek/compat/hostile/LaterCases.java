package dev.odradek.compat.hostile;

import static dev.odradek.compat.hostile.Case.same;
import static dev.odradek.compat.hostile.Wire.frame;

import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/// ConsumerGroupHeartbeat requests, and SASL requests on a listener without SASL.
final class LaterCases {
    private LaterCases() {}

    static List<Case> all() {
        return List.of(
                same(
                        "ConsumerGroupHeartbeat with epoch -5",
                        "42",
                        heartbeat(it -> it.setMemberEpoch(-5))),
                same(
                        "ConsumerGroupHeartbeat with an empty group ID",
                        "42",
                        heartbeat(it -> it.setGroupId(""))),
                same(
                        "ConsumerGroupHeartbeat that joins without a rebalance timeout",
                        "42",
                        heartbeat(it -> it.setRebalanceTimeoutMs(-1))),
                same(
                        "ConsumerGroupHeartbeat of an unknown member",
                        "0 25",
                        heartbeat(_ -> {}),
                        heartbeat(it -> it.setMemberId("ghost").setMemberEpoch(99))),
                same(
                        "SaslHandshake on a plain listener",
                        "34",
                        frame(
                                ApiKeys.SASL_HANDSHAKE,
                                1,
                                new SaslHandshakeRequestData().setMechanism("PLAIN"))),
                same(
                        "SaslAuthenticate on a plain listener",
                        "34",
                        frame(
                                ApiKeys.SASL_AUTHENTICATE,
                                2,
                                new SaslAuthenticateRequestData().setAuthBytes(new byte[9]))));
    }

    private static byte[] heartbeat(Consumer<ConsumerGroupHeartbeatRequestData> change) {
        var request =
                new ConsumerGroupHeartbeatRequestData()
                        .setGroupId("heard")
                        .setMemberId("AAAAAAAAAAAAAAAAAAAAAQ")
                        .setMemberEpoch(0)
                        .setRebalanceTimeoutMs(30_000)
                        .setSubscribedTopicNames(List.of(HostileInput.EMPTY))
                        .setTopicPartitions(List.of());
        change.accept(request);
        return frame(ApiKeys.CONSUMER_GROUP_HEARTBEAT, 1, request);
    }
}
