package dev.odradek.controller.spi;

import dev.odradek.wire.ErrorCode;
import org.jspecify.annotations.Nullable;

/// The result of one part of a request.
///
/// @param message the human-readable message; null where Kafka returns none
public record ApiError(ErrorCode code, @Nullable String message) {
    /// Success.
    public static final ApiError NONE = new ApiError(ErrorCode.NONE, null);

    /// Returns an error with Kafka's standard message for the code.
    public static ApiError of(ErrorCode code) {
        return new ApiError(code, code.message());
    }

    public boolean isFailure() {
        return code != ErrorCode.NONE;
    }
}
