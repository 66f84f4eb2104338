package dev.odradek.broker.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.controller.broker.SilenceTag;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageLoader;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimProcess;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.metadata.RegisterBrokerRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PartnerWatchTest {
    private static final int PARTNER = 2;
    private static final long EPOCH = 70;

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new SplittableRandom(1));
    private final SimProcess process = tasks.process();
    private final PartnerDeadlines deadlines = new PartnerDeadlines(clock);
    private final ClusterImage image = imageWithPartner();
    private final List<Long> heartbeatsMs = new ArrayList<>();
    private boolean isEnabled = true;
    private boolean isPartner = true;
    private long startMs;
    private final PartnerWatch watch =
            new PartnerWatch(
                    process.queue("lifecycle", 100),
                    clock,
                    deadlines,
                    () -> isEnabled,
                    () -> image,
                    _ -> isPartner,
                    () -> heartbeatsMs.add(clock.monotonicMs() - startMs));

    private static ClusterImage imageWithPartner() {
        var loader = new ImageLoader((_, _) -> {});
        var record = new RegisterBrokerRecord().brokerId(PARTNER).brokerEpoch(EPOCH).fenced(false);
        loader.replayBatch(0, 0, 1, 0, List.of(VersionedRecord.of(record, 0)));
        return loader.image();
    }

    @BeforeEach
    void start() {
        assertThat(report()).isEmpty();
        tasks.runDue();
        deadlines.settle(PARTNER);
        tasks.runForMs(2_000);
        startMs = clock.monotonicMs();
    }

    @Test
    void reportsPartnerOneSecondAfterItsWaitAndRepeats() {
        deadlines.expect(PARTNER, 600);

        tasks.runForMs(2_700);

        assertThat(heartbeatsMs).containsExactly(1_600L, 2_100L, 2_600L);
        assertThat(report()).containsExactly(new SilenceTag.Entry(PARTNER, EPOCH, false));
    }

    @Test
    void retriedFetchDoesNotPostponeReport() {
        deadlines.expect(PARTNER, 500);
        tasks.runForMs(1_000);
        deadlines.expect(PARTNER, 500);

        tasks.runForMs(600);

        assertThat(heartbeatsMs).containsExactly(1_500L);
    }

    @Test
    void messageEndsReport() {
        deadlines.expect(PARTNER, 0);
        tasks.runForMs(1_100);

        deadlines.settle(PARTNER);
        tasks.runForMs(10_000);

        assertThat(heartbeatsMs).containsExactly(1_000L);
        assertThat(report()).isEmpty();
    }

    @Test
    void ignoresBrokerThatNeedNotFetch() {
        isPartner = false;
        deadlines.expect(PARTNER, 0);

        tasks.runForMs(10_000);

        assertThat(heartbeatsMs).isEmpty();
    }

    @Test
    void countsFromEndOfOwnPause() {
        deadlines.expect(PARTNER, 0);

        process.pause();
        tasks.runForMs(5_000);
        process.resume();
        tasks.runForMs(1_100);

        assertThat(heartbeatsMs).containsExactly(6_000L);
    }

    @Test
    void passesOnThatControllerConfirmedPartnerAsEligible() {
        var entry = new SilenceTag.Entry(PARTNER, EPOCH, true);
        watch.onResponse(SilenceTag.write(List.of(entry)));
        deadlines.expect(PARTNER, 0);

        tasks.runForMs(1_100);

        assertThat(report()).containsExactly(entry);
    }

    @Test
    void runsNoTimerWhileDisabled() {
        isEnabled = false;
        tasks.runForMs(1_000);
        long steps = tasks.steps();

        assertThat(watch.requestField()).isNull();
        tasks.runForMs(10_000);

        assertThat(tasks.steps()).isEqualTo(steps);
    }

    private List<SilenceTag.Entry> report() {
        return SilenceTag.read(Objects.requireNonNull(watch.requestField()));
    }
}
