package dev.odradek.broker.simulation.workload.group;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.table.GroupSettings;
import dev.odradek.broker.config.table.ShareGroupSettings;
import dev.odradek.broker.config.table.StreamsGroupSettings;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.broker.simulation.node.ClusterState;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The group workload. A group has classic consumers, KIP-848 consumers or a mix of both, or
/// threads of a Streams application, or share consumers. Members join, leave, crash, pause, and are
/// replaced by consumers of the other protocol. Some groups alternate between a Streams application
/// and classic consumers.
final class GroupWork {
    private static final int MEMBERS_MAX = 4;
    private static final int REPARTITIONS_MAX = 4;
    private static final int PROTOCOL_SWITCH_ODDS = 8;
    private static final long CHANGE_MS_MAX = 10_000;
    private static final long PAUSE_MS_MAX = 15_000;
    private static final int CHURN_SPEEDUP = 5;

    private final TaskQueue operator;
    private final ClusterState state;
    private final BrokerConfig config;
    private final List<ClusterClient> clients;
    private final List<String> groupIds;
    private final SplittableRandom random;
    private final LongSupplier nowMs;
    private final boolean hasChurn;
    private final @Nullable Function<String, ShareGroupHistory> shares;
    private final List<TopicPartition> partitions = new ArrayList<>();
    private final List<Group> groups = new ArrayList<>();
    private BooleanSupplier hasNewProtocols = () -> true;
    private int started;
    private boolean ending;

    /// @param groupIds two IDs, of which a run may use only the first
    /// @param shares creates the history of a share group; null if the groups are not share groups
    GroupWork(
            SimCluster cluster,
            List<String> groupIds,
            @Nullable Function<String, ShareGroupHistory> shares) {
        this.operator = cluster.operator;
        this.state = cluster.state;
        this.config = cluster.setup.brokerConfig();
        this.groupIds = groupIds;
        this.clients =
                Stream.generate(cluster::newClient)
                        .limit((long) MEMBERS_MAX * groupIds.size())
                        .toList();
        this.random = cluster.newRandom();
        this.nowMs = cluster.clock::monotonicMs;
        this.shares = shares;
        this.hasChurn = cluster.setup.hasClientChurn;
    }

    /// Starts only classic consumers until `isUpgraded` holds. Must be called before [#begin].
    void useClassicUntil(BooleanSupplier isUpgraded) {
        hasNewProtocols = isUpgraded;
    }

    /// Creates groups with members, and changes their membership at random intervals.
    ///
    /// @param topicCount the number of topics that will be created
    void begin(int topicCount) {
        int count = hasChurn ? groupIds.size() : 1 + random.nextInt(groupIds.size());
        for (int i = 0; i < count; i++) {
            var group =
                    new Group(
                            groupIds.get(i),
                            clients.subList(i * MEMBERS_MAX, (i + 1) * MEMBERS_MAX),
                            ClusterPlan.TOPICS.subList(0, topicCount));
            groups.add(group);
            int members = hasChurn ? MEMBERS_MAX : 1 + random.nextInt(MEMBERS_MAX);
            for (int j = 0; j < members; j++) {
                group.join();
            }
            group.change();
        }
    }

    /// Adds a newly created partition.
    void onPartition(TopicPartition partition) {
        partitions.add(partition);
    }

    /// Kills all members, and drops their histories.
    void abandon() {
        ending = true;
        clients.forEach(client -> client.machine().kill());
        groups.clear();
    }

    /// Restarts the members of the groups whose coordinator has lost records, because it could give
    /// the epoch of one assignment to another.
    void onLoss(Predicate<String> hasLost) {
        groups.stream().filter(each -> hasLost.test(each.history.groupId())).forEach(Group::onLoss);
    }

    /// Stops changing the membership.
    void end() {
        ending = true;
        groups.forEach(Group::end);
    }

    /// Checks that each partition has one owner in each group, or that each share group has
    /// finished all records.
    void checkSettled() {
        ViolationException.check(
                groups.stream().allMatch(Group::isSettled),
                GroupHistory.GROUPS_SETTLE,
                "the groups have not settled: %s",
                groups);
    }

    void checkRemovals() {
        groups.forEach(each -> each.history.checkRemovals());
    }

    /// Checks for skipped records, to distinguish share groups that lose records from slow ones.
    void checkNothingSkipped() {
        for (Group group : groups) {
            if (group.shared != null) {
                group.shared.checkNothingSkipped(nowMs.getAsLong());
            }
        }
    }

    @Override
    public String toString() {
        return groups.toString();
    }

    private long drawDelayMs(long maxMs) {
        return random.nextLong(hasChurn ? maxMs / CHURN_SPEEDUP : maxMs);
    }

    private final class Group {
        private final GroupHistory history;
        private final @Nullable ShareGroupHistory shared;
        private final List<String> read;
        private final boolean isStreams;
        private @Nullable StreamsApplication application;
        private int applications;
        private final Map<GroupMember, ClusterClient> members = new LinkedHashMap<>();
        private final Queue<ClusterClient> free;

