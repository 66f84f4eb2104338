package dev.odradek.broker.metrics.text;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.dispatch.ClientSoftware;
import dev.odradek.broker.telemetry.ClientMetric;
import dev.odradek.broker.telemetry.PushingClient;
import dev.odradek.wire.codec.Uuid;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class ClientTextTest {
    private static final PushingClient CLIENT =
            new PushingClient(Uuid.ZERO, "a", new ClientSoftware("java", "1"), "::1", 1);

    private static ClientMetric metric(String name, double value, String... attributes) {
        var all = new TreeMap<String, String>();
        for (int i = 0; i < attributes.length; i += 2) {
            all.put(attributes[i], attributes[i + 1]);
        }
        return new ClientMetric(CLIENT, name, all, true, value);
    }

    @Test
    void sanitizesClientSuppliedNamesAndLabels() {
        var bytes = new ByteArrayOutputStream();
        var out = new TextWriter(bytes);
        var metrics =
                List.of(
                        metric("org.x.rate", 1, "client_id", "another", "node.id", "1"),
                        metric("org\n.x 1", 2.5, "topic", "\"}\n", "no de", "1", "no.de", "2"),
                        metric("org.x.rate", 3, "node_id", "2", "__name__", "up", "", "", "9", ""),
                        metric("org.x_rate", 4, "node_id", "2"));

        new ClientText(metrics::forEach).write(out);
        out.flush();

        String client = "{client_id=\"a\",client_instance_id=\"" + CLIENT.instanceId() + "\"";
        assertThat(bytes.toString(StandardCharsets.UTF_8))
                .isEqualTo(
                        """
                        # HELP client_org__x_1 Pushed by clients
                        # TYPE client_org__x_1 counter
                        client_org__x_1CLIENT,no_de="1",topic="\\"}\\n"} 2.5
                        # HELP client_org_x_rate Pushed by clients
                        # TYPE client_org_x_rate counter
                        client_org_x_rateCLIENT,node_id="1"} 1
                        client_org_x_rateCLIENT,node_id="2"} 3
                        """
                                .replace("CLIENT", client));
    }
}
