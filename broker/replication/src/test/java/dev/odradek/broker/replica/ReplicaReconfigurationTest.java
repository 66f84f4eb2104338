package dev.odradek.broker.replica;

import static dev.odradek.broker.replica.SimBroker.A;
import static dev.odradek.broker.replica.SimBroker.B;
import static dev.odradek.broker.replica.SimBroker.BROKER;
import static dev.odradek.broker.replica.SimBroker.TOPIC;
import static dev.odradek.broker.replica.SimBroker.brokerConfig;
import static dev.odradek.broker.replica.SimBroker.directories;
import static dev.odradek.broker.replica.SimBroker.id;
import static dev.odradek.broker.replica.SimBroker.partition;
import static dev.odradek.broker.replica.SimBroker.topicConfig;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.partition.TestLogs;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.metadata.DirectoryId;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests that topic and broker configs reach the logs and fetchers of a running broker.
class ReplicaReconfigurationTest {
    private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
    private static final String MOVE_RATE = "replica.alter.log.dirs.io.max.bytes.per.second";

    @AutoClose private final SimBroker broker = new SimBroker();

    @Test
    void brokerDefaultAppliesToExistingLogsUnlessTheTopicOverridesIt() {
        lead();

        broker.publish(brokerConfig("log.retention.ms", "700000"));
        assertThat(retentionMs()).isEqualTo(700_000);

        broker.publish(topicConfig("retention.ms", "800000"));
        assertThat(retentionMs()).isEqualTo(800_000);

        broker.restart();
        assertThat(retentionMs()).isEqualTo(800_000);
    }

    @Test
    void mirrorIsReadOnlyFromItsCreationUntilItsConfigIsDeleted() {
        TopicMirror mirror = TopicMirror.copying("source", Uuid.ZERO, -1, 0, 0);
        broker.start();

        broker.publish(
                topicConfig(TopicMirror.CONFIG, mirror.toString()), partition(BROKER, BROKER));
        assertThat(broker.replica().mirror()).isEqualTo(mirror);

        broker.publish(topicConfig(TopicMirror.CONFIG, null));
        assertThat(broker.replica().mirror()).isNull();
    }

    @Test
    void newLogsAvoidADirectoryOnceItIsCordoned() {
        broker.start();

        broker.publish(brokerConfig("cordoned.log.dirs", A.toString()));
        broker.publish(partition(BROKER, BROKER).directories(directories(DirectoryId.UNASSIGNED)));

        assertThat(broker.controller.heartbeats.getLast().cordonedLogDirs()).containsExactly(id(A));
        assertThat(broker.replica().log().io().path()).isEqualTo(B);
    }

    @Test
    void producersExpireAfterTheUpdatedTime() {
        lead();
        PartitionLog log = broker.replica().log();
        broker.replica()
                .append(
                        TestLogs.batchAt(broker.clock.wallMs(), 7, 0, "a"),
                        AppendOrigin.CLIENT,
                        false);

        broker.publish(brokerConfig("producer.id.expiration.ms", "1000"));
        broker.tasks.runForMs(1_000);
        log.maintenance().expireProducers();

        assertThat(log.hasProducer(7)).isFalse();
    }

    @Test
    void partitionsAreSpreadOverTheUpdatedNumberOfFetchers() {
        broker.settings.put("num.replica.fetchers", "1");
        broker.start();
        broker.publish(partition(2, 2), partition(2, 2).partitionId(1));
        assertThat(broker.fetchers()).isOne();

        broker.publish(brokerConfig("num.replica.fetchers", "2"));

        assertThat(broker.fetchers()).isEqualTo(2);
    }

    @Test
    void throttledMoveResumesAfterARestartAndEndsOnceTheThrottleIsRaised() {
        broker.settings.put(MOVE_RATE, "1000");
        beginMove();
        broker.restart();
        broker.tasks.runForMs(5_000);
        assertThat(broker.replica().log().io().path()).isEqualTo(A);

        broker.publish(brokerConfig(MOVE_RATE, "1000000000"));
        broker.tasks.runForMs(5_000);

        assertMoved();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void balancerPacesAMoveUnlessTheOperatorHasSetAThrottle(boolean hasThrottle) {
        broker.settings.put("odradek.balancer.mode", "heal");
        broker.settings.put("odradek.balancer.bytes.per.second", "100000");
        if (hasThrottle) {
            broker.settings.put(MOVE_RATE, "1000000000");
        }

        beginMove();
        broker.tasks.runForMs(2_000);

        assertThat(broker.replica().log().io().path()).isEqualTo(hasThrottle ? B : A);
    }

    @Test
    void cleanerRunsAtTheUpdatedInterval() {
        broker.settings.put("log.cleaner.backoff.ms", "3600000");
        lead();

        broker.publish(brokerConfig("log.cleaner.backoff.ms", "100"));
        broker.tasks.runForMs(60_000);

        assertThat(broker.logs.cleaner().status().msSinceLastRun()).isLessThanOrEqualTo(100);
    }

    @Test
    void onlyAChangeOfTheMirrorCountsAsActivityOfItsCopier() {
        TopicMirror mirror = TopicMirror.copying("source", Uuid.ZERO, -1, 0, 0);
        lead();
        broker.publish(topicConfig(TopicMirror.CONFIG, mirror.toString()));
        broker.tasks.runForMs(1_000);

        broker.publish(topicConfig("retention.ms", "800000"));
        assertThat(broker.replica().copierIdleMs()).isEqualTo(1_000);

        broker.publish(topicConfig(TopicMirror.CONFIG, mirror.caughtUp(5).toString()));
        assertThat(broker.replica().copierIdleMs()).isZero();
    }

    private void beginMove() {
        lead();
        for (int i = 0; i < 4; i++) {
            broker.append("x".repeat(600_000));
        }
        assertThat(broker.logs.moves().move(PARTITION, B.toString())).isEqualTo(ErrorCode.NONE);
    }

    private void assertMoved() {
        assertThat(broker.replica().log().io().path()).isEqualTo(B);
        assertThat(broker.logs.moves().count()).isZero();
        assertThat(broker.controller.reportedDirectories).containsOnly(id(B));
    }

    private void lead() {
        broker.start();
        broker.publish(partition(BROKER, BROKER));
    }

    private long retentionMs() {
        return broker.replica().log().config().retention().retentionMs();
    }
}