        /// @param read the source topics of a Streams application
        Group(String groupId, List<ClusterClient> clients, List<String> read) {
            history = new GroupHistory(groupId);
            shared = shares == null ? null : shares.apply(groupId);
            free = new ArrayDeque<>(clients);
            this.read = read;
            isStreams =
                    shares == null
                            && hasNewProtocols.getAsBoolean()
                            && random.nextInt(hasChurn ? 2 : 3) == 0;
            if (isStreams && random.nextBoolean()) {
                switchProtocol();
            }
        }

        /// Switches the group between classic consumers and a Streams application.
        private void switchProtocol() {
            application =
                    application == null
                            ? new StreamsApplication(
                                    history.groupId(),
                                    ++applications,
                                    read,
                                    partitions,
                                    random.nextInt(REPARTITIONS_MAX + 1))
                            : null;
        }

        boolean isSettled() {
            if (shared != null) {
                return shared.isSettled();
            }
            return application == null
                    ? history.isSettled(partitions)
                    : history.isSettled(application.partitions())
                            && application.hasStandbys(
                                    config.get(
                                            StreamsGroupSettings
                                                    .GROUP_STREAMS_NUM_STANDBY_REPLICAS));
        }

        void join() {
            ClusterClient client = free.remove();
            boolean classic =
                    isStreams || !hasNewProtocols.getAsBoolean() || random.nextInt(3) == 0;
            boolean upgraded = shared != null || random.nextInt(4) != 0;
            var id = new Uuid(random.nextLong(), random.nextLong());
            StreamsApplication streams = application;
            String kind = streams != null ? "streams" : classic ? "classic" : "consumer";
            Function<GroupMember, GroupMember.Membership> membership =
                    self -> {
                        if (shared != null) {
                            return new ShareMembership(
                                    self, client, ClusterPlan.TOPICS, id, shared);
                        }
                        if (streams != null) {
                            return new StreamsMembership(self, streams, id, upgraded);
                        }
                        return classic
                                ? new ClassicMembership(self, ClusterPlan.TOPICS, partitions)
                                : new HeartbeatMembership(
                                        self,
                                        client,
                                        ClusterPlan.TOPICS,
                                        id,
                                        () -> hasChurn && random.nextBoolean());
                    };
            var member =
                    new GroupMember(
                            (shared != null ? "share" : kind) + started++,
                            sessionMs(classic),
                            history,
                            client,
                            random.split(),
                            nowMs,
                            broker -> state.isNewestCoordinator(broker, history.groupId()),
                            membership);
            members.put(member, client);
            member.begin();
        }

        private int sessionMs(boolean isClassic) {
            if (shared != null) {
                return config.get(ShareGroupSettings.GROUP_SHARE_SESSION_TIMEOUT_MS);
            }
            if (application != null) {
                return config.get(StreamsGroupSettings.GROUP_STREAMS_SESSION_TIMEOUT_MS);
            }
            return isClassic
                    ? ClusterPlan.GROUP_SESSION_MS
                    : config.get(GroupSettings.GROUP_CONSUMER_SESSION_TIMEOUT_MS);
        }

        private void end(GroupMember member) {
            member.end(random.nextBoolean());
            free.add(requireNonNull(members.remove(member)));
        }

        void onLoss() {
            history.onLoss();
            int count = members.size();
            members.forEach((member, client) -> {
                member.end(true);
                free.add(client);
            });
            members.clear();
            // The group may be back at an earlier topology, which only classic members can replace.
            application = null;
            for (int i = 0; i < count; i++) {
                join();
            }
        }

        void change() {
            operator.schedule(
                    drawDelayMs(CHANGE_MS_MAX),
                    () -> {
                        if (!ending) {
                            disturb();
                            change();
                        }
                    });
        }

        private void disturb() {
            if (members.isEmpty()) {
                join();
                return;
            }
            // A group keeps the type of its last members, and the topology of a Streams
            // application.
            if (isStreams
                    && members.keySet().stream().anyMatch(GroupMember::wasMember)
                    && random.nextInt(PROTOCOL_SWITCH_ODDS) == 0) {
                List.copyOf(members.keySet()).forEach(this::end);
                switchProtocol();
                return;
            }
            GroupMember one = List.copyOf(members.keySet()).get(random.nextInt(members.size()));
            switch (random.nextInt(4)) {
                case 0 -> one.pause(drawDelayMs(PAUSE_MS_MAX));
                case 1 -> {
                    if (!free.isEmpty()) {
                        join();
                    }
                }
                default -> {
                    end(one);
                    if (random.nextBoolean()) {
                        join();
                    }
                }
            }
        }

        void end() {
            if (shared != null) {
                shared.calm();
            }
            if (hasChurn && members.size() > 1) {
                // No later rebalance removes this member, so its session must expire.
                members.keySet().iterator().next().end(true);
            }
            if (members.isEmpty()) {
                join();
            }
        }

        @Override
        public String toString() {
            return shared == null ? history.toString() : history + " " + shared;
        }
    }
}
