package dev.odradek.broker.simulation.fault;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.disk.Disk;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.simulation.cluster.RecoveryEvent;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.invariant.PartitionDurability;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.broker.simulation.node.ReplicaFiles;
import dev.odradek.broker.simulation.node.Replicas;
import dev.odradek.broker.simulation.node.StoredBatch;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.log.checkpoint.LogStartCopy;
import dev.odradek.log.checkpoint.OffsetCheckpoint;
import dev.odradek.log.recover.LogManifest;
import dev.odradek.log.recover.SegmentInventory;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.TopicPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

/// Damages the files of replicas in the ways for which `docs/reference/damage.md` and
/// `elections.md` promise a result.
public final class LogDamage {
    private static final String CLEAN_SHUTDOWN = ".kafka_cleanshutdown";

    private final SimCluster cluster;
    private final SplittableRandom random;
    private final List<DamagedSegment> segments = new ArrayList<>();
    private final List<DamagedStateFile> stateFiles = new ArrayList<>();
    private final Set<Map.Entry<Integer, TopicPartition>> hit = new HashSet<>();

    /// A replica on a stopped broker.
    ///
    /// @param batches its committed batches; not empty
    private record Target(
            ClusterNode node,
            PartitionDurability partition,
            Path directory,
            List<StoredBatch> batches) {
        Path logDir() {
            return requireNonNull(directory.getParent());
        }

        List<Path> segments() {
            return ReplicaFiles.segments(node.machine.disk(), directory);
        }

        List<StoredBatch> batchesIn(Path segment) {
            return batches.stream().filter(batch -> batch.file().equals(segment)).toList();
        }

        /// Returns the first and the last file of a kind, if there are any.
        List<Path> filesOf(SegmentFiles.Kind kind) {
            List<Path> all =
                    node.machine.disk().peekNames(directory).stream()
                            .filter(name ->
                                    SegmentFiles.parse(name) instanceof SegmentFiles.Name parsed
                                            && name.equals(
                                                    SegmentFiles.name(parsed.offset(), kind)))
                            .map(directory::resolve)
                            .toList();
            return all.isEmpty() ? all : List.of(all.getFirst(), all.getLast());
        }
    }

    private LogDamage(SimCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.newRandom();
    }

    /// Returns the cluster's one instance, which knows all damage so far.
    public static LogDamage of(SimCluster cluster) {
        return cluster.shared(LogDamage.class, LogDamage::new);
    }

    /// Returns the damaged segments that serving brokers still have, and those of the other
    /// brokers, except on broken disks.
    public List<DamagedSegment> segments() {
        for (DamagedSegment each : List.copyOf(segments)) {
            if (cluster.fleet.isLost(each.node.id) || (each.node.isServing() && !each.remains())) {
                segments.remove(each);
                cluster.ledger
                        .durability()
                        .of(each.partition)
                        .orElseThrow()
                        .exposure
                        .onDamageRemoved(each.node.id);
            }
        }
        return segments.stream().filter(DamagedSegment::isAccessible).toList();
    }

    public List<DamagedStateFile> stateFiles() {
        return stateFiles.stream().filter(DamagedStateFile::remains).toList();
    }

    /// Stops or kills a broker, and damages one of its replicas before it starts again.
    ///
    /// @return false if it has no undamaged replica with committed records
    boolean inject(ClusterNode node) {
        List<Partition> candidates = undamagedReplicas(node);
        if (candidates.isEmpty()) {
            return false;
        }
        Partition replica = any(candidates);
        node.beforeStart(disk -> {
            PartitionLog log = replica.log();
            List<StoredBatch> batches =
                    StoredBatch.between(
                            node.machine.disk(),
                            log.directory(),
                            log.logStartOffset(),
                            log.highWatermark());
            if (!batches.isEmpty()
                    && log.directory().equals(ReplicaFiles.directory(node, log.topicPartition()))) {
                var target =
                        new Target(node, cluster.durability.of(replica), log.directory(), batches);
                damage(disk, target);
                boolean _ = disk.fileSystemFlush(target.logDir()).flush();
            }
            return true;
        });
        if (random.nextInt(cluster.setup.isShortRun() ? 2 : 4) == 0) {
            node.machine.kill();
        } else {
            node.restart();
        }
        return true;
    }

