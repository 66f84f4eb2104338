package dev.odradek.broker.coordinator;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.coordinator.CoordinatorRecordLevels.Level;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.groups.shard.EncodedRecord;
import dev.odradek.groups.shard.RecordCodec;
import dev.odradek.metadata.FeaturesImage;
import io.netty.buffer.ByteBuf;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The codec of one shard. It encodes only records that the cluster's feature levels allow, as
/// listed in [CoordinatorRecordLevels].
///
/// A level that the partition already has records of stays allowed. Otherwise, after a feature is
/// disabled, its groups could neither expire nor be deleted.
@OwnedBy("the shard's owner: a worker while it loads, then its queue")
final class LevelCheckingCodec implements RecordCodec {
    /// A record needs a level that this broker has not seen finalized.
    static final class LevelNotFinalizedException extends RuntimeException {
        private LevelNotFinalizedException(CoordinatorRecord record, Level required) {
            super(
                    "the record for a %s requires %s=%d"
                            .formatted(
                                    record.key().getClass().getSimpleName(),
                                    required.feature(),
                                    required.level()));
        }
    }

    private final RecordCodec codec;
    private final Supplier<FeaturesImage> features;
    private final Map<String, Integer> levelsInLog = new HashMap<>();

    LevelCheckingCodec(RecordCodec codec, Supplier<FeaturesImage> features) {
        this.codec = codec;
        this.features = features;
    }

    /// @throws LevelNotFinalizedException if the record needs a higher level
    @Override
    public EncodedRecord encode(CoordinatorRecord record) {
        Level required = CoordinatorRecordLevels.requiredBy(record);
        if (!isInLog(required)) {
            if (!required.isFinalizedIn(features.get())) {
                throw new LevelNotFinalizedException(record, required);
            }
            remember(required);
        }
        return codec.encode(record);
    }

    @Override
    public @Nullable CoordinatorRecord decode(ByteBuf key, @Nullable ByteBuf value) {
        CoordinatorRecord record = codec.decode(key, value);
        if (record != null) {
            remember(CoordinatorRecordLevels.requiredBy(record));
        }
        return record;
    }

    private boolean isInLog(Level level) {
        return levelsInLog.getOrDefault(level.feature(), 0) >= level.level();
    }

    private void remember(Level level) {
        levelsInLog.merge(level.feature(), level.level(), Math::max);
    }
}
