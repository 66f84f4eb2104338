package dev.odradek.broker.simulation.settings;

import dev.odradek.broker.coordinator.CoordinatorType;
import dev.odradek.broker.simulation.client.RawConnection;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ShareAcknowledgeRequest;
import dev.odradek.wire.message.ShareAcknowledgeRequest.AcknowledgePartition;
import dev.odradek.wire.message.ShareAcknowledgeRequest.AcknowledgeTopic;
import dev.odradek.wire.message.ShareFetchRequest;
import dev.odradek.wire.message.ShareFetchResponse;
import java.util.List;

/// A scripted share session of [SettingsFixture#GROUP], for partition 0 of its topic on node 1.
final class ShareSession {
    static final byte ACCEPT = 1;
    static final byte RELEASE = 2;
    static final byte REJECT = 3;
    static final byte RENEW = 4;

    private final SettingsFixture test;
    private final String memberId;
    private final RawConnection connection;
    private int epoch;

    ShareSession(SettingsFixture test, int member) {
        this.test = test;
        this.memberId = new Uuid(1, member).toString();
        this.connection = test.connect(1);
    }

    /// Joins the group, which initializes the partition, and opens a session.
    static ShareSession joined(SettingsFixture test) {
        test.coordinator(CoordinatorType.GROUP);
        test.coordinator(CoordinatorType.SHARE);
        new ScriptedMember(test, ScriptedMember.Protocol.SHARE, "a").beat();
        test.run(200);
        return new ShareSession(test, 1);
    }

    ShareFetchResponse fetch() {
        var topic =
                new ShareFetchRequest.FetchTopic()
                        .topicId(test.topicId())
                        .partitions(List.of(new ShareFetchRequest.FetchPartition()));
        return test.call(
                connection,
                Apis.SHARE_FETCH,
                2,
                new ShareFetchRequest()
                        .groupId(SettingsFixture.GROUP)
                        .memberId(memberId)
                        .shareSessionEpoch(epoch++)
                        .maxWaitMs(50)
                        .minBytes(1)
                        .maxBytes(10_000_000)
                        .maxRecords(100_000)
                        .batchSize(100_000)
                        .topics(List.of(topic)));
    }

    /// Fetches, and returns the number of acquired records.
    long acquire() {
        return fetch().responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .flatMap(partition -> partition.acquiredRecords().stream())
                .mapToLong(range -> range.lastOffset() - range.firstOffset() + 1)
                .sum();
    }

    /// Returns the error code of the request, or else of the partition.
    short acknowledge(long offset, byte type) {
        var batch =
                new ShareAcknowledgeRequest.AcknowledgementBatch()
                        .firstOffset(offset)
                        .lastOffset(offset)
                        .acknowledgeTypes(List.of(type));
        var topic =
                new AcknowledgeTopic()
                        .topicId(test.topicId())
                        .partitions(
                                List.of(
                                        new AcknowledgePartition()
                                                .acknowledgementBatches(List.of(batch))));
        var response =
                test.call(
                        connection,
                        Apis.SHARE_ACKNOWLEDGE,
                        2,
                        new ShareAcknowledgeRequest()
                                .groupId(SettingsFixture.GROUP)
                                .memberId(memberId)
                                .shareSessionEpoch(epoch++)
                                .isRenewAck(type == RENEW)
                                .topics(List.of(topic)));
        return response.errorCode() != 0
                ? response.errorCode()
                : response.responses().getFirst().partitions().getFirst().errorCode();
    }
}
