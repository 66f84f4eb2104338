package dev.odradek.broker.security;

import java.time.Duration;
import java.time.Instant;

/// The end of the validity of a certificate that a listener uses.
///
/// @param isOwn whether the node presents the certificate, or it is the authority that has issued
///   the node's; otherwise it is another trusted authority
public record CertificateEnd(String listener, boolean isOwn, String subject, long endMs) {
    private static final long NOTICE_MS = Duration.ofDays(30).toMillis();

    /// Whether peers reject the node because of this certificate.
    public boolean isFatal(long nowMs) {
        return isOwn && nowMs > endMs;
    }

    /// Whether an operator must act. An authority that ended long ago is only a leftover.
    public boolean needsAttention(long nowMs) {
        return isFatal(nowMs) || Math.abs(endMs - nowMs) < NOTICE_MS;
    }

    public String describe(long nowMs) {
        return "the %s %s of listener %s %s at %s"
                .formatted(
                        isOwn ? "certificate" : "trusted authority",
                        subject,
                        listener,
                        nowMs > endMs ? "expired" : "expires",
                        Instant.ofEpochMilli(endMs));
    }
}
