package dev.odradek.broker;

import static dev.odradek.broker.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.UnregisterControllerRequest;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Sends UnregisterController to brokers, which forward it (KIP-1312).
class UnregisterControllerTest {
    @TempDir Path root;

    @Test
    void runningControllerRegistersAgainAndStoppedOneDoesNot() throws Exception {
        try (var cluster = new RunningCluster(root, 3).start()) {
            RunningNode broker = cluster.node(1);
            int standby = standby(broker);

            // Each success proves that the controller was registered at that moment.
            for (int i = 0; i < 2; i++) {
                await("a new registration", () -> unregister(broker, standby) == ErrorCode.NONE);
            }
            cluster.node(standby).stop();
            // The controller may have stopped before or after it registered again.
            assertThat(unregister(broker, standby))
                    .isIn(ErrorCode.NONE, ErrorCode.CONTROLLER_ID_NOT_REGISTERED);

            assertThat(unregister(broker, standby))
                    .isEqualTo(ErrorCode.CONTROLLER_ID_NOT_REGISTERED);
        }
    }

    /// Returns node 2, unless it rejects its unregistration as the active controller.
    private static int standby(RunningNode broker) throws IOException {
        return unregister(broker, 2) == ErrorCode.INVALID_REQUEST ? 3 : 2;
    }

    private static ErrorCode unregister(RunningNode broker, int id) throws IOException {
        var request = new UnregisterControllerRequest().controllerId(id);
        return ErrorCode.of(broker.call(Apis.UNREGISTER_CONTROLLER, 0, request).errorCode());
    }
}
