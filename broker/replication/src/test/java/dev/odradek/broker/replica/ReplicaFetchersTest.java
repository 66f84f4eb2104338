package dev.odradek.broker.replica;

import static dev.odradek.broker.partition.TestLogs.TOPIC_ID;
import static dev.odradek.broker.replica.ScriptedFollower.SETTINGS;
import static dev.odradek.broker.replica.ScriptedFollower.beginEpoch;
import static dev.odradek.broker.replica.ScriptedFollower.record;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.metadata.BalancerMode;
import dev.odradek.metadata.BalancerSettings;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests how partitions are assigned to fetchers, and taken from them.
class ReplicaFetchersTest {
    @AutoClose private final ScriptedFollower follower = new ScriptedFollower();
    private final Partition partition = follower.create(0, 0);
    private final List<ScriptedLeader> channels = new ArrayList<>();
    private PeerAddress address = new PeerAddress("old", 1);
    private final ReplicaFetchers fetchers =
            new ReplicaFetchers(
                    SETTINGS,
                    _ -> connect(),
                    _ -> address,
                    follower.throttle,
                    () -> 102,
                    follower.clock,
                    Runnable::run);

    @Test
    void partitionKeepsItsProgressUntilTheLeaderEpochChanges() {
        assertThat(fetchers.lag(partition.topicPartition())).isNull();
        follow(partition);
        respond(record(0).highWatermark(5));

        follow(partition);
        assertThat(lag()).isEqualTo(4);

        beginEpoch(partition, 1);
        follow(partition);
        assertThat(lag()).isEqualTo(-1);
    }

    @Test
    void reconnectsWhenTheLeadersAddressChanges() {
        follow(partition);
        ScriptedLeader old = channels.getLast();

        address = new PeerAddress("new", 1);
        old.respond(0, TOPIC_ID, record(0));
        follow();

        assertThat(old.isClosed).isTrue();
        assertThat(channels.getLast().offsets()).isEqualTo(Map.of(0, 0L));
        assertThat(fetchers.meters()).extracting(FetcherMeters::leader).containsExactly(address);
        respond(record(0));
        assertThat(partition.log().logEndOffset()).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void responseThatHasAlreadyArrivedIsNotAppendedAfterFetchingStops(boolean closesAll) {
        follow(partition);
        channels.getLast().respond(0, TOPIC_ID, record(0));

        if (closesAll) {
            fetchers.close();
        } else {
            fetchers.remove(partition.topicPartition());
        }
        follow();

        assertThat(partition.log().logEndOffset()).isZero();
        assertThat(channels).singleElement().matches(channel -> channel.isClosed);
    }

    @Test
    void closesSurplusFetchersWhenMoreBrokersShareTheLimit() {
        fetchers.resize(new FetcherCount(1, 2));
        fetchers.onBrokerCount(2);
        follow(partition, follower.create(1, 0));
        assertThat(fetchers.meters()).hasSize(2);

        fetchers.onBrokerCount(3);
        follower.tasks.runDue();

        assertThat(channels).extracting(channel -> channel.isClosed).containsExactly(false, true);
        channels.getFirst().respond(0, TOPIC_ID);
        follower.tasks.runDue();
        assertThat(channels.getFirst().offsets()).containsOnlyKeys(0, 1);
    }

    @Test
    void addedReplicaIsPacedWheneverTheLeaderDoesNotWaitForIt() {
        beginPacedReassignment();
        follow(partition);
        assertThat(fetcherName()).contains("paced");

        respond(record(0).highWatermark(1));
        assertThat(fetcherName()).doesNotContain("paced");

        respond(record(1).highWatermark(9));
        respond(record(2).highWatermark(10));
        assertThat(fetcherName()).contains("paced");
    }

    @Test
    void addedReplicaMovesToThePacedFetcherWhenTheBalancerBeginsToAct() {
        follow(partition);
        beginPacedReassignment();

        fetchers.reviewPacing();

        assertThat(fetcherName()).contains("paced");
    }

    private ScriptedLeader connect() {
        channels.add(new ScriptedLeader(follower.leader.loop()));
        return channels.getLast();
    }

    private void follow(Partition... partitions) {
        Stream.of(partitions).forEach(fetchers::follow);
        fetchers.apply();
        follower.tasks.runDue();
    }

    private void respond(PartitionData data) {
        channels.getLast().respond(0, TOPIC_ID, data);
        follower.tasks.runDue();
    }

    private void beginPacedReassignment() {
        partition.apply(TestLogs.addingSecondReplica());
        follower.throttle
                .pace()
                .onImage(
                        ClusterImage.EMPTY,
                        new BalancerSettings(
                                BalancerMode.HEAL, new TreeSet<>(), _ -> false, 1, 80, 1 << 20, 0));
    }

    private String fetcherName() {
        assertThat(fetchers.meters()).hasSize(1);
        return fetchers.meters().iterator().next().name();
    }

    private long lag() {
        return requireNonNull(fetchers.lag(partition.topicPartition())).records();
    }
}
