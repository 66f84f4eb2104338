package dev.odradek.compat.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.Map;
import java.util.stream.Stream;
import org.example.HouseQuotas;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/// A custom quota applies to a client's very first request, for which Odradek's
/// `QuotaCallbackCache` has no entry.
@Tag("long")
@ParameterizedClass
@MethodSource("nodes")
class CustomQuotasAgreeWithKafkaIT {
    private static final int CLIENTS = 20;

    /// Far more than Kafka permits in all its quota windows.
    private static final int VALUE_BYTES = 100 * HouseQuotas.BYTES_PER_SECOND;

    private final SingleNode node;

    CustomQuotasAgreeWithKafkaIT(SingleNode node) {
        this.node = node;
    }

    static Stream<SingleNode> nodes() {
        return SingleNode.ofEachKind(
                "custom-quotas",
                Map.of("client.quota.callback.class", HouseQuotas.class.getName()));
    }

    @Test
    void throttlesTheFirstProduce() throws IOException {
        node.topics().create("written", 1, Map.of());

        assertOnlyLimitedClientsAreThrottled(Requests.produce("written", VALUE_BYTES));
    }

    @Test
    void throttlesTheFirstFetch() throws IOException {
        node.topics().create("read", 1, Map.of());
        assertThat(throttleMs("writer", Requests.produce("read", VALUE_BYTES))).isZero();

        assertOnlyLimitedClientsAreThrottled(Requests.fetch("read", 0, 1));
    }

    private void assertOnlyLimitedClientsAreThrottled(Request request) throws IOException {
        for (int i = 0; i < CLIENTS; i++) {
            String name = request.api() + i;
            assertThat(throttleMs(HouseQuotas.LIMITED + name, request)).as(name).isPositive();
            assertThat(throttleMs(name, request)).as(name).isZero();
        }
    }

    private int throttleMs(String clientId, Request request) throws IOException {
        try (var client = new RawClient(node.process().port(), clientId)) {
            JsonNode response = client.call(request);
            assertThat(Side.succeeded(response)).as("%s", Side.errors(response)).isTrue();
            return response.path("throttleTimeMs").asInt();
        }
    }
}
