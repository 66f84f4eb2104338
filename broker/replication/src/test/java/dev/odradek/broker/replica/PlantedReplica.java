package dev.odradek.broker.replica;

import dev.odradek.broker.fetch.FetchPosition;
import dev.odradek.broker.partition.Partition;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.epoch.EpochEndOffset;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import io.netty.buffer.Unpooled;
import java.lang.reflect.Method;

/// The faulty methods that planted bugs call instead of the correct ones.
public final class PlantedReplica {
    private PlantedReplica() {}

    public static Uuid truncatedToHighWatermark(Partition partition) {
        partition.writeAsFollower(
                partition.leadership().epoch(),
                0,
                followed -> followed.truncateTo(followed.highWatermark()));
        return partition.topicId();
    }

    public static int noEpoch(FollowedPartition.Position position) {
        return -1;
    }

    public static long ownEnd(PartitionLog followed, EpochEndOffset leaders) {
        EpochEndOffset own = followed.endOffsetForEpoch(leaders.epoch());
        return own == null ? followed.logEndOffset() : own.endOffset();
    }

    public static void commitThenTruncate(
            ReplicaFetcher fetcher, FollowedPartition partition, PartitionData data) {
        partition.append(data, Unpooled.EMPTY_BUFFER, null);
        try {
            Method truncate =
                    ReplicaFetcher.class.getDeclaredMethod(
                            "truncate", FollowedPartition.class, PartitionData.class);
            truncate.setAccessible(true);
            truncate.invoke(fetcher, partition, data);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    public static int noLastEpoch(PartitionLog followed, long end) {
        return -1;
    }

    public static boolean anyLaterEpoch(
            FetchedEpochs epochs, int epoch, int previous, long offset, long highWatermark) {
        return epoch > previous && epoch <= epochs.leaderEpoch;
    }

    public static boolean truncateWithoutCopy(PartitionLog followed, long offset) {
        return followed.truncateTo(offset);
    }

    public static long anyOffset(long nextOffset, long highWatermark) {
        return Long.MAX_VALUE;
    }

    public static long sendOffset(FetchPosition position) {
        return position.sendOffset();
    }

    public static FetchPosition requestedAlone(FetchPosition known, FetchPosition requested) {
        return requested;
    }

    public static long unlimitedShare(PipelineBudget budget, long heldBytes, long wantedBytes) {
        return wantedBytes;
    }

    public static int unlimitedDepth(FetchWindow window) {
        return Integer.MAX_VALUE;
    }
}
