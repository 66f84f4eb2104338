package dev.odradek.broker.mirror.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.mirror.cluster.RemoteCluster;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/// Runs copiers between two [FakeBrokers]. All times are simulated.
class CopierFixture {
    static final int MIB = 1 << 20;
    static final long TOMBSTONE_MS = 20_000;

    final SimClock clock = new SimClock();
    final SimTasks tasks = new SimTasks(clock, new Random(1));
    final TaskQueue loop = tasks.queue("mirror", 1_000);
    final FakeBrokers source = new FakeBrokers(true, loop);
    final FakeBrokers target = new FakeBrokers(false, loop);
    final FakeLog original = source.log(0);
    final FakeLog copy = target.log(0);
    final List<String> halts = new ArrayList<>();
    TopicMirror mirror =
            TopicMirror.copying(FakeBrokers.CLUSTER_ID, Uuid.ZERO, -1, 42, 0)
                    .created(clock.wallMs());
    long retentionMs = -1;
    long bytesPerSecond;

    /// Starts a copier and runs it for five seconds.
    RecordCopier start() {
        target.log(source.logs.size() - 1);
        RemoteCluster from = source.client();
        RemoteCluster to = target.client();
        var copier =
                new RecordCopier(from, to, clock, bytesPerSecond, (_, reason) -> halts.add(reason));
        var tombstones = new TombstoneRetention();
        tombstones.onSource(source.configs, clock.wallMs());
        tombstones.onMirror(target.configs, clock.wallMs());
        var topic =
                new CopiedTopic(source.name, source.logs.size(), mirror, retentionMs, tombstones);
        var _ = from.refresh().runAfterBoth(to.refresh(), () -> copier.copy(List.of(topic)));
        tasks.runForMs(5_000);
        return copier;
    }

    /// Configures compaction in both clusters.
    void compactWith(long tombstoneRetentionMs) {
        source.configs.put("cleanup.policy", "compact");
        source.configs.put("delete.retention.ms", Long.toString(tombstoneRetentionMs));
        target.configs.putAll(source.configs);
    }

    /// Makes the source a current release.
    void useTopicId() {
        source.topicId = new Uuid(1, 1);
        mirror =
                TopicMirror.copying(FakeBrokers.CLUSTER_ID, source.topicId, -1, 42, 0)
                        .created(clock.wallMs());
    }

    void pause(RecordCopier copier) {
        mirror = mirror.caughtUp(copier.caughtUpMs(source.name));
        copier.close();
        tasks.runForMs(2 * TOMBSTONE_MS);
    }

    /// Each takes about nine seconds to copy.
    void addLongPartitions(int count) {
        bytesPerSecond = 20_000;
        for (int i = 0; i < count; i++) {
            appendManyRecords(source.log(i));
        }
    }

    static void appendManyRecords(FakeLog log) {
        for (int i = 0; i < 40; i++) {
            log.append(Collections.nCopies(500, "x").toArray(String[]::new));
        }
    }

    void assertAllComplete(RecordCopier copier) {
        tasks.runForMs(100_000);
        assertComplete(copier);
        assertThat(copier.progress())
                .allSatisfy((id, each) ->
                        assertThat(each.matches(source.log(id.partition()).end)).isTrue());
    }

    static void fill(FakeLog log, int mebibytes) {
        for (int i = 0; i < 8 * mebibytes; i++) {
            log.append("x".repeat(MIB / 8 - 100));
        }
    }

    static CopyProgress progress(RecordCopier copier) {
        return copier.progress().firstEntry().getValue();
    }

    void assertComplete(RecordCopier copier) {
        tasks.runForMs(10_000);
        assertThat(halts).isEmpty();
        assertThat(copy.records()).isEqualTo(original.records());
        assertThat(copy.start).isEqualTo(original.start);
        assertThat(copy.end).isEqualTo(original.end);
        assertThat(progress(copier))
                .matches(progress -> progress.matches(original.end) && progress.obstacle() == null);
    }

    void assertHalts(String reason, String... keptRecords) {
        tasks.runForMs(2 * SourceHistory.SHORT_SOURCE_GRACE_MS);
        assertThat(halts).singleElement().asString().contains(source.name + "-0", reason);
        assertThat(copy.records()).containsExactly(keptRecords);
    }
}
