package dev.odradek.broker.dispatch;

import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;
import io.netty.buffer.ByteBuf;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Calls the custom principal builder for each client of a listener without SASL, before the
/// client's first request.
///
/// @param workers run the builder, which may block
public record PrincipalBuilderAuthenticators(
        PrincipalBuilder builder,
        RequestDispatcher dispatcher,
        WorkerPool workers,
        Clock clock,
        int frameBytesMax)
        implements Authenticator.Factory {
    @Override
    public Authenticator begin(ConnectionState connection, Authenticator.Gate gate) {
        return new BuilderAuthenticator(connection, gate);
    }

    /// Deserializes the principal of a forwarded request.
    ///
    /// @param onRead called once, on the event loop of `connection`, with null if the principal
    ///   cannot be deserialized
    public void deserialize(
            ConnectionState connection,
            byte[] principal,
            Consumer<PrincipalBuilder.@Nullable CustomPrincipal> onRead) {
        workers.execute(() -> {
            PrincipalBuilder.CustomPrincipal built;
            try {
                built = builder.deserialize(principal);
            } catch (PrincipalBuilder.PrincipalRejectedException _) {
                built = null;
            }
            PrincipalBuilder.CustomPrincipal read = built;
            onLoop(connection, () -> onRead.accept(read));
        });
    }

    private static void onLoop(ConnectionState connection, Runnable task) {
        connection.loop().tryExecute(task);
    }

    private final class BuilderAuthenticator implements Authenticator {
        private final ConnectionState connection;
        private final Gate gate;
        private boolean buildStarted;

        BuilderAuthenticator(ConnectionState connection, Gate gate) {
            this.connection = connection;
            this.gate = gate;
        }

        @Override
        public boolean intercept(ByteBuf frame, ResponseSlot slot) {
            if (buildStarted) {
                return false;
            }
            buildStarted = true;
            long receivedNanos = clock.nanoTime();
            workers.execute(() -> {
                try {
                    PrincipalBuilder.CustomPrincipal built = builder.build(connection);
                    connection.setCustomPrincipal(built);
                    onLoop(
                            connection,
                            () -> {
                                if (!connection.isOpen()) {
                                    slot.close(
                                            CloseReason.LOST,
                                            "disconnected before its principal was built");
                                    return;
                                }
                                connection.principal(built.principal());
                                gate.open();
                                dispatcher.dispatch(connection, frame, receivedNanos, slot);
                            });
                } catch (PrincipalBuilder.PrincipalRejectedException e) {
                    onLoop(
                            connection,
                            () ->
                                    slot.close(
                                            CloseReason.AUTHENTICATION,
                                            String.valueOf(e.getMessage())));
                }
            });
            return true;
        }
    }
}