    private List<Partition> undamagedReplicas(ClusterNode node) {
        return node.partitions().stream()
                .filter(each -> each.log().highWatermark() > 0)
                .filter(each ->
                        segments.stream()
                                .noneMatch(known ->
                                        known.node.equals(node)
                                                && known.partition.equals(each.topicPartition())))
                .sorted(Comparator.comparing(Partition::topicPartition))
                .toList();
    }

    /// Changes the checksum of a committed batch, or a state file, behind the back of a running
    /// broker.
    public void injectWhileRunning(ClusterNode node) {
        List<Partition> candidates = undamagedReplicas(node);
        if (candidates.isEmpty() || isTiered()) {
            return;
        }
        Partition replica = any(candidates);
        PartitionLog log = replica.log();
        List<StoredBatch> batches =
                StoredBatch.between(
                        node.machine.disk(),
                        log.directory(),
                        log.logStartOffset(),
                        log.highWatermark());
        if (batches.isEmpty()) {
            return;
        }
        var target = new Target(node, cluster.durability.of(replica), log.directory(), batches);
        if (random.nextInt(3) == 0) {
            damageStateFile(target);
        } else {
            var segment =
                    new DamagedSegment(
                            node,
                            log.topicPartition(),
                            any(batches),
                            Integer.MAX_VALUE,
                            DamagedSegment.Kind.WRONG_CHECKSUM);
            segment.flipChecksum();
            onDamaged(target, segment);
        }
    }

    private void damageStateFile(Target target) {
        List<Path> files = new ArrayList<>();
        files.add(target.logDir().resolve(OffsetCheckpoint.RECOVERY_POINT.fileName()));
        files.add(target.logDir().resolve(OffsetCheckpoint.HIGH_WATERMARK.fileName()));
        files.add(target.directory.resolve(EpochCheckpoint.FILE_NAME));
        files.addAll(target.filesOf(SegmentFiles.Kind.PRODUCER_SNAPSHOT));
        Path file = any(files);
        if (target.node.machine.disk().peek(file) instanceof byte[] content
                && content.length > 0
                && stateFiles.stream().noneMatch(each -> each.is(target.node, file))) {
            stateFiles.add(new DamagedStateFile(target.node, file, content, random));
            note(RecoveryEvent.AUXILIARY_FILE_DAMAGED, target, file);
        }
    }

    public void onHit(ClusterNode node, TopicPartition partition) {
        hit.add(Map.entry(node.id, partition));
    }

    /// Whether a file of this replica has been changed or deleted at any time.
    public boolean hasEverHit(ClusterNode node, TopicPartition partition) {
        return hit.contains(Map.entry(node.id, partition));
    }

    /// The checks of tiered topics read the segments themselves.
    private boolean isTiered() {
        return cluster.setup.topicConfigs.containsKey("remote.storage.enable");
    }

    private void damage(Disk disk, Target target) throws IOException {
        boolean isClean = disk.exists(target.logDir().resolve(CLEAN_SHUTDOWN));
        if (LogStartCopy.read(disk, target.logDir()) != null && random.nextInt(4) == 0) {
            changeLogStartDigit(disk, target);
            return;
        }
        boolean isLocal = !isTiered();
        // Few logs of a short run have an earlier epoch or a segment to lose, so those that do get
        // more of these faults.
        if (cluster.setup.isShortRun()
                && isLocal
                && ((random.nextBoolean() && loseAnySegment(disk, target))
                        || (random.nextInt(3) > 0
                                && restoreEpochFile(disk, target, random.nextLong())))) {
            return;
        }
        int choice = random.nextInt(8);
        if (choice < 2) {
            damageAuxiliaryFile(disk, target, isLocal, isClean);
        } else if (choice < 4 || !isLocal) {
            shortenLog(disk, target, isClean);
        } else if (choice < 7 || !ClusterPlan.TOPICS.contains(target.partition.name.topic())) {
            damageSegment(disk, target, isClean);
        } else {
            deleteOldestSegment(disk, target);
        }
    }

    /// Flips a bit in the last offset of the checkpoint, which mostly leaves a valid number.
    private void changeLogStartDigit(Disk disk, Target target) throws IOException {
        Path file = target.logDir().resolve(OffsetCheckpoint.LOG_START.fileName());
        long position = disk.sizeBytes(file) - 2;
        target.node.machine.disk().flipBit(file, 8 * position + random.nextInt(3));
        note(RecoveryEvent.AUXILIARY_FILE_DAMAGED, target, file + " at byte " + position);
    }

