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
public record NamedClients(
        PrincipalBuilder builder,
        RequestDispatcher dispatcher,
        WorkerPool workers,
        Clock clock,
        int frameBytesMax)
        implements Authenticator.Factory {
    @Override
    public Authenticator begin(ConnectionState connection, Authenticator.Gate gate) {
        return new Naming(connection, gate);
    }

    /// Deserializes the principal of a forwarded request.
    ///
    /// @param onRead called once, on the event loop of `connection`, with null if the principal
    ///   cannot be deserialized
    public void read(
            ConnectionState connection,
            byte[] principal,
            Consumer<PrincipalBuilder.@Nullable Built> onRead) {
        workers.execute(() -> {
            PrincipalBuilder.Built built;
            try {
                built = builder.read(principal);
            } catch (PrincipalBuilder.RefusedException _) {
                built = null;
            }
            PrincipalBuilder.Built read = built;
            onLoop(connection, () -> onRead.accept(read));
        });
    }

    private static void onLoop(ConnectionState connection, Runnable task) {
        connection.loop().tryExecute(task);
    }

    private final class Naming implements Authenticator {
        private final ConnectionState connection;
        private final Gate gate;
        private boolean isNamed;

        Naming(ConnectionState connection, Gate gate) {
            this.connection = connection;
            this.gate = gate;
        }

        @Override
        public boolean takes(ByteBuf frame, ResponseSlot slot) {
            if (isNamed) {
                return false;
            }
            isNamed = true;
            long receivedNanos = clock.nanoTime();
            workers.execute(() -> {
                try {
                    PrincipalBuilder.Built built = builder.build(connection);
                    connection.builtAs(built);
                    onLoop(
                            connection,
                            () -> {
                                if (!connection.isOpen()) {
                                    slot.close(CloseReason.LOST, "disconnected before its principal was built");
                                    return;
                                }
                                connection.principal(built.principal());
                                gate.open();
                                dispatcher.dispatch(connection, frame, receivedNanos, slot);
                            });
                } catch (PrincipalBuilder.RefusedException e) {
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
