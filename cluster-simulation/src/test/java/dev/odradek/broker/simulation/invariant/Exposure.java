package dev.odradek.broker.simulation.invariant;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;

/// The last row of the table in `docs/operating/durability.md` for one partition: the committed
/// records that an election may lose, given the faults and settings so far.
public final class Exposure {
    // More than any batch of a simulated client spans.
    private static final int BATCH_OFFSETS_MAX = 16;

    static final long NOTHING = Long.MAX_VALUE;

    // For each replica that counts as having lost power, the first offset that its disk lacks.
    private final Map<Integer, Long> intactUntil = new TreeMap<>();
    // The same for damage, which a replica keeps even while it is in sync.
    private final Map<Integer, Long> damagedFrom = new TreeMap<>();
    // For each replica, the base offsets of all batches that were ever damaged on it.
    private final Map<Integer, Set<Long>> everDamaged = new TreeMap<>();
    // For each replica, the highest log end offset that it has had.
    private final Map<Integer, Long> reached = new TreeMap<>();
    // The number of replicas that must lose a committed record before the partition may.
    private int copies = 1;
    private LongPredicate wrongEpochs = _ -> false;

    void onLogEnd(int brokerId, long endOffset) {
        reached.merge(brokerId, endOffset, Math::max);
    }

    /// Notes that a replica has lost the end of its log, or all of it.
    public void onShortened(int brokerId, long endOffset) {
        intactUntil.merge(brokerId, endOffset, Math::min);
    }

    /// @param gapOffset see `StoredBatch.gapOffset`
    public void onDamaged(int brokerId, long offset, long gapOffset) {
        damagedFrom.merge(brokerId, gapOffset, Math::min);
        everDamaged.computeIfAbsent(brokerId, _ -> new HashSet<>()).add(offset);
    }

    boolean wasDamaged(int brokerId, LongPredicate baseOffset) {
        return everDamaged.getOrDefault(brokerId, Set.of()).stream().anyMatch(baseOffset::test);
    }

    /// Notes that a replica's leader epoch checkpoint gives these offsets a later epoch.
    public void onWrongEpoch(long fromOffset, long untilOffset) {
        wrongEpochs = wrongEpochs.or(offset -> fromOffset <= offset && offset < untilOffset);
    }

    /// A truncation at a wrong epoch start also removes the batch that spans it.
    boolean hasWrongEpochIn(long fromOffset, long untilOffset) {
        return LongStream.range(fromOffset, untilOffset)
                .limit(BATCH_OFFSETS_MAX)
                .anyMatch(wrongEpochs);
    }

    boolean hasWrongEpoch(long offset) {
        return wrongEpochs.test(offset);
    }

    /// Notes that the damaged bytes are gone, and the replica only has to catch up.
    public void onDamageRemoved(int brokerId) {
        if (damagedFrom.remove(brokerId) instanceof Long offset) {
            onShortened(brokerId, offset);
        }
    }

    /// Notes that committed records may have no more than this number of copies from now on.
    void limitCopies(int limit) {
        copies = Math.min(copies, limit);
    }

    /// Notes the ISR of the current leader. A higher minimum counts once the ISR has reached it.
    ///
    /// @param inSync the members whose running process the controller knows
    void onIsr(List<Integer> inSync, List<Integer> replicas, int minIsr) {
        inSync.forEach(intactUntil::remove);
        if (inSync.size() >= minIsr) {
            copies = minIsr;
            intactUntil.keySet().retainAll(replicas);
        }
    }

    public boolean isImpaired(int brokerId) {
        return intactUntil.containsKey(brokerId) || damagedFrom.containsKey(brokerId);
    }

    /// Whether a replica may lack a record before `offset`.
    boolean isImpairedBefore(int brokerId, long offset) {
        return Math.min(
                        intactUntil.getOrDefault(brokerId, NOTHING),
                        damagedFrom.getOrDefault(brokerId, NOTHING))
                < offset;
    }

    /// Whether a replica has once had all records before `offset`, and may have lost some. No fault
    /// explains the lack of a record that it never had.
    boolean hasLostBefore(int brokerId, long offset) {
        return isImpairedBefore(brokerId, offset) && offset <= reached.getOrDefault(brokerId, 0L);
    }

    /// Returns the lowest offset that enough replicas have lost, or [#NOTHING].
    ///
    /// @param unreachable the replicas in failed directories and on unregistered brokers. No
    ///   election waits for them, so they add to a loss, but cause none
    long mayLoseFrom(List<Integer> unreachable) {
        var ends = new TreeMap<>(intactUntil);
        damagedFrom.forEach((id, offset) -> ends.merge(id, offset, Math::min));
        unreachable.forEach(ends::remove);
        return ends.values().stream()
                .sorted()
                .skip(Math.max(0, copies - 1 - unreachable.size()))
                .findFirst()
                .orElse(NOTHING);
    }

    @Override
    public String toString() {
        return "%d copies, shortened replicas %s, damaged replicas %s"
                .formatted(copies, intactUntil, damagedFrom);
    }
}
