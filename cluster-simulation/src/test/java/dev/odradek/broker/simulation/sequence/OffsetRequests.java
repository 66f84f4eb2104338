package dev.odradek.broker.simulation.sequence;

import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.OffsetCommitRequest;
import dev.odradek.wire.message.OffsetFetchRequest;
import java.util.List;

/// The offset requests that the families of groups and transactions share.
final class OffsetRequests {
    /// The last version that addresses topics by name.
    private static final int VERSION = 9;

    private OffsetRequests() {}

    static Step<?, ?> commit(String groupId, String memberId, int epoch, long offset) {
        var topic = new OffsetCommitRequest.OffsetCommitRequestTopic().name(RecordRequests.TOPIC);
        topic.partitions()
                .add(
                        new OffsetCommitRequest.OffsetCommitRequestPartition()
                                .committedOffset(offset));
        return Step.of(
                Apis.OFFSET_COMMIT,
                VERSION,
                new OffsetCommitRequest()
                        .groupId(groupId)
                        .memberId(memberId)
                        .generationIdOrMemberEpoch(epoch)
                        .topics(List.of(topic)));
    }

    /// Fetches all offsets of a group.
    static Step<?, ?> fetch(String groupId) {
        var group = new OffsetFetchRequest.OffsetFetchRequestGroup().groupId(groupId).topics(null);
        return Step.of(
                Apis.OFFSET_FETCH,
                VERSION,
                new OffsetFetchRequest().requireStable(true).groups(List.of(group)));
    }
}
