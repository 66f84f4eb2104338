package dev.odradek.compat.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Page;
import dev.odradek.compat.harness.Ports;
import java.io.IOException;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the commands of `docs/operating/connect.md`.
@Tag("long")
class ConnectPageIT {
    private static final String START = "Start a worker";
    private static final String ADD = "Add a connector";

    @Test
    void connectorCopiesFileToTopic() throws IOException {
        Page page =
                Page.read("operating/connect.md").expecting("--from-beginning", "prints \"hello\"");
        assertThat(page.headings()).containsExactly(START, ADD);
        UnaryOperator<String> inClone =
                PackagedMachine.replacing(
                        Map.of(
                                "/usr/lib/odradek/libs", Home.checkout() + "/tools/target/plugins",
                                "/etc/odradek", Home.checkout() + "/config",
                                "127.0.0.1:8083", "127.0.0.1:" + Ports.free()));
        try (var host = PackagedMachine.standalone("connect-page")) {
            host.restart();

            host.follow(page.blocks(START).stream().map(inClone).toList());
            host.follow(page.blocks(ADD).stream().map(inClone).toList());
        }
    }
}
