package dev.odradek.log.compact;

/// Thrown when a log's content prevents cleaning, such as a corrupt batch or offsets too far apart
/// for one segment.
final class UncleanableLogException extends RuntimeException {
    UncleanableLogException(String reason) {
        super(reason);
    }

    UncleanableLogException(String reason, Throwable cause) {
        super(reason, cause);
    }
}
