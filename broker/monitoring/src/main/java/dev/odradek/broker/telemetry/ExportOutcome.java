package dev.odradek.broker.telemetry;

import dev.odradek.wire.ErrorCode;

/// The result of exporting an admitted push.
enum ExportOutcome {
    EXPORTED(ErrorCode.NONE),
    PLUGIN_FAILED(ErrorCode.NONE),
    TOO_LARGE(ErrorCode.TELEMETRY_TOO_LARGE),
    MALFORMED(ErrorCode.INVALID_RECORD);

    private final ErrorCode error;

    ExportOutcome(ErrorCode error) {
        this.error = error;
    }

    /// Returns the error code for the client.
    ErrorCode error() {
        return error;
    }
}
