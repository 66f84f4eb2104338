package dev.odradek.broker.replica.local;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.metadata.HeartbeatExtension;
import dev.odradek.broker.metadata.MetadataPublisher;
import dev.odradek.controller.recovery.LogEnd;
import dev.odradek.controller.recovery.LogEndTag;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.epoch.EpochEntry;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicChange;
import dev.odradek.metadata.TopicImage;
import dev.odradek.metadata.TopicsDelta;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Reports where the logs of this broker's leaderless partitions end, so that the controller can
/// elect the replica with the most records. It must see each image after the [ReplicaApplier],
/// which stops the appends.
@OwnedBy("its own monitor")
public final class LogEndReporter implements MetadataPublisher.Subscriber, HeartbeatExtension {
    private static final int ENTRIES_MAX = 1_000;
    private static final int EPOCHS_MAX = 16;

    private record Replica(TopicPartition name, int leaderEpoch) {}

    private final int brokerId;
    private final LogDirectories logs;
    private final LongSupplier brokerEpoch;
    private final Runnable heartbeatNow;

    @GuardedBy("this")
    private final Map<PartitionId, Replica> leaderless = new LinkedHashMap<>();

    @GuardedBy("this")
    private final Map<PartitionId, Replica> unconfirmed = new LinkedHashMap<>();

    // The content of the latest report.
    @GuardedBy("this")
    private final Map<PartitionId, Replica> sent = new HashMap<>();

    @GuardedBy("this")
    private long number;

    // Null unless the active controller accepts reports.
    @GuardedBy("this")
    private LogEndTag.@Nullable Receipt receipt;

    public LogEndReporter(
            int brokerId, LogDirectories logs, LongSupplier brokerEpoch, Runnable heartbeatNow) {
        this.brokerId = brokerId;
        this.logs = logs;
        this.brokerEpoch = brokerEpoch;
        this.heartbeatNow = heartbeatNow;
    }

    @Override
    public void onImage(ImageDelta delta, ClusterImage image) {
        boolean isCurrent =
                image.broker(brokerId) instanceof BrokerRegistration own
                        && own.epoch() == brokerEpoch.getAsLong();
        if (apply(delta.topics(), isCurrent)) {
            heartbeatNow.run();
        }
    }

    /// @return whether a report has become due
    private synchronized boolean apply(TopicsDelta delta, boolean isCurrent) {
        for (TopicImage topic : delta.deleted()) {
            topic.partitions()
                    .keySet()
                    .forEach(index -> forget(new PartitionId(topic.id(), index)));
        }
        boolean wasIdle = unconfirmed.isEmpty();
        for (TopicChange topic : delta.changed()) {
            topic.partitions()
                    .forEach((index, partition) ->
                            apply(topic.after(), index, partition, isCurrent));
        }
        return wasIdle && !unconfirmed.isEmpty() && receipt != null;
    }

    @GuardedBy("this")
    private void apply(
            TopicImage topic, int index, PartitionRegistration partition, boolean isCurrent) {
        var id = new PartitionId(topic.id(), index);
        var name = new TopicPartition(topic.name(), index);
        if (isCurrent && partition.hasLeader() && partition.isr().contains(brokerId)) {
            logs.onInSync(name);
        }
        // A member of the ELR is elected without a comparison.
        if (partition.hasLeader()
                || partition.replicas().size() == 1
                || !partition.replicas().contains(brokerId)
                || partition.elr().contains(brokerId)) {
            forget(id);
            return;
        }
        var replica = new Replica(name, partition.leaderEpoch());
        if (!replica.equals(leaderless.put(id, replica))) {
            unconfirmed.put(id, replica);
        }
    }

    @GuardedBy("this")
    private void forget(PartitionId id) {
        leaderless.remove(id);
        unconfirmed.remove(id);
    }

    @Override
    public synchronized byte[] requestField() {
        sent.clear();
        var entries = new ArrayList<LogEndTag.Entry>();
        for (var each : unconfirmed.entrySet()) {
            if (receipt == null || entries.size() == ENTRIES_MAX) {
                break;
            }
            PartitionId id = each.getKey();
            Replica replica = each.getValue();
            sent.put(id, replica);
            entries.add(
                    new LogEndTag.Entry(
                            id, replica.leaderEpoch(), endOf(id.topicId(), replica.name())));
        }
        return LogEndTag.write(new LogEndTag.Report(++number, entries));
    }

    private LogEnd endOf(Uuid topicId, TopicPartition name) {
        PartitionLog log = logs.get(name);
        if (log == null || !log.topicId().equals(topicId)) {
            return LogEnd.MISSING;
        }
        long endOffset = log.logEndOffset();
        List<EpochEntry> epochs = log.epochs().truncateFromEnd(endOffset).entries();
        return new LogEnd(
                endOffset,
                log.highWatermark(),
                epochs.stream()
                        .skip(Math.max(0, epochs.size() - EPOCHS_MAX))
                        .map(each -> new LogEnd.Epoch(each.epoch(), each.startOffset()))
                        .toList(),
                logs.hasLostRecords(name));
    }

    @Override
    public void onResponse(byte @Nullable [] field) {
        if (confirm(field == null ? null : LogEndTag.readReceipt(field))) {
            heartbeatNow.run();
        }
    }

    /// @return whether another report is due
    private synchronized boolean confirm(LogEndTag.@Nullable Receipt latest) {
        LogEndTag.Receipt before = receipt;
        receipt = latest;
        if (latest == null) {
            return false;
        }
        if (before == null
                || before.controllerEpoch() != latest.controllerEpoch()
                || before.brokerEpoch() != latest.brokerEpoch()) {
            unconfirmed.putAll(leaderless);
        }
        if (latest.number() != number) {
            // A later report is in flight.
            return false;
        }
        sent.forEach(unconfirmed::remove);
        return !unconfirmed.isEmpty();
    }
}
