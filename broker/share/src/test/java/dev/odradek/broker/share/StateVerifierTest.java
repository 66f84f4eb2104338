package dev.odradek.broker.share;

import static dev.odradek.broker.share.ShareMember.data;
import static dev.odradek.broker.share.ShareMember.fetchRequest;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.disk.RealDisk;
import dev.odradek.broker.config.ShareFetchConfig;
import dev.odradek.broker.fetch.FetchService;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.broker.share.deadletter.FakeDeadLetterTopics;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.sim.Seeds;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.ShareFetchResponse;
import dev.odradek.wire.message.ShareFetchResponse.AcquiredRecords;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the same members and offset resets twice, and compares the deliveries. In one run, a
/// lingering session keeps the share-partition in memory. In the other, each member loads the
/// stored state. [Seeds] describes the options.
class StateVerifierTest {
    private static final int MEMBERS = 60;
    private static final int WAIT_MS = 100;

    /// In the other mode, and near the delivery limit, the size of a fetch depends on the bounds of
    /// the acquired ranges, which [FakeShareStates] does not store.
    private static final byte RECORD_LIMIT = 1;

    private static final ShareFetchConfig CONFIG =
            new ShareFetchConfig(30_000, 2 * MEMBERS, 2_000, "earliest", false, true, false);

    @Test
    void stateInMemoryDeliversAsTheStoredState(@TempDir Path directory) {
        Seeds.forEach(
                3,
                seed ->
                        assertThat(deliveries(seed, true, directory))
                                .isNotEmpty()
                                .isEqualTo(deliveries(seed, false, directory)));
    }

    private static List<String> deliveries(long seed, boolean lingers, Path directory) {
        var group = new Group(seed, directory.resolve(seed + "-" + lingers));
        try {
            return group.run(lingers);
        } finally {
            group.logs.close();
        }
    }

    private static final class Group {
        private final SimClock clock = new SimClock();
        private final SimTasks tasks = new SimTasks(clock, new Random(1));
        private final FakeShareStates states =
                new FakeShareStates(Runnable::run, () -> ErrorCode.NONE);
        private final List<String> deliveries = new ArrayList<>();
        private final Random random;
        private final TestLogs logs;
        private final Partition partition;
        private final ShareFetchService service;
        private int stateEpoch;

        Group(long seed, Path directory) {
            random = new Random(seed);
            logs = new TestLogs(directory, new RealDisk(), tasks);
            partition = logs.led(0);
            service =
                    new ShareFetchService(
                            (_, _, _, _) -> new PartitionLookup.Found(partition),
                            new ShareContext(
                                    clock,
                                    tasks.queue("timers", 100),
                                    states,
                                    new FakeDeadLetterTopics().writer(tasks, clock),
                                    _ -> CONFIG),
                            new ColdReads(tasks.pool("cold-read", 1), 4, clock),
                            new FetchService.Limits(1_000_000, 60_000, true),
                            2);
        }

        List<String> run(boolean lingers) {
            if (lingers) {
                fetch(member("lingering"), 0);
            }
            for (int i = 0; i < MEMBERS; i++) {
                partition.append(TestLogs.batch("a", "b"), AppendOrigin.CLIENT, true);
                if (random.nextInt(3) == 0) {
                    reset();
                }
                consume(member("m" + i));
                assertThat(service.partitions()).isEqualTo(lingers ? 1 : 0);
            }
            return deliveries;
        }

        private ShareMember member(String id) {
            return new ShareMember(id, service, tasks.queue("loop-" + id, 100));
        }

        /// A group that is deleted and created again may have the same state epoch as before.
        private void reset() {
            stateEpoch += random.nextInt(2);
            long end = partition.log().highWatermark();
            states.initialize(stateEpoch, Math.max(-1, end - random.nextInt(8)));
        }

        /// Fetches once, acknowledges some of the records, and disconnects.
        private void consume(ShareMember member) {
            int recordsMax = 1 + random.nextInt(6);
            var data = data(fetch(member, recordsMax));
            if (data.errorCode() == ErrorCode.NOT_LEADER_OR_FOLLOWER.code()) {
                data = data(fetch(member, recordsMax));
            }
            for (AcquiredRecords range : data.acquiredRecords()) {
                for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++) {
                    deliveries.add(
                            "%s: %d/%d".formatted(member.id(), offset, range.deliveryCount()));
                    int type = random.nextInt(Acknowledgement.REJECT + 1);
                    if (type >= Acknowledgement.ACCEPT) {
                        member.acknowledge(offset, offset, type);
                        tasks.runDue();
                    }
                }
            }
            member.disconnect();
            tasks.runDue();
        }

        private ShareFetchResponse fetch(ShareMember member, int recordsMax) {
            var pending =
                    member.fetch(fetchRequest(recordsMax, WAIT_MS).shareAcquireMode(RECORD_LIMIT));
            tasks.runForMs(WAIT_MS);
            return pending.response();
        }
    }
}
