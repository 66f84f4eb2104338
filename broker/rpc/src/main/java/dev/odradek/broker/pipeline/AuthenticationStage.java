package dev.odradek.broker.pipeline;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.dispatch.Authenticator;
import dev.odradek.broker.dispatch.ConnectionState;
import io.netty.buffer.ByteBuf;

/// Shows each frame of a connection to its [Authenticator] first, and applies the outcome.
@OwnedBy("the connection's event loop")
final class AuthenticationStage implements Authenticator.Gate {
    private final RequestPipeline<?> pipeline;
    private final ConnectionState connection;
    private final AuthenticationObserver observer;
    private final Runnable onAuthenticated;
    private final Authenticator authenticator;

    /// The start time of the authentication in progress, or 0 if none is in progress.
    private long startNanos;

    AuthenticationStage(
            RequestPipeline<?> pipeline,
            ConnectionState connection,
            Authenticator.Factory authenticators,
            AuthenticationObserver observer,
            Runnable onAuthenticated) {
        this.pipeline = pipeline;
        this.connection = connection;
        this.observer = observer;
        this.onAuthenticated = onAuthenticated;
        connection.awaitsAuthentication(true);
        this.authenticator = authenticators.begin(connection, this);
    }

    /// See [Authenticator#intercept].
    boolean intercept(ByteBuf frame, PendingResponse request) {
        boolean isIntercepted = authenticator.intercept(frame, request);
        if (isIntercepted && startNanos == 0) {
            startNanos = request.receivedNanos();
        }
        return isIntercepted;
    }

    @Override
    public void open() {
        if (connection.awaitsAuthentication()) {
            observer.onAuthenticated();
        } else {
            observer.onReauthenticated(pipeline.nanoTime() - startNanos);
        }
        startNanos = 0;
        connection.awaitsAuthentication(false);
        onAuthenticated.run();
    }

    @Override
    public void reportFailure(String detail) {
        observer.onFailure(detail);
    }

    @Override
    public void reject(String detail) {
        pipeline.rejectClient(detail);
    }
}
