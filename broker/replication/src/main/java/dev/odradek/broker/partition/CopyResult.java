package dev.odradek.broker.partition;

import dev.odradek.log.AppendOutcome;
import dev.odradek.wire.CopyWrite;
import dev.odradek.wire.ErrorCode;
import org.jspecify.annotations.Nullable;

/// The result of a [CopyWrite] on one partition.
///
/// @param position the leader's position afterwards, which may be uncommitted; null after a failure
public record CopyResult(ErrorCode error, @Nullable String message, @Nullable CopyWrite position) {
    static CopyResult failed(AppendOutcome.Rejected rejected) {
        return new CopyResult(rejected.error(), rejected.detail(), null);
    }
}
