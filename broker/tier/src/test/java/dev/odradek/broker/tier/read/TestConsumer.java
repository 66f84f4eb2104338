package dev.odradek.broker.tier.read;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.dispatch.FetchAuthorization;
import dev.odradek.broker.dispatch.ScriptedAdmission;
import dev.odradek.broker.partition.RemoteRecords;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.log.LogSlice;
import dev.odradek.log.PooledRecords;
import dev.odradek.log.ReleasableRecords;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.RecordBytes;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import dev.odradek.wire.record.BatchScanner;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A consumer with a fetch session and the Java client's default limits. It checks the checksum of
/// every batch that it receives.
final class TestConsumer {
    private static final short VERSION = 12;

    /// The fields that every request copies.
    final FetchRequest settings =
            new FetchRequest().maxWaitMs(500).minBytes(1).maxBytes(50 * TieredBroker.MIB);

    final ScriptedAdmission quota = new ScriptedAdmission();

    int partitionBytesMax = TieredBroker.MIB;

    /// Whether responses are left unreleased, as if the client did not read them.
    boolean stalls;

    private final TieredBroker broker;
    private final Map<Integer, Long> positions = new LinkedHashMap<>();
    private final Map<Integer, Long> changed = new LinkedHashMap<>();
    private final Map<Integer, List<Long>> received = new HashMap<>();
    private final List<PooledRecords> unread = new ArrayList<>();
    private int sessionId;
    private int sessionEpoch;
    private long receivedBytes;

    /// The part of a response that concerns one partition.
    ///
    /// @param aborted each as `producer@firstOffset`
    record Part(
            ErrorCode error,
            List<Long> offsets,
            int sizeBytes,
            List<String> aborted,
            long logStartOffset) {
        static final Part ABSENT = new Part(ErrorCode.NONE, List.of(), 0, List.of(), -1);
    }

    record Result(Map<Integer, Part> parts, long tookMs) {
        Part of(int partition) {
            return parts.getOrDefault(partition, Part.ABSENT);
        }

        int sizeBytes() {
            return parts.values().stream().mapToInt(Part::sizeBytes).sum();
        }
    }

    TestConsumer(TieredBroker broker) {
        this.broker = broker;
    }

    TestConsumer seek(int partition, long offset) {
        positions.put(partition, offset);
        changed.put(partition, offset);
        return this;
    }

    TestConsumer readCommitted() {
        settings.isolationLevel((byte) 1);
        return this;
    }

    long position(int partition) {
        return Objects.requireNonNull(positions.get(partition));
    }

    /// Returns the last offsets of the batches received so far.
    List<Long> received(int partition) {
        return received.getOrDefault(partition, List.of());
    }

    long receivedBytes() {
        return receivedBytes;
    }

    /// Returns the records that a consumer that [#stalls] has not read.
    List<PooledRecords> unread() {
        return unread;
    }

    /// Sends one fetch and waits for its response.
    Result fetch() {
        var results = new ArrayList<Result>();
        send(results::add);
        assertThat(broker.tasks.runUntil(() -> !results.isEmpty(), 600_000)).isTrue();
        return results.getFirst();
    }

    /// Fetches until all partitions have reached `offset`.
    void readTo(long offset) {
        long deadlineMs = broker.clock.monotonicMs() + 600_000;
        for (int fetches = 0; !hasReached(offset); fetches++) {
            assertThat(broker.clock.monotonicMs()).isLessThan(deadlineMs);
            assertThat(fetches).isLessThan(100_000);
            fetch();
        }
    }

    boolean hasReached(long offset) {
        return positions.values().stream().allMatch(position -> position >= offset);
    }

    void send(Consumer<Result> onResult) {
        var topic = new FetchRequest.FetchTopic().topic(TestLogs.TOPIC);
        changed.forEach((partition, offset) ->
                topic.partitions()
                        .add(
                                new FetchRequest.FetchPartition()
                                        .partition(partition)
                                        .fetchOffset(offset)
                                        .partitionMaxBytes(partitionBytesMax)));
        changed.clear();
        var request =
                new FetchRequest()
                        .replicaId(settings.replicaId())
                        .maxWaitMs(settings.maxWaitMs())
                        .minBytes(settings.minBytes())
                        .maxBytes(settings.maxBytes())
                        .isolationLevel(settings.isolationLevel())
                        .sessionId(sessionId)
                        .sessionEpoch(sessionEpoch++);
        request.topics().add(topic);
        long startMs = broker.clock.monotonicMs();
        broker.loop.execute(() ->
                broker.fetches.fetch(
                        request,
                        VERSION,
                        FetchAuthorization.ALLOW_ALL,
                        quota,
                        null,
                        broker.loop,
                        response -> onResult.accept(accept(response, startMs))));
    }

    private Result accept(FetchResponse response, long startMs) {
        assertThat(response.errorCode()).isZero();
        sessionId = response.sessionId();
        var parts = new LinkedHashMap<Integer, Part>();
        for (var topic : response.responses()) {
            topic.partitions().forEach(data -> parts.put(data.partitionIndex(), accept(data)));
        }
        return new Result(parts, broker.clock.monotonicMs() - startMs);
    }

    private Part accept(PartitionData data) {
        int partition = data.partitionIndex();
        var offsets = new ArrayList<Long>();
        ByteBuf bytes = bytes(data.records());
        for (var batches = new BatchScanner().over(bytes); batches.next(); ) {
            assertThat(batches.batch().isCrcValid()).isTrue();
            offsets.add(batches.batch().lastOffset());
        }
        if (!offsets.isEmpty()) {
            received.computeIfAbsent(partition, _ -> new ArrayList<>()).addAll(offsets);
            seek(partition, offsets.getLast() + 1);
        }
        receivedBytes += bytes.readableBytes();
        if (stalls && data.records() instanceof PooledRecords records) {
            unread.add(records);
        } else if (data.records() instanceof ReleasableRecords records) {
            records.release();
        }
        List<String> aborted =
                data.abortedTransactions() == null
                        ? List.of()
                        : data.abortedTransactions().stream()
                                .map(each -> each.producerId() + "@" + each.firstOffset())
                                .toList();
        return new Part(
                ErrorCode.of(data.errorCode()),
                offsets,
                bytes.readableBytes(),
                aborted,
                data.logStartOffset());
    }

    private static ByteBuf bytes(@Nullable RecordBytes records) {
        if (records instanceof RemoteRecords remote) {
            return remote.view();
        }
        ByteBuf bytes = Unpooled.buffer();
        if (records instanceof LogSlice slice) {
            try {
                slice.readInto(bytes);
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        }
        return bytes;
    }
}
