package org.example;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;

/// A SASL callback handler that is slow to start, as one that connects to a user directory is. It
/// authenticates no user.
public class SlowDirectory implements AuthenticateCallbackHandler {
    private static final Duration START = Duration.ofMillis(500);

    @Override
    public void configure(
            Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {
        try {
            Thread.sleep(START);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void handle(Callback[] callbacks) {}

    @Override
    public void close() {}
}
