package dev.odradek.broker.console.cluster;

import dev.odradek.broker.console.cluster.GroupBatches.Source;
import dev.odradek.broker.console.cluster.GroupListing.Item;
import dev.odradek.broker.console.json.ConsoleException;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.TopicImage;
import dev.odradek.wire.AlterShareGroupOffsetsMessages;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeShareGroupOffsetsRequest;
import dev.odradek.wire.message.DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestGroup;
import dev.odradek.wire.message.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseGroup;
import dev.odradek.wire.message.OffsetCommitRequest;
import dev.odradek.wire.message.OffsetCommitRequest.OffsetCommitRequestPartition;
import dev.odradek.wire.message.OffsetCommitRequest.OffsetCommitRequestTopic;
import dev.odradek.wire.message.OffsetFetchRequest;
import dev.odradek.wire.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import dev.odradek.wire.message.OffsetFetchResponse;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads and sets the committed offsets of groups, or the start offsets of share groups.
public record GroupOffsetsClient(NodeRequests requests, Supplier<ClusterImage> image) {
    private static final String NO_MEMBER = "";
    private static final int NO_GENERATION = -1;
    private static final int NO_EPOCH = -1;

    static final Comparator<TopicPartition> ORDER =
            Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

    /// The position of a group in a partition.
    ///
    /// @param lag the lag that the coordinator reports for a share group, where records after the
    ///   offset may already be acknowledged; otherwise null
    public record Position(long offset, @Nullable Long lag) {
        /// The position in a partition whose offset is missing or unavailable.
        static final Position NONE = new Position(-1, null);
    }

    /// The response of one coordinator, by group ID.
    record Fetched(
            Map<String, SortedMap<TopicPartition, Position>> positions,
            Map<String, ConsoleException> errors) {
        Fetched() {
            this(new HashMap<>(), new HashMap<>());
        }

        /// Whether a group lacks its positions although it exists and the user may describe it.
        boolean isIncomplete() {
            return errors.values().stream()
                    .anyMatch(error ->
                            !error.is(ErrorCode.GROUP_ID_NOT_FOUND)
                                    && !error.is(ErrorCode.GROUP_AUTHORIZATION_FAILED));
        }

        /// @throws ConsoleException if the coordinator returned an error for the group
        SortedMap<TopicPartition, Position> of(String id) {
            ConsoleException error = errors.get(id);
            if (error != null) {
                throw error;
            }
            return positions.getOrDefault(id, new TreeMap<>(ORDER));
        }

        private void add(
                String id,
                short code,
                @Nullable String message,
                SortedMap<TopicPartition, Position> found) {
            ErrorCode error = ErrorCode.of(code);
            if (error == ErrorCode.NONE) {
                positions.put(id, found);
            } else {
                errors.put(id, CoordinatorErrors.of(error, message));
            }
        }
    }

    /// Returns the positions of one group.
    public SortedMap<TopicPartition, Position> of(ConsoleUser user, Item group) {
        return of(user, Source.of(group), List.of(group.id())).of(group.id());
    }

    /// Returns the positions of several groups.
    ///
    /// @throws ConsoleException if there is no response
    Fetched of(ConsoleUser user, Source source, List<String> ids) {
        return source.isShare()
                ? ofShareGroups(user, source.coordinator(), ids)
                : committed(user, source.coordinator(), ids);
    }

    private Fetched committed(ConsoleUser user, int coordinator, List<String> ids) {
        var request = new OffsetFetchRequest();
        ids.forEach(id ->
                request.groups()
                        .add(
                                new OffsetFetchRequestGroup()
                                        .groupId(id)
                                        .memberId(null)
                                        .memberEpoch(NO_GENERATION)
                                        .topics(null)));
        return read(
                requests.callBroker(coordinator, user, Apis.OFFSET_FETCH, request), image.get());
    }

    static Fetched read(OffsetFetchResponse response, ClusterImage image) {
        var committed = new Fetched();
        for (var group : response.groups()) {
            var offsets = new TreeMap<TopicPartition, Position>(ORDER);
            for (var topic : group.topics()) {
                String name = name(topic.name(), topic.topicId(), image);
                for (var partition : topic.partitions()) {
                    if (name != null && partition.errorCode() == ErrorCode.NONE.code()) {
                        offsets.put(
                                new TopicPartition(name, partition.partitionIndex()),
                                new Position(partition.committedOffset(), null));
                    }
                }
            }
            committed.add(group.groupId(), group.errorCode(), null, offsets);
        }
        return committed;
    }