    /// Deletes or shortens a checkpoint, an index or a producer snapshot, which loses no record.
    /// Also restores an earlier leader epoch checkpoint, if there is one.
    private void damageAuxiliaryFile(Disk disk, Target target, boolean isLocal, boolean isClean)
            throws IOException {
        long baseOffset = ReplicaFiles.baseOffset(any(target.segments()));
        List<Path> files =
                new ArrayList<>(
                        List.of(
                                SegmentFiles.path(
                                        target.directory,
                                        baseOffset,
                                        SegmentFiles.Kind.OFFSET_INDEX),
                                SegmentFiles.path(
                                        target.directory, baseOffset, SegmentFiles.Kind.TIME_INDEX),
                                target.logDir().resolve(OffsetCheckpoint.RECOVERY_POINT.fileName()),
                                target.logDir()
                                        .resolve(OffsetCheckpoint.HIGH_WATERMARK.fileName())));
        Path logStarts = target.logDir().resolve(OffsetCheckpoint.LOG_START.fileName());
        if (isLocal) {
            files.addAll(List.of(logStarts, target.directory.resolve(EpochCheckpoint.FILE_NAME)));
            files.addAll(target.filesOf(SegmentFiles.Kind.PRODUCER_SNAPSHOT));
        }
        // After a crash, a shortened transaction index exposes aborted records until the scrub.
        if (isLocal && isClean) {
            files.addAll(target.filesOf(SegmentFiles.Kind.TRANSACTION_INDEX));
        }
        Path file = any(files);
        if (!disk.exists(file)) {
            return;
        }
        if (file.equals(logStarts)) {
            cluster.durability.onLogStartsLost(target.node);
        }
        long sizeBytes = random.nextBoolean() ? -1 : random.nextLong(disk.sizeBytes(file) + 1);
        if (sizeBytes < 0) {
            disk.delete(file);
        } else {
            DamagedSegment.truncate(disk, file, sizeBytes);
        }
        note(RecoveryEvent.AUXILIARY_FILE_DAMAGED, target, file + " to " + sizeBytes + " bytes");
        if (isLocal) {
            boolean _ = restoreEpochFile(disk, target, sizeBytes);
        }
    }

    /// See [OutdatedEpochFile#restore].
    private boolean restoreEpochFile(Disk disk, Target target, long draw) throws IOException {
        // Without a manifest, a clean start takes a single contradicting batch for damage.
        if (disk.exists(target.logDir().resolve(CLEAN_SHUTDOWN))
                && !disk.exists(target.logDir().resolve(LogManifest.FILE_NAME))) {
            return false;
        }
        boolean isRestored = OutdatedEpochFile.restore(disk, target.directory, draw);
        if (isRestored) {
            note(RecoveryEvent.AUXILIARY_FILE_DAMAGED, target, "outdated leader epochs");
        }
        return isRestored;
    }

    /// After a crash, only a cut within a batch is certain to be noticed.
    private void shortenLog(Disk disk, Target target, boolean isClean) throws IOException {
        Path last = target.segments().getLast();
        List<StoredBatch> tail = target.batchesIn(last);
        if (isClean && (tail.isEmpty() || random.nextInt(3) == 0)) {
            disk.deleteTree(target.directory);
            target.partition.onDiskReplaced(target.node);
            note(RecoveryEvent.LOG_SHORTENED, target, "the directory is deleted");
        } else if (!tail.isEmpty()) {
            StoredBatch batch = any(tail);
            DamagedSegment.truncate(
                    disk,
                    last,
                    isClean && random.nextBoolean()
                            ? batch.position()
                            : random.nextInt(batch.position() + 1, batch.end()));
            target.partition.exposure.onShortened(target.node.id, batch.gapOffset());
            note(RecoveryEvent.LOG_SHORTENED, target, batch);
        }
    }

    private void damageSegment(Disk disk, Target target, boolean isClean) throws IOException {
        StoredBatch batch = any(target.batches);
        List<DamagedSegment.Kind> kinds = new ArrayList<>(List.of(DamagedSegment.Kind.values()));
        boolean mayEmptyOldest = batch.position() == 0 && mayBecomeLogStart(target, batch.file());
        if (!isClean || mayEmptyOldest || batch.file().equals(target.segments().getLast())) {
            kinds.remove(DamagedSegment.Kind.SHORTENED);
        }
        kinds.remove(DamagedSegment.Kind.LOST);
        DamagedSegment.Kind kind = any(kinds);
        if (mayLose(disk, target, batch.file()) && random.nextInt(isClean ? 4 : 2) == 0) {
            lose(disk, target, batch.file());
        } else {
            inflict(disk, target, batch, kind);
        }
    }

