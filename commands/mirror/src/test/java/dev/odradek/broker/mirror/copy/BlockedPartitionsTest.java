package dev.odradek.broker.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.wire.ErrorCode;
import java.util.logging.Level;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The log and the progress show that partitions are blocked.
class BlockedPartitionsTest extends CopierFixture {
    private final CapturedLog log = new CapturedLog(BlockedPartitions.class.getName(), Level.INFO);

    @AfterEach
    void closeLog() {
        log.close();
    }

    @Test
    void logsOneLineForManyPartitionsThatMayNotBeRead() {
        source.log(99);
        RecordCopier copier = start();
        source.readError = ErrorCode.TOPIC_AUTHORIZATION_FAILED;
        tasks.runForMs(60_000);
        assertThat(copier.progress().values()).allMatch(each -> each.lag() == -1);
        assertThat(log.lines())
                .singleElement()
                .asString()
                .contains("orders-0, orders-1, orders-2 and 97 more", "permission READ");
        source.readError = ErrorCode.NONE;
        assertComplete(copier);
        assertThat(log.lines()).hasSize(2).last().isEqualTo("No partition is blocked any more");
    }

    @Test
    void limitsTheNumberOfReasonsAndRepeatsThemRarely() {
        for (int i = 0; i < 20; i++) {
            source.log(i).end = i + 1L;
        }
        start();
        tasks.runForMs(280_000);
        assertThat(log.lines()).hasSize(6).last().asString().contains("12 more", "other reasons");
        tasks.runForMs(30_000);
        assertThat(log.lines()).hasSize(12);
    }

    @Test
    void logsNothingForAnElection() {
        RecordCopier copier = start();
        original.epoch++;
        assertComplete(copier);
        assertThat(log.lines()).isEmpty();
    }

    @Test
    void announcesNoRetryOfAHaltedPartition() {
        original.append("a");
        start();
        original.truncate(0).append("x");
        assertHalts("truncated", "0=a");
        assertThat(log.lines()).isEmpty();
    }

    @Test
    void lagBecomesUnknownWhileTheSourceDoesNotRespond() {
        RecordCopier copier = start();
        source.stalledBroker = 0;
        tasks.runForMs(20_000);
        assertThat(progress(copier).lag()).isEqualTo(-1);
    }

    @Test
    void lagOfAPartitionThatAwaitsItsTurnStaysCurrent() {
        addLongPartitions(8);
        RecordCopier copier = start();
        source.log(7).append("x");
        tasks.runForMs(20_000);
        assertThat(target.log(7).end).isZero();
        assertThat(copier.progress().lastEntry().getValue().lag()).isEqualTo(source.log(7).end);
    }
}
