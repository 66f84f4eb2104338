package dev.odradek.broker.pipeline;

import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.CopyWrite;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ProduceRequest.PartitionProduceData;
import dev.odradek.wire.message.ProduceRequest.TopicProduceData;
import dev.odradek.wire.record.BatchLayout;
import io.netty.buffer.ByteBuf;

/// The exceptions to the rule that a request starts when all earlier requests of its connection
/// have completed. Only consecutive requests of the same kind overlap.
enum Overlap {
    /// Waits for all earlier requests, and all later ones wait for it.
    NONE,

    /// Starts when the appends of the previous request have finished, without waiting for their
    /// replication. No client can tell, because the logs get the same batches in the same order,
    /// and an append does not depend on whether earlier records are committed. Only the retry of a
    /// failed request could show a difference; see [#DUPLICABLE_MAX].
    PRODUCE,

    /// A follower's fetches, and the offset lookups between them. A later fetch acknowledges
    /// records or replaces a waiting fetch, so it must not wait. No client can tell, because only
    /// followers send them, and a Kafka follower has one request in flight.
    REPLICATION;

    /// The maximum number of [#isDuplicable] requests that are appended without a response. If
    /// replication stalls, they all time out, and the producer writes their records again.
    static final int DUPLICABLE_MAX = 5;

    /// @param frame the request's header and body, which may be malformed
    static Overlap of(ByteBuf frame, ConnectionState connection) {
        int key = frame.readableBytes() < Short.BYTES ? -1 : frame.getShort(frame.readerIndex());
        if (key == ApiKey.PRODUCE.id()) {
            return PRODUCE;
        }
        boolean replicates =
                key == ApiKey.FETCH.id()
                        || key == ApiKey.LIST_OFFSETS.id()
                        || key == ApiKey.OFFSET_FOR_LEADER_EPOCH.id();
        return replicates && connection.isFollower() ? REPLICATION : NONE;
    }

    /// Whether the request may be retried, which would write its records twice. A producer ID
    /// prevents that, and so do the offsets of a [CopyWrite].
    static boolean isDuplicable(Message request) {
        if (request instanceof ProduceRequest produce
                && produce.acks() != 0
                && produce.acks() != CopyWrite.ACKS) {
            for (TopicProduceData topic : produce.topicData()) {
                for (PartitionProduceData data : topic.partitionData()) {
                    if (!BatchLayout.hasProducerId(BufferedRecords.bufferOf(data.records()))) {
                        return true;
                    }
                }
            }
        }
        return false;
    }
}
