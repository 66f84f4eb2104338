package dev.odradek.broker.net.frame;

/// Guesses which protocol a client is using if its first four bytes are not a valid frame length.
final class FrameHint {
    private static final int TLS_HANDSHAKE = 0x16;
    private static final int TLS_MAJOR = 0x03;

    private FrameHint() {}

    /// @param length the four bytes, read as a length
    /// @return a hint for the log, or an empty string if the bytes are not recognized
    static String of(int length) {
        if (length >>> 24 == TLS_HANDSHAKE && (length >>> 16 & 0xFF) == TLS_MAJOR) {
            return "; this looks like TLS, but the listener is plaintext";
        }
        return switch (text(length)) {
            case "GET ", "POST", "HEAD", "PUT ", "OPTI", "CONN", "DELE", "PATC", "PRI " ->
                    "; this looks like HTTP, but the listener uses the Kafka protocol";
            default -> "";
        };
    }

    private static String text(int length) {
        return ""
                + (char) (length >>> 24 & 0xFF)
                + (char) (length >>> 16 & 0xFF)
                + (char) (length >>> 8 & 0xFF)
                + (char) (length & 0xFF);
    }
}
