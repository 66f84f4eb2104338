package dev.odradek.groups.transaction;

import dev.odradek.groups.shard.VersionedRecordCodec;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.coordinator.TransactionRecords;
import org.jspecify.annotations.Nullable;

/// Serializes and deserializes the records of `__transaction_state`. Values with a version newer
/// than this release supports are skipped, as in Kafka 4.3.1 TransactionLog.
public final class TransactionRecordCodec extends VersionedRecordCodec {
    public static final TransactionRecordCodec INSTANCE = new TransactionRecordCodec();

    /// The highest implemented version of a value. Kafka's schema may define higher ones.
    private static final short HIGHEST_VALUE_VERSION = 1;

    private TransactionRecordCodec() {}

    @Override
    protected @Nullable Message readKey(MessageReader reader, short type) {
        return TransactionRecords.readKey(reader, type);
    }

    @Override
    protected @Nullable Message readValue(MessageReader reader, short type, short version) {
        return version > HIGHEST_VALUE_VERSION
                ? null
                : TransactionRecords.readValue(reader, type, version);
    }
}
