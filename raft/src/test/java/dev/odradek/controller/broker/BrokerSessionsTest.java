package dev.odradek.controller.broker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.controller.TestCluster;
import dev.odradek.metadata.ClusterImage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the limits of sessions with a timeout of 9 seconds.
class BrokerSessionsTest {
    private final TestCluster cluster = TestCluster.fresh().brokers(1);
    private final ClusterImage image = cluster.image();
    private final BrokerSessions sessions = new BrokerSessions(9_000);

    @ParameterizedTest
    @CsvSource({"9000, true", "9001, false"})
    void newControllerUsesARecentUnreachableReportOnce(long ageMs, boolean expires) {
        sessions.markUnreachable(1, cluster.broker(1).epoch(), 0);

        sessions.reset(image, ageMs);
        assertThat(sessions.stale(image, ageMs).isPresent()).isEqualTo(expires);

        sessions.reset(image, ageMs);
        assertThat(sessions.stale(image, ageMs)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"4500, true", "4501, false"})
    void gapOfMoreThanHalfATimeoutExtendsTheSessions(long gapMs, boolean expires) {
        sessions.reset(image, 0);

        sessions.beforeCheck(gapMs);

        assertThat(sessions.stale(image, 9_001).isPresent()).isEqualTo(expires);
    }

    @Test
    void pausedControllerFencesNoBroker() {
        cluster.process.pause();
        cluster.advance(20_000);
        cluster.process.resume();

        cluster.advance(1_000);

        assertThat(cluster.broker(1).fenced()).isFalse();
    }

    @Test
    void fencingEndsTheWaitOfAControlledShutdown() {
        sessions.reset(image, 0);
        sessions.shuttingDown(1, 100);
        assertThat(sessions.mayShutDown(image, 1)).isFalse();

        sessions.fenced(1);

        assertThat(sessions.mayShutDown(image, 1)).isTrue();
    }
}
