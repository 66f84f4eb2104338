package dev.odradek.broker.coordinator;

import dev.odradek.base.task.Tasks;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.ConsumerGroupConfig;
import dev.odradek.broker.config.ThreadCounts;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.table.GroupSettings;
import dev.odradek.broker.config.table.OffsetSettings;
import dev.odradek.broker.config.table.ShareGroupSettings;
import dev.odradek.groups.GroupCoordinatorSettings;
import dev.odradek.groups.GroupCoordinatorShard;
import dev.odradek.groups.GroupOperations;
import dev.odradek.groups.GroupRecordCodec;
import dev.odradek.groups.assignor.Assignor;
import dev.odradek.groups.assignor.RangeAssignor;
import dev.odradek.groups.assignor.ShareAssignor;
import dev.odradek.groups.assignor.UniformAssignor;
import dev.odradek.groups.classic.ClassicGroupSettings;
import dev.odradek.groups.consumer.ConsumerGroupSettings;
import dev.odradek.groups.consumer.ConsumerGroups;
import dev.odradek.groups.consumer.MigrationPolicy;
import dev.odradek.groups.heartbeat.HeartbeatTimes;
import dev.odradek.groups.heartbeat.TopicsView;
import dev.odradek.groups.offsets.CommittedOffsetSettings;
import dev.odradek.groups.share.ShareSettings;
import dev.odradek.groups.sharestate.ShareStates;
import dev.odradek.groups.streams.StreamsSettings;
import dev.odradek.groups.streams.StreamsTopicCreator;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.compress.Compression;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Builds the group coordinator from the broker settings.
public final class GroupCoordinator {
    private static final Logger log = LoggerFactory.getLogger(GroupCoordinator.class);
    private static final String KAFKA_ASSIGNOR_PACKAGE =
            "org.apache.kafka.coordinator.group.assignor.";

    private GroupCoordinator() {}

    /// The cluster services that groups depend on. Each reflects the current state on every call.
    ///
    /// @param configOf the effective config of a consumer group, by group ID
    /// @param shareConfigOf the effective config of a share group, by group ID
    /// @param permissions determines which topics a member may describe
    /// @param streams the settings and plug-ins of streams groups
    /// @param internalTopics creates the internal topics of streams groups
    public record Cluster(
            Supplier<TopicsView> topics,
            Function<String, ConsumerGroupConfig> configOf,
            Function<String, ConsumerGroupConfig> shareConfigOf,
            TopicPermissions permissions,
            ShareStates shareStates,
            StreamsSettings streams,
            StreamsTopicCreator internalTopics) {}

    /// @param assignors the consumer group assignors, the default first
    /// @param shareAssignor the assignor of all share groups
    /// @param random generates the IDs of new members
    /// @param patterns resolves regular expressions; owned by the caller
    /// @param meters counts the events of all groups
    public static CoordinatorRuntime<GroupCoordinatorShard> open(
            BrokerConfig config,
            Clock clock,
            Tasks tasks,
            CoordinatorBudget budget,
            RandomGenerator random,
            Cluster cluster,
            List<Assignor> assignors,
            ShareAssignor shareAssignor,
            PatternSearches patterns,
            GroupMeters meters) {
        GroupCoordinatorSettings settings = settings(config, cluster, assignors, shareAssignor);
        var dependencies =
                new ConsumerGroups.Dependencies(
                        cluster.topics(),
                        new TopicRegexSearch(patterns, cluster.topics(), cluster.permissions()));
        return new CoordinatorRuntime<>(
                new CoordinatorRuntime.Definition<>(
                        CoordinatorType.GROUP,
                        CoordinatorType.GROUP.partitionCount(config),
                        "group-coordinator",
                        new ThreadCounts(config, tasks.processors()).groupShards(),
                        GroupOperations.of(settings),
                        shard ->
                                new GroupCoordinatorShard(
                                        settings,
                                        shard,
                                        dependencies,
                                        cluster.shareStates(),
                                        cluster.internalTopics(),
                                        () -> memberIdSuffix(random),
                                        meters),
                        GroupRecordCodec.INSTANCE,
                        new ShardSettings(
                                compression(config),
                                config.get(OffsetSettings.OFFSETS_LOAD_BUFFER_SIZE),
                                config.get(OffsetSettings.OFFSETS_COMMIT_TIMEOUT_MS))),
                clock,
                tasks,
                budget);
    }

