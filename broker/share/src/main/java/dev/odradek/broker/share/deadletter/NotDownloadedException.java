package dev.odradek.broker.share.deadletter;

import dev.odradek.wire.ErrorCode;
import java.io.IOException;

/// An original record is in remote storage, and its download has not completed.
final class NotDownloadedException extends IOException {
    private final ErrorCode error;

    /// @param error NONE unless the last attempt to download the record failed
    NotDownloadedException(ErrorCode error) {
        super("Reading the original records from remote storage failed with " + error);
        this.error = error;
    }

    boolean hasFailed() {
        return error != ErrorCode.NONE;
    }
}
