package dev.odradek.controller.balance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.balance.Obstacle;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MissingListenersTest {
    private final BalancedCluster cluster = new BalancedCluster(2);

    MissingListenersTest() {
        cluster.create("t", 4, 1, 2);
    }

    @Test
    void newBrokersWithoutTheListenerStayEmptyEvenAsAMajority() {
        List.of(3, 4, 5).forEach(this::addWithOtherListener);

        cluster.set("drain", 1).start("balance").run(30_000);

        assertThat(cluster.reassigning()).isEmpty();
        assertThat(cluster.status().obstacles())
                .filteredOn(Obstacle::needsOperator)
                .extracting(Obstacle::explanation)
                .anyMatch(each -> each.startsWith("Broker 3 lacks the listeners [PLAINTEXT]"))
                .anyMatch(each -> each.contains("the remaining brokers lack a listener"));
    }

    @Test
    void rebuiltReplicasOnlyFollow() {
        List.of(3, 4).forEach(this::addWithOtherListener);
        cluster.start("heal").kill(1);

        cluster.set("drain", 1).finishAll();

        assertThat(cluster.replicasOn(1)).isZero();
        assertThat(IntStream.range(0, 4).mapToObj(cluster::partition))
                .allMatch(each -> each.leader() == 2 && each.preferredLeader() == 2);
        assertThat(cluster.status().obstacles()).extracting(Obstacle::brokerId).contains(3, 4);
    }

    @Test
    void failoverPrefersABrokerWithTheListener() {
        addWithOtherListener(3);
        cluster.create("wide", 1, 1, 3, 2);

        cluster.start("heal").kill(1);

        assertThat(cluster.base.partition("wide", 0).leader()).isEqualTo(2);
    }

    @Test
    void neededReplicaOfANewTopicOnlyFollows() {
        addWithOtherListener(3);

        cluster.start("heal").base.create("wide", 6, 3);

        assertThat(
                        IntStream.range(0, 6)
                                .map(index -> cluster.base.partition("wide", index).leader()))
                .containsOnly(1, 2);
    }

    private void addWithOtherListener(int id) {
        var registration = cluster.base.registration(id, new Uuid(50, id)).rack(null);
        registration.listeners().getFirst().name("OTHER" + id);
        cluster.base.epochs.put(
                id, cluster.base.call(Apis.BROKER_REGISTRATION, registration).brokerEpoch());
        cluster.revive(id);
    }
}