    private static GroupCoordinatorSettings settings(
            BrokerConfig config,
            Cluster cluster,
            List<Assignor> assignors,
            ShareAssignor shareAssignor) {
        return new GroupCoordinatorSettings(
                new ClassicGroupSettings(
                        config.get(GroupSettings.GROUP_INITIAL_REBALANCE_DELAY_MS),
                        config.get(GroupSettings.GROUP_MAX_SIZE),
                        config.get(GroupSettings.GROUP_MIN_SESSION_TIMEOUT_MS),
                        config.get(GroupSettings.GROUP_MAX_SESSION_TIMEOUT_MS)),
                new ConsumerGroupSettings(
                        config.get(GroupSettings.GROUP_CONSUMER_MAX_SIZE),
                        assignors,
                        MigrationPolicy.of(
                                config.get(GroupSettings.GROUP_CONSUMER_MIGRATION_POLICY)),
                        config.get(GroupSettings.GROUP_CONSUMER_REGEX_REFRESH_INTERVAL_MS),
                        groupId -> times(cluster.configOf().apply(groupId))),
                shareSettings(config, cluster, shareAssignor),
                cluster.streams(),
                new CommittedOffsetSettings(
                        config.get(OffsetSettings.OFFSET_METADATA_MAX_BYTES),
                        TimeUnit.MINUTES.toMillis(
                                config.get(OffsetSettings.OFFSETS_RETENTION_MINUTES)),
                        config.get(OffsetSettings.OFFSETS_RETENTION_CHECK_INTERVAL_MS)));
    }

    private static ShareSettings shareSettings(
            BrokerConfig config, Cluster cluster, ShareAssignor assignor) {
        return new ShareSettings(
                config.get(ShareGroupSettings.GROUP_SHARE_MAX_SIZE),
                config.get(ShareGroupSettings.GROUP_SHARE_INITIALIZE_RETRY_INTERVAL_MS),
                assignor,
                groupId -> times(cluster.shareConfigOf().apply(groupId)));
    }

    private static HeartbeatTimes times(ConsumerGroupConfig config) {
        return new HeartbeatTimes(
                config.sessionTimeoutMs(),
                config.heartbeatIntervalMs(),
                config.assignmentIntervalMs());
    }

    /// Returns whether `name` selects the assignor, either by its short name or by the name of
    /// Kafka's class.
    private static boolean isNamed(Assignor assignor, String name) {
        return name.equals(assignor.name())
                || name.equals(KAFKA_ASSIGNOR_PACKAGE + assignor.getClass().getSimpleName());
    }

    /// Returns the assignors that members may choose, the default first. Of several assignors with
    /// the same name, only the first is used.
    ///
    /// @param loadCustom instantiates a custom assignor from its class name
    /// @throws InvalidSettingException if a configured assignor does not exist
    public static List<Assignor> assignors(
            BrokerConfig config, Function<String, Assignor> loadCustom) {
        List<Assignor> builtIn = List.of(new UniformAssignor(), new RangeAssignor());
        List<Assignor> assignors = new ArrayList<>();
        for (String name : config.get(GroupSettings.GROUP_CONSUMER_ASSIGNORS)) {
            Assignor assignor =
                    builtIn.stream()
                            .filter(each -> isNamed(each, name))
                            .findFirst()
                            .orElseGet(() -> loadCustom.apply(name));
            if (assignors.stream().anyMatch(earlier -> earlier.name().equals(assignor.name()))) {
                log.warn(
                        "Ignoring {} in {} because an earlier assignor is also named {}. Kafka 4.4 would refuse to start: remove or rename one of them",
                        name,
                        GroupSettings.GROUP_CONSUMER_ASSIGNORS,
                        assignor.name());
                continue;
            }
            if (!builtIn.contains(assignor)
                    && builtIn.stream().anyMatch(each -> each.name().equals(assignor.name()))) {
                log.warn(
                        "Using {} in {} instead of the built-in assignor {}, whose name it has. Kafka 4.4 would refuse to start: rename it",
                        name,
                        GroupSettings.GROUP_CONSUMER_ASSIGNORS,
                        assignor.name());
            }
            assignors.add(assignor);
        }
        return assignors;
    }

    private static Codec compression(BrokerConfig config) {
        Compression compression =
                Compression.of(config.get(OffsetSettings.OFFSETS_TOPIC_COMPRESSION_CODEC));
        return compression == null ? Codec.NONE : Codec.of(compression);
    }

    /// Returns a random version 4 UUID as text, as in Kafka's member IDs. Called by all coordinator
    /// queues.
    private static String memberIdSuffix(RandomGenerator random) {
        long most;
        long least;
        synchronized (random) {
            most = random.nextLong();
            least = random.nextLong();
        }
        return new UUID((most & ~0xf000L) | 0x4000L, (least & (-1L >>> 2)) | Long.MIN_VALUE)
                .toString();
    }
}
