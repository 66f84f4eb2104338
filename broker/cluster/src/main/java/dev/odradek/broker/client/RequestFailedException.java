package dev.odradek.broker.client;

import dev.odradek.wire.ErrorCode;
import java.util.Objects;

/// A request to a broker had no usable response. The message is a reason for a log line.
public final class RequestFailedException extends Exception {
    private static final long serialVersionUID = 1;

    private final ErrorCode error;

    public RequestFailedException(ErrorCode error, String reason) {
        super(reason, null, false, false);
        this.error = error;
    }

    public ErrorCode error() {
        return error;
    }

    public String reason() {
        return Objects.requireNonNull(getMessage());
    }
}
