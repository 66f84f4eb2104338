package dev.odradek.broker.tier.topic;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.client.topic.TopicLeader;
import dev.odradek.broker.client.topic.TopicPoller;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegments;
import dev.odradek.metadata.TopicImage;
import dev.odradek.metadata.TopicsImage;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The shards of the current incarnation of `__remote_log_metadata`. Decides which partitions they
/// follow, and publishes the segments of those that are assigned or in custody.
///
/// A partition is in custody if this broker leads its shard, it has segments, and it is absent from
/// the latest image.
@OwnedBy("the catalog's queue, except for the methods that say otherwise")
final class CatalogState {
    private static final Logger log = LoggerFactory.getLogger(CatalogState.class);

    private final CatalogContext context;
    private final TopicPoller poller;
    private final Runnable onActivity;
    private final Runnable onLocated;
    private final Set<RemotePartitionId> assigned = new LinkedHashSet<>();
    private final Map<RemotePartitionId, RemoteSegments> published = new ConcurrentHashMap<>();
    private final Set<RemotePartitionId> custody = ConcurrentHashMap.newKeySet();

    /// Empty until the topic exists.
    private final List<MetadataShard> shards = new ArrayList<>();

    private ShardRouter router = new ShardRouter(shards);
    private Uuid topicId = Uuid.ZERO;
    private TopicsImage topics = TopicsImage.EMPTY;
    private Consumer<RemotePartitionId> onChange = _ -> {};

    /// @param onActivity called when there may be something to [#trim] or to [#save]
    /// @param onLocated called when [#isLocated] may have become true for a partition
    CatalogState(CatalogContext context, Runnable onActivity, Runnable onLocated) {
        this.context = context;
        this.onActivity = onActivity;
        this.onLocated = onLocated;
        this.poller =
                new TopicPoller(context.client(), () -> shards.stream().map(MetadataShard::reader));
    }

    void onChange(Consumer<RemotePartitionId> listener) {
        onChange = listener;
    }

    /// May be called on any thread.
    @Nullable RemoteSegments segments(RemotePartitionId partition) {
        return published.get(partition);
    }

    /// Returns a live view. May be called on any thread.
    Set<RemotePartitionId> custody() {
        return Collections.unmodifiableSet(custody);
    }

    boolean isOpen() {
        return !shards.isEmpty();
    }

    /// Returns the shard of a partition. The state must be open.
    MetadataShard shardOf(RemotePartitionId partition) {
        return router.shardOf(partition);
    }

    /// Whether the shard of a partition is known.
    boolean isLocated(RemotePartitionId partition) {
        return isOpen() && router.isLocated(partition);
    }

    /// Explains why a call has not completed. The state must be open.
    String problem(RemotePartitionId partition) {
        return router.awaitedBy(partition).problem();
    }

    void assign(RemotePartitionId partition) {
        if (assigned.add(partition) && isOpen()) {
            load(partition);
        }
    }

    private void load(RemotePartitionId partition) {
        MetadataShard shard = shardOf(partition);
        shard.load(partition);
        publish(shard, partition);
    }

    void release(RemotePartitionId partition) {
        if (assigned.remove(partition) && isOpen()) {
            publish(shardOf(partition), partition);
            onActivity.run();
        }
    }

    /// Closes the shards unless they still match the topic, and returns whether it did so.
    boolean closeIfReplaced(@Nullable TopicImage topic) {
        if (!isOpen()
                || (topic != null
                        && topic.id().equals(topicId)
                        && topic.partitions().size() == shards.size())) {
            return false;
        }
        if (topic != null && topic.id().equals(topicId)) {
            log.error(
                    "{} was given more partitions. This broker still finds the existing records, but Kafka brokers will not after a restart. Leave remote.log.metadata.topic.num.partitions unchanged",
                    topic.name());
        } else {
            log.error(
                    "{} was deleted. Remote segments whose metadata was lost with this change cannot be read or deleted",
                    InternalTopics.REMOTE_LOG_METADATA);
        }
        close();
        shards.clear();
        published.clear();
        custody.clear();
        return true;
    }

