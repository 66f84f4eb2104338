package dev.odradek.broker.pipeline;

/// Follows the authentications of one connection. Called on its event loop.
public interface AuthenticationObserver {
    void onAuthenticated();

    /// @param elapsedNanos the time since the first frame of the exchange arrived
    void onReauthenticated(long elapsedNanos);

    /// Reports a failure before the connection closes, which may be delayed.
    void onFailure(String detail);
}