    /// @return false if the log has no segment whose loss the broker must notice
    private boolean loseAnySegment(Disk disk, Target target) throws IOException {
        List<Path> losable = new ArrayList<>();
        for (Path segment : target.batches.stream().map(StoredBatch::file).distinct().toList()) {
            if (mayLose(disk, target, segment)) {
                losable.add(segment);
            }
        }
        if (!losable.isEmpty()) {
            lose(disk, target, any(losable));
        }
        return !losable.isEmpty();
    }

    private void lose(Disk disk, Target target, Path segment) throws IOException {
        inflict(disk, target, target.batchesIn(segment).getFirst(), DamagedSegment.Kind.LOST);
    }

    private void inflict(Disk disk, Target target, StoredBatch first, DamagedSegment.Kind kind)
            throws IOException {
        int limit = target.batchesIn(first.file()).getLast().end();
        var segment = new DamagedSegment(target.node, target.partition.name, first, limit, kind);
        segment.inflict(disk);
        onDamaged(target, segment);
    }

    private boolean mayLose(Disk disk, Target target, Path segment) throws IOException {
        return isInInventory(disk, target, segment) && !mayBecomeLogStart(target, segment);
    }

    /// Whether the log may start after a lost segment, which [#deleteOldestSegment] covers. In the
    /// only replica, DeleteRecords can make any segment the oldest before it is restored.
    private boolean mayBecomeLogStart(Target target, Path segment) {
        PartitionRegistration partition =
                Replicas.of(cluster.state.image()).get(target.partition.name);
        return segment.equals(target.batches.getFirst().file())
                || partition == null
                || partition.replicas().size() == 1;
    }

    private static boolean isInInventory(Disk disk, Target target, Path segment)
            throws IOException {
        return disk.exists(SegmentInventory.file(target.directory))
                && SegmentInventory.read(disk, target.directory)
                        .expects(ReplicaFiles.baseOffset(segment));
    }

    private void onDamaged(Target target, DamagedSegment segment) {
        segments.add(segment);
        target.batches.stream()
                .filter(segment::hits)
                .forEach(each ->
                        target.partition.exposure.onDamaged(
                                target.node.id, each.baseOffset(), each.gapOffset()));
        note(RecoveryEvent.SEGMENT_DAMAGED, target, segment);
    }

    /// Deletes a segment with its indexes, as operators do to free a disk.
    private void deleteOldestSegment(Disk disk, Target target) throws IOException {
        List<Path> files = target.segments();
        if (files.getFirst().equals(target.batches.getLast().file())) {
            return;
        }
        long nextOffset = ReplicaFiles.baseOffset(files.get(1));
        cluster.durability.discardBefore(target.partition, nextOffset);
        if (isInInventory(disk, target, files.getFirst())) {
            // The broker notices the loss, and may need the operator if no replica has the records.
            StoredBatch.between(
                            target.node.machine.disk(),
                            target.directory,
                            ReplicaFiles.baseOffset(files.getFirst()),
                            nextOffset)
                    .stream()
                    .findFirst()
                    .map(first ->
                            new DamagedSegment(
                                    target.node,
                                    target.partition.name,
                                    first,
                                    first.end(),
                                    DamagedSegment.Kind.LOST))
                    .ifPresent(segment -> onDamaged(target, segment));
        }
        for (SegmentFiles.Kind kind : SegmentFiles.Kind.values()) {
            disk.delete(
                    SegmentFiles.path(
                            target.directory, ReplicaFiles.baseOffset(files.getFirst()), kind));
        }
        note(RecoveryEvent.SEGMENTS_DELETED_BY_HAND, target, files.getFirst());
    }

    private void note(RecoveryEvent event, Target target, Object detail) {
        onHit(target.node, target.partition.name);
        target.partition.onDamaged(target.node.id);
        cluster.events.count(event);
        cluster.note("%s in %s of %s: %s".formatted(event, target.directory, target.node, detail));
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
