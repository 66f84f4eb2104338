package dev.odradek.broker.net.listener;

import java.net.UnknownHostException;
import org.jspecify.annotations.Nullable;

/// Explains to the operator why a listener could not be bound, and how to fix it.
public final class BindAdvice {
    private BindAdvice() {}

    public static String of(ListenerBinding listener, @Nullable Throwable failure) {
        if (failure instanceof UnknownHostException) {
            return "the host name could not be resolved; correct `listeners`";
        }
        String message =
                failure == null ? "no channel was created" : String.valueOf(failure.getMessage());
        if (message.contains("Address already in use")) {
            return "the port is already in use; stop the process that uses it (see `ss -ltnp"
                    + " sport = :"
                    + listener.port()
                    + "`) or change `listeners`";
        }
        if (message.contains("Cannot assign requested address")) {
            return "the address does not belong to this machine; change `listeners`";
        }
        if (message.contains("Permission denied")) {
            return "permission denied: ports below 1024 require privileges; choose a higher"
                    + " port in `listeners`";
        }
        return message + "; change `listeners`";
    }
}