    /// Opens the shards.
    ///
    /// @param snapshot ignored unless it belongs to this topic
    void open(TopicImage topic, TopicsImage all, @Nullable CatalogSnapshot snapshot) {
        int count = topic.partitions().size();
        List<ReplayState.Saved> saved =
                snapshot != null
                                && snapshot.topicId().equals(topic.id())
                                && snapshot.states().size() == count
                        ? snapshot.states()
                        : Collections.nCopies(count, ReplayState.Saved.EMPTY);
        boolean mayHaveGrown =
                count != context.settings().partitions()
                        || topic.id().equals(topicId)
                        || (snapshot != null && snapshot.states().size() != count);
        router = new ShardRouter(shards);
        topicId = topic.id();
        topics = all;
        for (int i = 0; i < count; i++) {
            int index = i;
            shards.add(
                    MetadataShard.open(
                            context,
                            TopicLeader.of(topic, index),
                            saved.get(index),
                            partition -> isOrphanOf(shards.get(index), partition),
                            () -> onProgress(shards.get(index))));
        }
        if (mayHaveGrown) {
            router.readAll();
        }
        shards.forEach(router::onProgress);
        assigned.forEach(partition -> shardOf(partition).load(partition));
        shards.forEach(this::review);
    }

    /// Applies leader changes of the topic, and the creation and deletion of other topics.
    void update(TopicImage topic, TopicsImage all, boolean hasDeletions) {
        topics = all;
        for (int i = 0; i < shards.size(); i++) {
            MetadataShard shard = shards.get(i);
            var leader = TopicLeader.of(topic, i);
            boolean isNewLeader = !leader.equals(shard.reader().leader());
            if (isNewLeader) {
                shard.onLeader(leader);
            }
            if (isNewLeader || hasDeletions) {
                review(shard);
            }
        }
        for (RemotePartitionId partition : custody) {
            publish(shardOf(partition), partition);
        }
    }

    /// Loads the partitions of a shard that may be in custody.
    private void review(MetadataShard shard) {
        if (!leads(shard)) {
            return;
        }
        shard.reader().sync();
        loadOrphans(shard);
    }

    private void loadOrphans(MetadataShard shard) {
        for (RemotePartitionId partition : shard.state().partitions()) {
            if (isOrphanOf(shard, partition)) {
                shard.load(partition);
                publish(shard, partition);
            }
        }
    }

    private boolean leads(MetadataShard shard) {
        return shard.reader().leader().brokerId() == context.nodeId();
    }

    private boolean isOrphanOf(MetadataShard shard, RemotePartitionId partition) {
        return leads(shard)
                && topics.partition(partition.topicId(), partition.partition()) == null
                && shardOf(partition).equals(shard);
    }

    private void onProgress(MetadataShard shard) {
        if (router.onProgress(shard)) {
            // In a later task, because loading may rewind the reader that is reporting.
            context.queue().tryExecute(this::reroute);
        }
        for (RemotePartitionId partition : shard.state().takeChanged()) {
            publish(shardOf(partition), partition);
        }
        poller.include(shard.reader());
        if (shard.state().recordsSinceSaved() > 0) {
            onActivity.run();
        }
    }

    private void reroute() {
        if (isOpen()) {
            assigned.forEach(this::load);
            shards.forEach(this::loadOrphans);
            onLocated.run();
        }
    }

    private void publish(MetadataShard shard, RemotePartitionId partition) {
        RemoteSegments segments = isLocated(partition) ? shard.state().segments(partition) : null;
        boolean isInCustody =
                segments != null && !segments.isEmpty() && isOrphanOf(shard, partition);
        if (!isInCustody) {
            custody.remove(partition);
        }
        if (segments == null || !(isInCustody || assigned.contains(partition))) {
            published.remove(partition);
            return;
        }
        boolean hasChanged = !segments.equals(published.put(partition, segments));
        if ((isInCustody && custody.add(partition)) || hasChanged) {
            onChange.accept(partition);
        }
    }

    /// Frees the segments of partitions that are no longer needed.
    ///
    /// @param isInUse whether a call for the partition is pending
    void trim(Predicate<RemotePartitionId> isInUse) {
        for (MetadataShard shard : shards) {
            for (RemotePartitionId partition : shard.state().partitions()) {
                boolean mayEnterCustody =
                        isOrphanOf(shard, partition) && shard.state().segments(partition) == null;
                if (!published.containsKey(partition)
                        && !assigned.contains(partition)
                        && !mayEnterCustody
                        && !router.isDisplaced(partition)
                        && !isInUse.test(partition)) {
                    shard.state().unfollow(partition);
                }
            }
        }
    }

    /// Returns a snapshot, or null if fewer than `recordsMin` records were read since the last.
    @Nullable CatalogSnapshot save(long recordsMin) {
        if (shards.stream().mapToLong(shard -> shard.state().recordsSinceSaved()).sum()
                < recordsMin) {
            return null;
        }
        return new CatalogSnapshot(
                topicId, shards.stream().map(shard -> shard.state().save()).toList());
    }

    /// Stops all requests.
    void close() {
        shards.forEach(MetadataShard::close);
    }
}
