package dev.odradek.raft.driver;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.HandleCache;
import dev.odradek.base.disk.RealDisk;
import dev.odradek.base.measure.Timer;
import dev.odradek.base.time.Clock;
import dev.odradek.log.LogEnvironment;
import dev.odradek.log.LogScheduler;
import dev.odradek.log.producer.ProducerSettings;
import dev.odradek.raft.core.QuorumConfigs;
import dev.odradek.raft.core.QuorumEndpoint;
import dev.odradek.raft.core.ReplicaKey;
import dev.odradek.raft.core.VoterNode;
import dev.odradek.raft.core.VoterSet;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.raft.store.DamagePolicy;
import dev.odradek.raft.store.MetadataStore;
import dev.odradek.raft.store.PartitionMetadataLog;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.metadata.ConfigRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// A single voter with real files and virtual time. A test can restart it any number of times.
@SuppressWarnings("NullAway.Init") // start() initializes the remaining fields
final class TestQuorum {
    static final int NODE_ID = 1;
    static final Uuid DIRECTORY_ID = new Uuid(11, 12);
    static final String CLUSTER_ID = "AAAAAAAAAAAAAAAAAAAAAQ";
    static final QuorumEndpoint ENDPOINT = new QuorumEndpoint("CONTROLLER", "127.0.0.1", 19393);

    final Path logDir;
    final SimClock clock = new SimClock();
    final SimTasks tasks = new SimTasks(clock, new SplittableRandom(1));
    final RealDisk disk = new RealDisk();
    final List<Throwable> failures = new ArrayList<>();
    final Recorder recorder = new Recorder();
    VoterNode local = local();
    VoterSet staticVoters = VoterSet.EMPTY;
    long retentionBytes = -1;
    int segmentBytes = 8 * 1024 * 1024;
    MetadataStore store;
    MetadataQuorum quorum;

    TestQuorum(Path logDir) {
        this.logDir = logDir;
    }

    static VoterNode local() {
        return new VoterNode(
                new ReplicaKey(NODE_ID, DIRECTORY_ID), List.of(ENDPOINT), (short) 0, (short) 1);
    }

    /// Returns the voter that owns the Kafka directory in the test resources.
    static VoterNode kafkaVoter() {
        return new VoterNode(
                new ReplicaKey(NODE_ID, Uuid.parse("mwtxXXF5QtaDSREF5x2vkg")),
                List.of(ENDPOINT),
                (short) 0,
                (short) 1);
    }

    static VoterSet singleVoter() {
        return new VoterSet(List.of(local()));
    }

    Path directory() {
        return logDir.resolve(PartitionMetadataLog.DIRECTORY_NAME);
    }

    /// Opens the metadata log under `logDir`. Background tasks run immediately on the caller's
    /// thread, and delayed tasks are dropped.
    static MetadataStore openStore(Disk disk, Clock clock, Path logDir, int segmentBytes)
            throws IOException {
        return openStore(disk, clock, logDir, segmentBytes, DamagePolicy.REFUSE);
    }

    static MetadataStore openStore(
            Disk disk, Clock clock, Path logDir, int segmentBytes, DamagePolicy policy)
            throws IOException {
        var scheduler =
                new LogScheduler() {
                    @Override
                    public void run(Runnable task) {
                        task.run();
                    }

                    @Override
                    public void schedule(long delayMs, Runnable task) {}
                };
        var environment =
                new LogEnvironment(
                        clock,
                        new HandleCache(disk, 20),
                        scheduler,
                        new Random(1),
                        ProducerSettings.defaults(),
                        new Timer(clock),
                        _ -> false);
        return MetadataStore.open(
                disk,
                logDir.resolve(PartitionMetadataLog.DIRECTORY_NAME),
                PartitionMetadataLog.open(
                        environment, logDir, segmentBytes, Long.MAX_VALUE / 2, policy));
    }

    /// Opens the files, registers the cleared listener and starts the quorum.
    TestQuorum start() {
        try {
            store = openStore(disk, clock, logDir, segmentBytes);
            quorum =
                    new MetadataQuorum(
                            new MetadataQuorumConfig(
                                    CLUSTER_ID,
                                    QuorumConfigs.defaults(local, true),
                                    staticVoters,
                                    retentionBytes,
                                    -1),
                            clock,
                            tasks,
                            store,
                            QuorumPeers.NONE,
                            new SplittableRandom(3),
                            failures::add);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        recorder.clear();
        quorum.register(recorder);
        quorum.start();
        tasks.runDue();
        return this;
    }

    void stop() {
        try {
            quorum.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static VersionedRecord config(String name, @Nullable String value) {
        return VersionedRecord.of(
                new ConfigRecord().resourceType((byte) 4).resourceName("").name(name).value(value),
                0);
    }

    /// Records each listener callback as one line.
    static final class Recorder implements QuorumListener {
        final List<String> events = new ArrayList<>();
        final List<VersionedRecord> records = new ArrayList<>();
        long nextOffset;
        int lastEpoch;
        LeaderAndEpoch leader = LeaderAndEpoch.unknown(0);

        void clear() {
            events.clear();
            records.clear();
            nextOffset = 0;
        }

        @Override
        public void onCommitted(CommittedBatch batch) {
            events.add("batch " + batch.baseOffset() + "-" + batch.lastOffset());
            records.addAll(batch.records());
            nextOffset = batch.lastOffset() + 1;
            lastEpoch = batch.epoch();
        }

        @Override
        public void onSnapshot(SnapshotContents snapshot) {
            events.add("snapshot " + snapshot.id().offset() + "-" + snapshot.id().epoch());
            records.clear();
            for (CommittedBatch batch : snapshot) {
                records.addAll(batch.records());
            }
            nextOffset = snapshot.id().offset();
            lastEpoch = snapshot.id().epoch();
        }

        @Override
        public void onLeaderChange(LeaderAndEpoch leader) {
            events.add("leader " + leader.leaderId() + " in " + leader.epoch());
            this.leader = leader;
        }
    }
}