    /// Resolves the topic name, because newer OffsetFetch versions identify topics only by ID.
    /// Returns null if the topic was deleted.
    private static @Nullable String name(String name, Uuid id, ClusterImage image) {
        if (!name.isEmpty()) {
            return name;
        }
        TopicImage topic = image.topics().topic(id);
        return topic == null ? null : topic.name();
    }

    private Fetched ofShareGroups(ConsoleUser user, int coordinator, List<String> ids) {
        var request = new DescribeShareGroupOffsetsRequest();
        for (String id : ids) {
            request.groups()
                    .add(new DescribeShareGroupOffsetsRequestGroup().groupId(id).topics(null));
        }
        var response =
                requests.callBroker(coordinator, user, Apis.DESCRIBE_SHARE_GROUP_OFFSETS, request);
        var positions = new Fetched();
        for (var group : response.groups()) {
            positions.add(
                    group.groupId(), group.errorCode(), group.errorMessage(), positions(group));
        }
        return positions;
    }

    private static SortedMap<TopicPartition, Position> positions(
            DescribeShareGroupOffsetsResponseGroup found) {
        var offsets = new TreeMap<TopicPartition, Position>(ORDER);
        for (var topic : found.topics()) {
            for (var partition : topic.partitions()) {
                var id = new TopicPartition(topic.topicName(), partition.partitionIndex());
                if (partition.errorCode() == ErrorCode.TOPIC_AUTHORIZATION_FAILED.code()) {
                    continue;
                }
                if (partition.errorCode() != ErrorCode.NONE.code()) {
                    // Omitting the partition would make the group's total look exact.
                    offsets.put(id, Position.NONE);
                } else if (partition.startOffset() >= 0) {
                    offsets.put(
                            id,
                            new Position(
                                    partition.startOffset(),
                                    partition.lag() < 0 ? null : (Long) partition.lag()));
                }
            }
        }
        return offsets;
    }

    /// Sets the offsets of a group without members.
    ///
    /// @throws ConsoleException if an offset cannot be set
    public void set(ConsoleUser user, Item group, Map<TopicPartition, Long> offsets) {
        if (group.type().equals("share")) {
            setShareGroup(user, group, offsets);
            return;
        }
        var topics = new LinkedHashMap<String, OffsetCommitRequestTopic>();
        offsets.forEach((partition, offset) ->
                topics.computeIfAbsent(
                                partition.topic(),
                                name -> new OffsetCommitRequestTopic().name(name).topicId(id(name)))
                        .partitions()
                        .add(
                                new OffsetCommitRequestPartition()
                                        .partitionIndex(partition.partition())
                                        .committedOffset(offset)
                                        .committedLeaderEpoch(NO_EPOCH)
                                        .committedMetadata("")));
        var request =
                new OffsetCommitRequest()
                        .groupId(group.id())
                        .memberId(NO_MEMBER)
                        .generationIdOrMemberEpoch(NO_GENERATION);
        request.topics().addAll(topics.values());
        var response = requests.callBroker(group.coordinator(), user, Apis.OFFSET_COMMIT, request);
        for (var topic : response.topics()) {
            for (var partition : topic.partitions()) {
                check(group, partition.errorCode(), null);
            }
        }
    }

    private Uuid id(String topic) {
        TopicImage found = image.get().topics().topic(topic);
        return found == null ? Uuid.ZERO : found.id();
    }

    private void setShareGroup(ConsoleUser user, Item group, Map<TopicPartition, Long> offsets) {
        var request = AlterShareGroupOffsetsMessages.request(group.id(), offsets);
        var response =
                requests.callBroker(
                        group.coordinator(), user, Apis.ALTER_SHARE_GROUP_OFFSETS, request);
        check(group, response.errorCode(), response.errorMessage());
        for (var topic : response.responses()) {
            for (var partition : topic.partitions()) {
                check(group, partition.errorCode(), partition.errorMessage());
            }
        }
    }

    private static void check(Item group, short code, @Nullable String message) {
        ErrorCode error = ErrorCode.of(code);
        if (error == ErrorCode.UNKNOWN_MEMBER_ID || error == ErrorCode.NON_EMPTY_GROUP) {
            throw ConsoleException.of(
                    error,
                    "Group "
                            + group.id()
                            + " has active members; stop them before resetting offsets");
        }
        CoordinatorErrors.check(code, message);
    }
}
