package dev.odradek.controller.balance.fence;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.wire.metadata.BrokerRegistrationChangeRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/// The early fences and false alarms of the last hour, which limit further early fences.
///
/// The metadata log does not show whether a fence was early, because Kafka could not read such a
/// record. A standby controller therefore assumes so of every fence outside a controlled shutdown,
/// and dates it when it reads the record. A failover or a restart can then only delay the next
/// early fence.
@OwnedBy("the controller's queue")
final class FenceHistory {
    /// The time after an early fence in which no other broker is fenced early.
    static final long BRAKE_MS = 30_000;

    /// The time for which a false alarm doubles a broker's allowance.
    static final long MEMORY_MS = 3_600_000;

    /// Keeps the allowance from overflowing. The session timeout applies long before.
    private static final int DOUBLINGS_MAX = 16;

    private static final long NEVER = Long.MIN_VALUE / 2;

    /// @param isOwn whether this controller decided on the fence, and so knows that it was early
    /// @param isLifted whether the same broker process has been unfenced since
    private record Fence(long brokerEpoch, long atMs, boolean isOwn, boolean isLifted) {}

    private record FalseAlarm(int brokerId, long atMs) {}

    /// The latest fence of each broker.
    private final Map<Integer, Fence> fences = new HashMap<>();

    private final List<FalseAlarm> falseAlarms = new ArrayList<>();
    private long snapshotMs = NEVER;

    /// Records this controller's decision to fence a broker early.
    void onEarlyFence(BrokerRegistration broker, long nowMs) {
        fences.put(broker.id(), new Fence(broker.epoch(), nowMs, true, false));
    }

    /// Records a committed fence.
    ///
    /// @param isActive whether this controller is active, and so wrote the record
    void onFenced(
            BrokerRegistrationChangeRecord record,
            ClusterImage image,
            boolean isActive,
            long nowMs) {
        fences.values().removeIf(fence -> nowMs - fence.atMs() >= MEMORY_MS);
        Fence decided = fences.get(record.brokerId());
        boolean isOwn =
                decided != null && decided.isOwn() && isInForce(decided, record.brokerEpoch());
        BrokerRegistration broker = image.broker(record.brokerId());
        if (isOwn || (!isActive && (broker == null || !broker.inControlledShutdown()))) {
            fences.put(record.brokerId(), new Fence(record.brokerEpoch(), nowMs, isOwn, false));
        }
    }

    /// Records that a broker was unfenced, which is a false alarm if the same process was fenced
    /// early.
    ///
    /// @return whether it is a false alarm of this controller
    boolean onUnfenced(BrokerRegistrationChangeRecord record, long nowMs) {
        Fence fence = fences.get(record.brokerId());
        if (fence == null || !isInForce(fence, record.brokerEpoch())) {
            return false;
        }
        fences.put(
                record.brokerId(),
                new Fence(fence.brokerEpoch(), fence.atMs(), fence.isOwn(), true));
        falseAlarms.removeIf(alarm -> nowMs - alarm.atMs() >= MEMORY_MS);
        falseAlarms.add(new FalseAlarm(record.brokerId(), nowMs));
        return fence.isOwn();
    }

    private static boolean isInForce(Fence fence, long brokerEpoch) {
        return fence.brokerEpoch() == brokerEpoch && !fence.isLifted();
    }

    /// Records that a snapshot was loaded, which may hide an early fence of any broker.
    void onSnapshot(long nowMs) {
        snapshotMs = nowMs;
    }

    /// Whether another broker may have been fenced early within [#BRAKE_MS].
    boolean isBraking(int brokerId, long nowMs) {
        return nowMs - snapshotMs <= BRAKE_MS
                || fences.entrySet().stream()
                        .anyMatch(each ->
                                each.getKey() != brokerId
                                        && nowMs - each.getValue().atMs() <= BRAKE_MS);
    }

    /// Returns the silence after which a broker may be fenced early.
    long allowanceMs(int brokerId, long frozenMs, long nowMs) {
        long doublings =
                falseAlarms.stream()
                        .filter(alarm ->
                                alarm.brokerId() == brokerId && nowMs - alarm.atMs() < MEMORY_MS)
                        .count();
        return Math.min(frozenMs, Integer.MAX_VALUE) << Math.min(doublings, DOUBLINGS_MAX);
    }

    /// Returns the latest time at which a broker that is now fenced may have been fenced early.
    OptionalLong fencedEarlyMs(BrokerRegistration broker) {
        if (!broker.fenced() || broker.inControlledShutdown()) {
            return OptionalLong.empty();
        }
        Fence fence = fences.get(broker.id());
        long atMs =
                fence != null && isInForce(fence, broker.epoch())
                        ? Math.max(fence.atMs(), snapshotMs)
                        : snapshotMs;
        return atMs == NEVER ? OptionalLong.empty() : OptionalLong.of(atMs);
    }
}
