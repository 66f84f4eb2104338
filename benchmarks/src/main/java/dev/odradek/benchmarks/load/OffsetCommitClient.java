package dev.odradek.benchmarks.load;

import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.OffsetCommitRequest;
import dev.odradek.wire.message.OffsetCommitRequest.OffsetCommitRequestPartition;
import dev.odradek.wire.message.OffsetCommitRequest.OffsetCommitRequestTopic;
import dev.odradek.wire.message.OffsetCommitResponse;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.List;

/// Commits offsets of partition 0 for a group without members, like a consumer with manually
/// assigned partitions.
public final class OffsetCommitClient extends LoadClient {
    private static final int NO_GENERATION = -1;

    private final ByteBuffer frame;
    private final int requestBytes;

    /// @param port that of the group's coordinator
    public OffsetCommitClient(LoadLoop loop, Tally tally, int port, Topic topic, String group) {
        super(loop, port, tally);
        var committed =
                new OffsetCommitRequestPartition()
                        .partitionIndex(0)
                        .committedOffset(1)
                        .committedLeaderEpoch(0)
                        .committedMetadata("");
        frame =
                Frames.request(
                        Apis.OFFSET_COMMIT,
                        new OffsetCommitRequest()
                                .groupId(group)
                                .generationIdOrMemberEpoch(NO_GENERATION)
                                .memberId("")
                                .topics(
                                        List.of(
                                                new OffsetCommitRequestTopic()
                                                        .topicId(topic.id())
                                                        .name(topic.name())
                                                        .partitions(List.of(committed)))));
        requestBytes = frame.remaining();
    }

    @Override
    ByteBuffer next() {
        return frame;
    }

    @Override
    void onResponse(ByteBuf body, long dueNanos, long nanos) {
        OffsetCommitResponse response = Frames.response(Apis.OFFSET_COMMIT, body);
        short error = response.topics().getFirst().partitions().getFirst().errorCode();
        if (error != 0) {
            tally().onError("OffsetCommit: error code " + error);
            return;
        }
        tally().onCompleted(requestBytes, 0);
    }
}
