package dev.odradek.broker.tier.store;

import dev.odradek.broker.tier.store.StoreException.Kind;
import dev.odradek.broker.tier.store.StoreHealth.Operation;
import dev.odradek.log.remote.CustomMetadata;
import dev.odradek.log.remote.IndexType;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.SegmentSource;
import dev.odradek.wire.codec.Uuid;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A [SegmentStore] in memory that records its calls, and fails or delays them on request.
public final class MemoryStore implements SegmentStore {
    /// @param segment null for a probe
    /// @param index the requested index, or null for other calls
    /// @param sizeBytes the size of the requested range, or 0 for other calls
    public record Call(
            Operation operation,
            @Nullable RemoteSegment segment,
            @Nullable IndexType index,
            int position,
            int sizeBytes) {}

    /// Runs before each call takes effect. It may block or throw.
    @FunctionalInterface
    public interface Interceptor {
        void before(Call call) throws StoreException;
    }

    private record Stored(RemoteSegment segment, byte[] records, Map<IndexType, byte[]> indexes) {}

    private final Map<Uuid, Stored> segments = new ConcurrentSkipListMap<>();
    private final Map<Uuid, Long> logStarts = new ConcurrentSkipListMap<>();
    private final List<Call> calls = new CopyOnWriteArrayList<>();
    private volatile Interceptor interceptor = _ -> {};
    private volatile @Nullable CustomMetadata customMetadata;
    private volatile int alignmentBytes = 1;
    private volatile boolean failsVerification;
    private volatile boolean isListable = true;

    public void intercept(Interceptor next) {
        interceptor = next;
    }

    /// Fails all calls of the given operations until [#heal].
    public void fail(Kind kind, Operation... operations) {
        intercept(call -> {
            if (List.of(operations).contains(call.operation())) {
                throw new StoreException(kind, "injected failure");
            }
        });
    }

    public void heal() {
        intercept(_ -> {});
    }

    /// Sets the result of later copies.
    public void returnFromCopy(@Nullable CustomMetadata metadata) {
        customMetadata = metadata;
    }

    public void failVerification() {
        failsVerification = true;
    }

    /// Makes the store unable to list its segments, like a plug-in.
    public void disableListing() {
        isListable = false;
    }

    /// Returns the log start offsets that are stored with segments.
    public List<Long> logStarts() {
        return logStarts.entrySet().stream()
                .filter(each -> segments.containsKey(each.getKey()))
                .map(Map.Entry::getValue)
                .toList();
    }

    public void alignTo(int bytes) {
        alignmentBytes = bytes;
    }

    /// Stores or replaces a segment without a call, for example to damage it.
    public void put(RemoteSegment segment, byte[] records, Map<IndexType, byte[]> indexes) {
        segments.put(segment.id(), new Stored(segment, records, Map.copyOf(indexes)));
    }

    /// Returns the IDs of the stored segments.
    public Set<Uuid> ids() {
        return segments.keySet();
    }

    /// Returns the calls so far, including the failed ones.
    public List<Call> calls(Operation operation) {
        return calls.stream().filter(call -> call.operation() == operation).toList();
    }

    @Override
    public @Nullable CustomMetadata copy(RemoteSegment segment, SegmentSource source)
            throws StoreException, IOException {
        var records = new byte[segment.sizeBytes()];
        if (source.records().read(ByteBuffer.wrap(records), 0) < records.length) {
            throw new IOException("The file of " + segment + " is too short");
        }
        Map<IndexType, byte[]> indexes = new EnumMap<>(IndexType.class);
        for (IndexType type : IndexType.values()) {
            byte[] index = source.index(type);
            if (index != null) {
                indexes.put(type, index);
            }
        }
        begin(new Call(Operation.COPY, segment, null, 0, 0));
        put(segment, records, indexes);
        return customMetadata;
    }

    @Override
    public void verify(RemoteSegment segment, SegmentSource source) throws StoreException {
        if (failsVerification) {
            throw new StoreException(Kind.MISCONFIGURED, "other bytes");
        }
    }

    @Override
    public void read(RemoteSegment segment, int position, int sizeBytes, ByteBuf target)
            throws StoreException {
        begin(new Call(Operation.READ, segment, null, position, sizeBytes));
        byte[] records = stored(segment).records();
        if (position + (long) sizeBytes > records.length) {
            throw new StoreException(Kind.DAMAGED, segment + " is truncated");
        }
        target.writeBytes(records, position, sizeBytes);
    }

    @Override
    public int alignmentBytes(RemoteSegment segment) {
        return alignmentBytes;
    }

    @Override
    public byte[] index(RemoteSegment segment, IndexType type) throws StoreException {
        begin(new Call(Operation.READ, segment, type, 0, 0));
        byte[] index = stored(segment).indexes().get(type);
        if (index == null) {
            throw new StoreException(Kind.NOT_FOUND, segment + " has no index " + type);
        }
        return index.clone();
    }

    @Override
    public void delete(RemoteSegment segment) throws StoreException {
        begin(new Call(Operation.DELETE, segment, null, 0, 0));
        segments.remove(segment.id());
    }

    @Override
    public void markLogStart(RemoteSegment segment, long offset) throws StoreException {
        interceptor.before(new Call(Operation.COPY, segment, null, 0, 0));
        logStarts.merge(segment.id(), offset, Math::max);
    }

    @Override
    public @Nullable Set<Uuid> copiesBefore(RemotePartitionId partition, long offset)
            throws StoreException {
        if (!isListable) {
            return null;
        }
        probe();
        return segments.values().stream()
                .map(Stored::segment)
                .filter(each -> each.partition().equals(partition) && each.startOffset() < offset)
                .map(RemoteSegment::id)
                .collect(Collectors.toSet());
    }

    @Override
    public void probe() throws StoreException {
        begin(new Call(Operation.PROBE, null, null, 0, 0));
    }

    @Override
    public void close() {}

    private void begin(Call call) throws StoreException {
        calls.add(call);
        interceptor.before(call);
    }

    private Stored stored(RemoteSegment segment) throws StoreException {
        Stored stored = segments.get(segment.id());
        if (stored == null) {
            throw new StoreException(Kind.NOT_FOUND, segment + " does not exist");
        }
        return stored;
    }
}
