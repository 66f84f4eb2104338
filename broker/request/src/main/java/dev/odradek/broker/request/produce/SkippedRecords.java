package dev.odradek.broker.request.produce;

import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.RecordBytes;

/// Replaces the records of an old client that yielded no batch to append.
///
/// @param error the partition's result; NONE if the client sent no messages
public record SkippedRecords(ErrorCode error) implements RecordBytes {
    @Override
    public int sizeBytes() {
        return 0;
    }
}
