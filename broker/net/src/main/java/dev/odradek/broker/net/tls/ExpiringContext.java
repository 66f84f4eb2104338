package dev.odradek.broker.net.tls;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.time.Clock;
import io.netty.util.ReferenceCountUtil;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import javax.net.ssl.X509ExtendedTrustManager;

/// A TLS context that is replaced as soon as a peer certificate that it accepted has expired.
///
/// Neither engine validates certificates when it resumes a session, and tickets cannot be revoked
/// one by one. A new context has new ticket keys and an empty session cache, so that every peer
/// goes through one full handshake again.
///
/// @param <C> the context of either engine
@OwnedBy("the monitor of TlsEngines")
final class ExpiringContext<C> {
    private final X509ExtendedTrustManager trust;
    private final Clock clock;
    private final Function<X509ExtendedTrustManager, C> factory;
    private ExpiryTracker tracker;
    private C context;

    /// @param factory creates a context that validates peers with the given trust manager
    ExpiringContext(
            X509ExtendedTrustManager trust,
            Clock clock,
            Function<X509ExtendedTrustManager, C> factory) {
        this.trust = trust;
        this.clock = clock;
        this.factory = factory;
        this.tracker = new ExpiryTracker(trust, clock);
        this.context = factory.apply(tracker);
    }

    /// Returns the context for a handshake that starts now.
    C current() {
        if (clock.wallMs() > tracker.earliestExpiryMs.get()) {
            var nextTracker = new ExpiryTracker(trust, clock);
            C next = factory.apply(nextTracker);
            release();
            tracker = nextTracker;
            context = next;
        }
        return context;
    }

    /// Frees native memory once the connections that use the context have closed.
    void release() {
        ReferenceCountUtil.release(context);
    }

    /// Tracks the earliest expiry of the accepted certificates. Called on handshake worker threads.
    private static final class ExpiryTracker extends ForwardingTrustManager {
        private final AtomicLong earliestExpiryMs = new AtomicLong(Long.MAX_VALUE);
        private final Clock clock;

        ExpiryTracker(X509ExtendedTrustManager trust, Clock clock) {
            super(trust);
            this.clock = clock;
        }

        @Override
        void check(X509Certificate[] chain, Validation validation) throws CertificateException {
            long startMs = clock.wallMs();
            validation.run();
            for (X509Certificate certificate : chain) {
                long expiryMs = certificate.getNotAfter().toInstant().toEpochMilli();
                // Certificates that had already expired are ignored. Validation succeeded, so such
                // a certificate is a trust anchor or is not part of the validated path.
                if (expiryMs >= startMs) {
                    earliestExpiryMs.accumulateAndGet(expiryMs, Math::min);
                }
            }
        }
    }
}
