package dev.odradek.broker.console.usage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.broker.dispatch.OldClient;
import dev.odradek.broker.dispatch.OldClientReport;
import dev.odradek.broker.dispatch.OldClientReport.RequestVersion;
import dev.odradek.broker.security.sasl.scram.RepeatedNonce;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.message.DescribeLogDirsResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ClusterOldClientsTest {
    private static OldClientReport report(int fetchVersion, long lastSeenMs, boolean isTruncated) {
        var client = new OldClient("app", "User:alice", "192.0.2.1");
        var request = new RequestVersion(ApiKey.FETCH.id(), (short) fetchVersion);
        return new OldClientReport(
                List.of(new OldClientReport.Entry(client, List.of(request), lastSeenMs)),
                isTruncated);
    }

    @Test
    void mergesTheReportsOfBrokers() {
        var clients =
                new ClusterOldClients(
                        Map.of(
                                1,
                                report(3, 10, false),
                                2,
                                report(0, 30, true),
                                3,
                                report(3, 20, false)),
                        Map.of());

        assertThat(clients.rows()).hasSize(1);
        assertThat(clients.rows().getFirst().requests()).containsExactly("FETCH v0", "FETCH v3");
        assertThat(clients.rows().getFirst().lastSeenMs()).isEqualTo(30);
        assertThat(clients.truncated()).containsExactly(2);
    }

    @Test
    void brokerThatIgnoresTheTagIsUnknown() {
        assertThatThrownBy(() -> PeerUsage.oldClients(new DescribeLogDirsResponse(), 0))
                .isInstanceOf(ConsoleException.class)
                .hasMessageContaining("runs Apache Kafka");
    }

    @Test
    void describesRepeatedScramNonce() {
        var client = new OldClient("rdkafka", "User:alice", "192.0.2.7");
        var entry = new OldClientReport.Entry(client, List.of(RepeatedNonce.REQUEST), 0);

        assertThat(new ClusterOldClients.Row(client, Map.of(1, entry)).requests())
                .containsExactly("a repeated SCRAM nonce (librdkafka before 2.6.1)");
    }
}
