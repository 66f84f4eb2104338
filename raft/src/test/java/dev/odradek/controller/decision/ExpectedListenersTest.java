package dev.odradek.controller.decision;

import static dev.odradek.controller.TestCluster.assigned;
import static dev.odradek.controller.TestCluster.assignment;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.controller.TestCluster;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests [MissingListeners]. Broker 1 has the listener PLAINTEXT, and the brokers 2 and 3 have
/// OTHER.
class ExpectedListenersTest {
    private final TestCluster cluster = TestCluster.fresh().brokers(1);

    @BeforeEach
    void addBrokers() {
        for (int id : List.of(2, 3)) {
            var registration = cluster.registration(id, new Uuid(50, id));
            registration.listeners().getFirst().name("OTHER");
            cluster.epochs.put(
                    id, cluster.call(Apis.BROKER_REGISTRATION, registration).brokerEpoch());
            cluster.heartbeat(id, _ -> {});
        }
    }

    @Test
    void allBrokersCountUntilSomeHaveReplicas() {
        assertThat(MissingListeners.of(cluster.view())).isEqualTo(Map.of(1, List.of("OTHER")));

        cluster.create(assigned("t", assignment(0, 1)));

        assertThat(MissingListeners.of(cluster.view())).containsOnlyKeys(2, 3);
    }

    @Test
    void nothingIsMissingIfOnlyFencedBrokersHaveAllListeners() {
        cluster.create(assigned("t", assignment(0, 1)));

        cluster.heartbeat(1, request -> request.wantFence(true));

        assertThat(MissingListeners.of(cluster.view())).isEmpty();
    }
}
