package dev.odradek.broker.simulation.workload.mirror;

import static dev.odradek.broker.simulation.workload.mirror.SourceCluster.BROKERS;
import static dev.odradek.broker.simulation.workload.mirror.SourceCluster.FRAGILE;
import static dev.odradek.broker.simulation.workload.mirror.SourceCluster.REPARTITION;
import static dev.odradek.broker.simulation.workload.mirror.SourceCluster.STEP_MS_MAX;
import static java.util.Objects.requireNonNull;

import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.workload.mirror.SourceBatch.Kind;
import dev.odradek.broker.simulation.workload.mirror.SourceCluster.Topic;
import java.util.SplittableRandom;

/// The events in a [SourceCluster] that endanger a copy: elections, deleted and withheld records,
/// changed configs and recreated topics.
final class SourceFaults {
    static final long SLOW_MS_MAX = 3_000;

    private static final long FOLLOWER_DELAY_MS_MAX = 1_500;
    private static final long SHORT_TOMBSTONE_MS = 2_500;
    private static final long DEFAULT_TOMBSTONE_MS = 86_400_000;

    /// How long a recreated topic stays empty if fetches have no topic ID. `mirroring.md` states
    /// this limit.
    private static final long REFILL_MS = 1_100;

    private final SourceCluster source;
    private final SimCluster target;
    private final SplittableRandom random;
    private boolean hasCauseToHalt;
    private boolean hasEndedCompaction;
    private long refillAtMs = Long.MIN_VALUE;

    /// Whether [SourceCluster#FRAGILE] has begun to remove tombstones sooner. It then never returns
    /// to keeping them longer, because a copier can miss both changes, as `mirroring.md` states.
    private boolean isTightened;

    SourceFaults(SourceCluster source, SimCluster target, SplittableRandom random) {
        this.source = source;
        this.target = target;
        this.random = random;
    }

    boolean hasCauseToHalt() {
        return hasCauseToHalt;
    }

    boolean hasEndedCompaction() {
        return hasEndedCompaction;
    }

    /// Whether the topic was just recreated, and must still stay empty.
    boolean awaitsRefill(String topic) {
        return topic.equals(FRAGILE) && target.clock.monotonicMs() < refillAtMs;
    }

    /// Returns the `delete.retention.ms` of a new topic.
    long chooseTombstoneMs(String topic, boolean isCompacted) {
        boolean isShort = isCompacted && topic.equals(FRAGILE) && random.nextBoolean();
        hasCauseToHalt |= isShort;
        return isShort ? SHORT_TOMBSTONE_MS : DEFAULT_TOMBSTONE_MS;
    }

    void elect(SourceLog log) {
        log.elect(random.nextInt(BROKERS), random.nextInt(3));
        target.operator.schedule(
                random.nextLong(FOLLOWER_DELAY_MS_MAX), () -> log.highWatermark = log.end);
        source.onChanged("clean election with high watermark " + log.highWatermark, log);
    }

    void clean(Topic topic, SourceLog log) {
        if (topic.isCompacted()) {
            log.compact(target.clock.wallMs(), topic.tombstoneMs());
        } else {
            long copied =
                    target.durability.of(log.name).map(each -> each.lineage.committed()).orElse(0L);
            log.deleteBefore(copied - (random.nextInt(4) == 0 ? 0 : random.nextInt(30)));
        }
        source.onChanged("cleaned", log);
    }

    /// Deletes records that may not be copied yet, where that is no cause to halt.
    void purge(Topic topic, SourceLog log) {
        if (topic.name().equals(REPARTITION) || (!source.isOld && random.nextInt(3) == 0)) {
            source.endTransactions(log);
            source.grow(log.name);
            log.deleteBefore(log.highWatermark - random.nextInt(6));
            source.onChanged("purged", log);
        }
    }

    /// Withholds the records of a partition for a while. If it is compacted, its tombstones may
    /// expire meanwhile.
    void slowDown(Topic topic, SourceLog log) {
        if (!topic.name().equals(FRAGILE) || !topic.isCompacted()) {
            if (random.nextInt(3) == 0) {
                withhold(log, random.nextLong(SLOW_MS_MAX));
            }
            return;
        }
        if (target.clock.monotonicMs() < log.withheldUntilMs || source.idle.contains(log.name)) {
            return;
        }
        long expiryMs = SHORT_TOMBSTONE_MS + STEP_MS_MAX;
        withhold(log, expiryMs + (random.nextBoolean() ? 1 : random.nextLong(3 * SLOW_MS_MAX)));
        source.grow(log.name);
        source.grow(log.name);
        clean(topic, log);
        // Further writes would replace the tombstones.
        source.idle.add(log.name);
        target.operator.schedule(expiryMs, () -> expireTombstones(log));
    }

