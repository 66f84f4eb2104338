package dev.odradek.broker.net;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.measure.WindowedCounters;
import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.pipeline.AuthenticationObserver;
import java.util.concurrent.TimeUnit;

/// Counts the authentications of one connection, and logs its failure.
@OwnedBy("the connection's event loop")
final class AuthenticationRecorder implements AuthenticationObserver {
    private final ConnectionState connection;
    private final WindowedCounters<ConnectionTraffic> traffic;
    private boolean hasFailed;

    AuthenticationRecorder(
            ConnectionState connection, WindowedCounters<ConnectionTraffic> traffic) {
        this.connection = connection;
        this.traffic = traffic;
    }

    @Override
    public void onAuthenticated() {
        traffic.add(ConnectionTraffic.AUTHENTICATIONS, 1);
    }

    @Override
    public void onReauthenticated(long elapsedNanos) {
        traffic.add(ConnectionTraffic.REAUTHENTICATIONS, 1);
        traffic.peak(
                ConnectionTraffic.REAUTHENTICATION_MS, TimeUnit.NANOSECONDS.toMillis(elapsedNanos));
    }

    /// Logs and counts at most one failure per connection.
    @Override
    public void onFailure(String detail) {
        if (hasFailed) {
            return;
        }
        hasFailed = true;
        if (connection.awaitsAuthentication()) {
            traffic.add(ConnectionTraffic.FAILED_AUTHENTICATIONS, 1);
            AuthenticationLog.failed(connection, detail);
        } else {
            traffic.add(ConnectionTraffic.FAILED_REAUTHENTICATIONS, 1);
            AuthenticationLog.reauthenticationFailed(connection, detail);
        }
    }

    void onClosing(CloseReason reason, String detail) {
        if (reason == CloseReason.SESSION_OVER) {
            traffic.add(ConnectionTraffic.EXPIRED, 1);
        } else if (reason == CloseReason.AUTHENTICATION
                // Kafka also counts an invalid frame size before authentication as a failed
                // authentication. The typical cause is a TLS client on a SASL_PLAINTEXT listener.
                || (reason == CloseReason.FRAME_SIZE && connection.awaitsAuthentication())) {
            onFailure(detail);
        }
    }
}
