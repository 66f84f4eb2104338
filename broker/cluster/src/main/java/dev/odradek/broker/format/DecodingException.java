package dev.odradek.broker.format;

/// Signals a record or a schema that cannot be decoded. The message is shown to the console user.
///
/// It has no stack trace, because a search may encounter millions of damaged records.
public final class DecodingException extends RuntimeException {
    /// Libraries quote their input in messages, and the input may be large.
    private static final int MESSAGE_CHARS_MAX = 400;

    public DecodingException(String reason) {
        super(
                reason.length() > MESSAGE_CHARS_MAX
                        ? reason.substring(0, MESSAGE_CHARS_MAX) + "..."
                        : reason,
                null,
                false,
                false);
    }

    public String reason() {
        return String.valueOf(getMessage());
    }
}
