package dev.odradek.broker.simulation.workload.group;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.groups.sharestate.ShareStateApi.Part;
import dev.odradek.groups.sharestate.ShareStateApis;
import dev.odradek.groups.sharestate.ShareStates;
import dev.odradek.metadata.TopicImage;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.InitializeShareGroupStateRequest;
import dev.odradek.wire.message.ReadShareGroupStateRequest;
import dev.odradek.wire.message.ReadShareGroupStateResponse;
import dev.odradek.wire.message.WriteShareGroupStateRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;

/// The successive leaders of one share-partition, on changing brokers. Each reads the state that
/// its predecessors wrote, and writes new record states. Some do not know that they have been
/// replaced. Occasionally an earlier write or the initialization is delivered again, as happens
/// after a timeout.
public final class SharePartitionWork {
    public static final NamedInvariant STATE_KEPT = NamedInvariant.of("AcknowledgedShareStateKept");
    public static final NamedInvariant LEADERS_FENCED =
            NamedInvariant.of("FencedShareLeadersWriteNothing");

    private static final String TOPIC = "topic0";
    private static final long RETRY_MS = 100;
    private static final long TERM_MS_MAX = 10_000;
    private static final long PAUSE_MS_MAX = 300;
    private static final int OFFSETS_MAX = 4;
    private static final int DUPLICATE_ODDS = 16;
    private static final byte ACKNOWLEDGED = 2;

    private final String groupId;
    private final List<ClusterNode> nodes;
    private final TaskQueue elections;
    private final SplittableRandom random;

    /// The offsets whose writes were acknowledged, and the offsets that any leader has tried to
    /// write.
    private final TreeSet<Long> acknowledged = new TreeSet<>();

    private final TreeSet<Long> written = new TreeSet<>();

    private int initializations;
    private boolean initialized;
    private int leaderEpoch;

    /// The epoch of the latest leader that has read the state. Earlier leaders are fenced.
    private int readEpoch;

    private boolean ending;
    private boolean done;
    private boolean isAbandoned;

    /// @param elections the queue that elects leaders
    SharePartitionWork(
            String groupId, List<ClusterNode> nodes, TaskQueue elections, SplittableRandom random) {
        this.groupId = groupId;
        this.nodes = nodes;
        this.elections = elections;
        this.random = random;
    }

    void begin() {
        later(RETRY_MS, this::elect);
    }

    /// Elects one final leader, which reads the whole state.
    void end() {
        ending = true;
        later(0, this::elect);
    }

    /// Elects no more leaders, and no longer checks the running ones.
    void abandon() {
        isAbandoned = true;
        ending = true;
        done = true;
    }

    private void verify(boolean holds, NamedInvariant invariant, String format, Object... values) {
        ViolationException.check(holds || isAbandoned, invariant, format, values);
    }

    boolean isDone() {
        return done;
    }

    /// Returns the number of offsets whose writes were acknowledged.
    long acknowledged() {
        return acknowledged.size();
    }

    private void later(long delayMs, Runnable task) {
        elections.schedule(delayMs, task);
    }

    private void elect() {
        if (done) {
            return;
        }
        ClusterNode node = nodes.get(random.nextInt(nodes.size()));
        TopicImage topic = node.image().topics().topic(TOPIC);
        if (topic != null
                && node.share((states, queue) -> new Leader(states, queue, topic.id()).begin())) {
            later(ending ? 20 * RETRY_MS : random.nextLong(TERM_MS_MAX), this::elect);
        } else {
            later(RETRY_MS, this::elect);
        }
    }

    private final class Leader {
        private final ShareStates states;
        private final TaskQueue queue;
        private final Uuid topicId;
        private final int epoch = ++leaderEpoch;

        /// All records below this offset are complete.
        private long startOffset;

        /// The offsets that this leader has read or written.
        private final TreeSet<Long> known = new TreeSet<>();

        private final List<WriteShareGroupStateRequest> sent = new ArrayList<>();

        Leader(ShareStates states, TaskQueue queue, Uuid topicId) {
            this.states = states;
            this.queue = queue;
            this.topicId = topicId;
        }

        void begin() {
            if (initialized) {
                read();
            } else {
                initialize();
            }
        }

        private InitializeShareGroupStateRequest initialization(int stateEpoch) {
            var partition =
                    new InitializeShareGroupStateRequest.PartitionData()
                            .stateEpoch(stateEpoch)
                            .startOffset(0);
            return ShareStateApis.INITIALIZE.request(
                    groupId, List.of(new Part<>(topicId, partition)));
        }

