package dev.odradek.broker.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.BrokerConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class PortCheckTest {
    private static final BrokerConfig CONFIG =
            BrokerConfig.of(
                    Map.of(
                            "process.roles", "broker",
                            "node.id", "1",
                            "listeners", "PLAINTEXT://127.0.0.1:0",
                            "controller.listener.names", "CONTROLLER",
                            "listener.security.protocol.map",
                                    "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,ADDED:PLAINTEXT",
                            "controller.quorum.voters", "2@127.0.0.1:1"));

    @Test
    void warnsAboutStoredListenerOnlyWhileItsPortIsInUse(@TempDir Path directory)
            throws IOException {
        BrokerConfig stored;
        try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String listeners = "PLAINTEXT://127.0.0.1:0,ADDED://127.0.0.1:" + socket.getLocalPort();
            stored = CONFIG.withDynamic(Map.of(), Map.of("listeners", listeners));

            Report report = check(stored, directory);

            assertThat(report.status()).isEqualTo(Report.PASSED);
            assertThat(report.text())
                    .contains(
                            "will not be applied",
                            "ADDED",
                            "held by process " + ProcessHandle.current().pid());
        }
        assertThat(check(stored, directory).findings()).isEmpty();
    }

    private static Report check(BrokerConfig stored, Path directory) {
        List<Finding> found = new ArrayList<>();
        var host = HostProcesses.read(List.of(directory), directory.resolve("server.properties"));
        new PortCheck(host, new Findings(found::add)).checkStored(stored);
        return new Report(found, false);
    }
}
