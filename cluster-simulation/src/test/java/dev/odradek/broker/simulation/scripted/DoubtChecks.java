package dev.odradek.broker.simulation.scripted;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.fetch.FetchService;
import dev.odradek.broker.partition.Leadership;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.FrameFilter;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.RequestFrames;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FetchRequest;
import io.netty.buffer.ByteBuf;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The invariants of one node's doubt, judged by its frames, its metadata and its pauses. Nodes
/// must not restart.
public final class DoubtChecks implements FrameFilter {
    /// A partition is in doubt only after three seconds in which its leader was running, received
    /// no metadata, and received no fetch from another member of the ISR.
    public static final NamedInvariant NO_NEEDLESS_DOUBT = NamedInvariant.of("NoNeedlessDoubt");

    /// No partition stays in doubt once another member of its ISR has fetched.
    public static final NamedInvariant DOUBT_ENDS_WITH_FETCH =
            NamedInvariant.of("DoubtEndsWithFetch");

    private static final long SILENCE_MS = 3_000;

    /// A node cannot tell a shorter pause from the delay of a timer.
    private static final long PAUSE_MS_MIN = 500;

    private final ClusterNode node;
    private final Clock clock;
    private final Map<Integer, Long> fetchedMs = new HashMap<>();
    private final Set<TopicPartition> inDoubt = new HashSet<>();
    private long metadataOffset;
    private long metadataMs;
    private long runningSinceMs;
    private long lastRunningMs;
    // The start of the latest three seconds without a pause.
    private long observedSinceMs = Long.MIN_VALUE;
    private int doubts;

    /// Must be called before the node starts.
    DoubtChecks(SimCluster cluster, ClusterNode node) {
        this.node = node;
        this.clock = cluster.clock;
        node.observe(role -> role == ListenerRole.BROKER ? this : FrameFilter.NONE);
        cluster.timeline.afterEachStep(this::check);
    }

    /// Returns how often a partition has fallen into doubt.
    int doubts() {
        return doubts;
    }

    @Override
    public void onRequest(ByteBuf frame) {
        if (frame.getShort(frame.readerIndex()) == ApiKey.FETCH.id()) {
            ByteBuf bytes = frame.duplicate();
            var reader = new MessageReader(bytes);
            short version = RequestFrames.readHeader(bytes, reader).requestApiVersion();
            FetchRequest request = Apis.FETCH.readRequest(reader, version);
            boolean isLatencyProbe = request.sessionId() == 0 && request.topics().isEmpty();
            if (!isLatencyProbe) {
                fetchedMs.put(FetchService.replicaId(request, version), clock.monotonicMs());
            }
        }
    }

    private void check() {
        if (!node.isServing() || node.machine.process().isPaused()) {
            return;
        }
        trackNode();
        for (Partition partition : node.partitions()) {
            if (!partition.isInDoubt()) {
                inDoubt.remove(partition.topicPartition());
                continue;
            }
            boolean isNew = inDoubt.add(partition.topicPartition());
            doubts += isNew ? 1 : 0;
            checkSilence(partition, isNew ? NO_NEEDLESS_DOUBT : DOUBT_ENDS_WITH_FETCH);
            ViolationException.check(
                    clock.monotonicMs() - metadataMs >= SILENCE_MS,
                    NO_NEEDLESS_DOUBT,
                    "%s doubts %s at %d ms, but received metadata at %d ms",
                    node,
                    partition.topicPartition(),
                    clock.monotonicMs(),
                    metadataMs);
        }
    }

    private void trackNode() {
        long nowMs = clock.monotonicMs();
        if (nowMs - lastRunningMs > PAUSE_MS_MIN) {
            runningSinceMs = nowMs;
        }
        lastRunningMs = nowMs;
        if (nowMs - runningSinceMs >= SILENCE_MS) {
            observedSinceMs = nowMs - SILENCE_MS;
        }
        if (node.image().provenance().offset() != metadataOffset) {
            metadataOffset = node.image().provenance().offset();
            metadataMs = nowMs;
        }
    }

    private void checkSilence(Partition partition, NamedInvariant invariant) {
        List<Integer> isr =
                partition.leadership() instanceof Leadership.Leading leading
                        ? leading.isr()
                        : List.of();
        ViolationException.check(
                isr.size() > 1
                        && isr.stream()
                                .allMatch(id ->
                                        fetchedMs.getOrDefault(id, Long.MIN_VALUE)
                                                <= observedSinceMs),
                invariant,
                "%s doubts %s with the ISR %s at %d ms. It last ran for three seconds from %d ms, and got fetches at %s",
                node,
                partition.topicPartition(),
                isr,
                clock.monotonicMs(),
                observedSinceMs,
                fetchedMs);
    }
}