        private void initialize() {
            int last = ++initializations;
            states.initialize(
                    initialization(last),
                    response -> {
                        short error =
                                ShareStateApis.INITIALIZE
                                        .results(response)
                                        .getFirst()
                                        .content()
                                        .errorCode();
                        if (error == ErrorCode.NONE.code() && last == initializations) {
                            initialized = true;
                            read();
                        }
                    });
        }

        private void read() {
            var keptBefore = new TreeSet<>(acknowledged);
            var request =
                    ShareStateApis.READ.request(
                            groupId,
                            List.of(
                                    new Part<>(
                                            topicId,
                                            new ReadShareGroupStateRequest.PartitionData()
                                                    .leaderEpoch(epoch))));
            states.read(
                    request,
                    response -> {
                        var result = ShareStateApis.READ.results(response).getFirst().content();
                        if (result.errorCode() == ErrorCode.NONE.code()) {
                            readEpoch = Math.max(readEpoch, epoch);
                            check(keptBefore, result);
                            done |= ending;
                            write();
                        }
                    });
        }

        private void check(
                TreeSet<Long> keptBefore, ReadShareGroupStateResponse.PartitionResult state) {
            startOffset = state.startOffset();
            for (long offset = 0; offset < startOffset; offset++) {
                known.add(offset);
            }
            for (var batch : state.stateBatches()) {
                for (long offset = batch.firstOffset(); offset <= batch.lastOffset(); offset++) {
                    known.add(offset);
                }
            }
            verify(
                    known.containsAll(keptBefore),
                    STATE_KEPT,
                    "%s: writes of %s were acknowledged, but leader %d read %s",
                    groupId,
                    keptBefore,
                    epoch,
                    state);
            verify(
                    written.containsAll(known),
                    STATE_KEPT,
                    "%s: only %s were written, but leader %d read %s",
                    groupId,
                    written,
                    epoch,
                    state);
        }

        /// Writes the state of the next records without waiting for the previous write. It may
        /// advance the start offset past acknowledged offsets.
        private void write() {
            if (ending) {
                return;
            }
            var offsets = new ArrayList<Long>();
            long next = startOffset;
            while (known.contains(next)) {
                next++;
            }
            for (int i = 1 + random.nextInt(OFFSETS_MAX); i > 0 && known.add(next); i--) {
                offsets.add(next++);
            }
            written.addAll(offsets);
            if (random.nextInt(3) == 0) {
                while (acknowledged.contains(startOffset)) {
                    startOffset++;
                }
            }
            boolean isFenced = epoch < readEpoch;
            sent.add(request(offsets));
            states.write(
                    sent.getLast(),
                    response -> {
                        short error =
                                ShareStateApis.WRITE
                                        .results(response)
                                        .getFirst()
                                        .content()
                                        .errorCode();
                        if (error == ErrorCode.NONE.code()) {
                            verify(
                                    !isFenced,
                                    LEADERS_FENCED,
                                    "%s: leader %d wrote %s after leader %d had read the state",
                                    groupId,
                                    epoch,
                                    offsets,
                                    readEpoch);
                            acknowledged.addAll(offsets);
                            maybeSendDuplicate();
                        }
                    });
            queue.schedule(random.nextLong(PAUSE_MS_MAX), this::write);
        }

        private void maybeSendDuplicate() {
            switch (random.nextInt(DUPLICATE_ODDS)) {
                case 0 -> states.initialize(initialization(initializations), _ -> {});
                case 1, 2 -> states.write(sent.get(random.nextInt(sent.size())), _ -> {});
                default -> {}
            }
        }

        private WriteShareGroupStateRequest request(List<Long> offsets) {
            var batch =
                    new WriteShareGroupStateRequest.StateBatch()
                            .firstOffset(offsets.getFirst())
                            .lastOffset(offsets.getLast())
                            .deliveryState(ACKNOWLEDGED)
                            .deliveryCount((short) 1);
            return ShareStateApis.WRITE.request(
                    groupId,
                    List.of(
                            new Part<>(
                                    topicId,
                                    new WriteShareGroupStateRequest.PartitionData()
                                            .leaderEpoch(epoch)
                                            .stateEpoch(initializations)
                                            .startOffset(startOffset)
                                            .stateBatches(List.of(batch)))));
        }
    }

    @Override
    public String toString() {
        return "%s in leader epoch %d, read in %d".formatted(groupId, leaderEpoch, readEpoch);
    }
}