    private void withhold(SourceLog log, long durationMs) {
        log.withheldUntilMs =
                Math.max(log.withheldUntilMs, target.clock.monotonicMs() + durationMs);
        source.onChanged("withheld for " + durationMs + " ms", log);
    }

    /// Cleans a log of [SourceCluster#FRAGILE] with a short retention, which begins just before or
    /// ends just after.
    private void expireTombstones(SourceLog log) {
        source.idle.remove(log.name);
        Topic topic = requireNonNull(source.topics.get(FRAGILE));
        if (source.isFrozen() || !topic.isCompacted() || !topic.logs().contains(log)) {
            return;
        }
        if (topic.tombstoneMs() > SHORT_TOMBSTONE_MS) {
            tighten(topic);
        }
        clean(requireNonNull(source.topics.get(FRAGILE)), log);
        relax(requireNonNull(source.topics.get(FRAGILE)));
    }

    void changeConfigs(Topic topic) {
        if (!topic.name().equals(FRAGILE)) {
            configure(topic, topic.isCompacted(), DEFAULT_TOMBSTONE_MS * random.nextInt(1, 4));
        } else if (random.nextBoolean()) {
            tighten(topic);
        } else {
            relax(topic);
        }
    }

    private void tighten(Topic topic) {
        hasCauseToHalt = true;
        isTightened = true;
        configure(topic, true, SHORT_TOMBSTONE_MS);
    }

    private void relax(Topic topic) {
        if (isTightened) {
            return;
        }
        if (random.nextBoolean()) {
            configure(topic, topic.isCompacted(), DEFAULT_TOMBSTONE_MS);
        } else {
            hasEndedCompaction |= topic.isCompacted();
            configure(topic, false, topic.tombstoneMs());
        }
    }

    private void configure(Topic topic, boolean isCompacted, long tombstoneMs) {
        source.topics.put(
                topic.name(),
                new Topic(topic.name(), topic.id(), isCompacted, tombstoneMs, topic.logs()));
        target.events.count(MirrorEvent.SOURCE_CONFIG_CHANGED);
        target.note(
                "configured: %s of the source, compacted: %s, delete.retention.ms: %d"
                        .formatted(topic.name(), isCompacted, tombstoneMs));
    }

    void loseRecords(Topic topic, SourceLog log) {
        hasCauseToHalt = true;
        switch (random.nextInt(5)) {
            case 0 -> {
                source.onChanged("deleted", log);
                topic.logs().forEach(each -> source.offsets.remove(each.name));
                if (source.isOld || source.redirects) {
                    refillAtMs = target.clock.monotonicMs() + REFILL_MS;
                    target.operator.schedule(REFILL_MS, () -> refill(log));
                }
                source.create(topic.name(), topic.isCompacted());
            }
            case 1, 2 -> {
                source.write(log);
                source.endTransactions(log);
                log.deleteBefore(log.end);
                source.onChanged("expired", log);
            }
            default -> {
                log.electUncleanly(random.nextInt(BROKERS), random.nextInt(1, 4));
                source.onChanged("unclean election", log);
            }
        }
        source.grow(log.name);
    }

    /// Writes to the successor of a deleted log. It may then start after the end of the copy, like
    /// a log whose records have expired.
    private void refill(SourceLog deleted) {
        if (source.isFrozen()
                || !(source.log(FRAGILE, deleted.name.partition()) instanceof SourceLog log)) {
            return;
        }
        source.grow(log.name);
        if (random.nextBoolean() && !awaitsRefill(FRAGILE) && !source.idle.contains(log.name)) {
            log.end = Math.max(log.end, deleted.end + 1);
            source.append(log, Kind.PLAIN, -1);
            source.endTransactions(log);
            log.deleteBefore(deleted.end + 1);
            source.onChanged("expired", log);
        }
    }
}
