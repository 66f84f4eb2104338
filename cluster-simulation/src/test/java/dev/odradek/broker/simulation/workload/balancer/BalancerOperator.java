package dev.odradek.broker.simulation.workload.balancer;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.simulation.client.ClusterAdmin;
import dev.odradek.broker.simulation.cluster.Topics;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.broker.simulation.node.ClusterState;
import dev.odradek.broker.simulation.node.Replicas;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Changes the balancer's settings at random, also to requests that cannot be met. Reassigns and
/// cancels on its own, and creates and deletes topics.
final class BalancerOperator {
    private static final int UNKNOWN_BROKER = 99;
    private static final List<String> MODES =
            List.of("off", "advise", "heal", "heal", "heal", "balance", "balance", "balance");

    private final BalancerPlan plan;
    private final ClusterState cluster;
    private final Topics topics;
    private final ClusterAdmin admin;
    private final TaskQueue loop;
    private final SplittableRandom random;
    private final Map<String, String> wanted = new TreeMap<>();
    private boolean isStopped;
    private int lateTopics;

    BalancerOperator(
            BalancerPlan plan,
            ClusterState cluster,
            Topics topics,
            TaskQueue loop,
            SplittableRandom random) {
        this.plan = plan;
        this.cluster = cluster;
        this.topics = topics;
        this.admin = topics.admin;
        this.loop = loop;
        this.random = random;
    }

    void begin() {
        set("mode", plan.isLong() ? "balance" : any(MODES));
        set("dead.ms", random.nextInt(1_000, 9_000));
        set("bytes.per.second", random.nextInt(2_000, 12_000));
        set("frozen.ms", any(List.of(0, 1_500, 1_500, 1_500, 3_000)));
        if (random.nextInt(4) == 0) {
            set("exclude", ClusterPlan.TOPICS.get(1));
        }
        sendSettings();
        scheduleChange(random.nextLong(1_500, 10_000));
    }

    /// Stops making changes. In most runs the balancer is left on.
    void end() {
        isStopped = true;
        if (plan.isLong() || random.nextInt(4) > 0) {
            set("mode", plan.isLong() || random.nextBoolean() ? "balance" : "heal");
        }
    }

    /// Whether the cluster has the settings that were last chosen. If not, requests them again.
    boolean confirmSettings() {
        Map<String, String> stored = cluster.image().configs().of(ConfigResource.ALL_BROKERS);
        boolean areStored = stored.entrySet().containsAll(wanted.entrySet());
        if (!areStored) {
            sendSettings();
        }
        return areStored;
    }

    private void scheduleChange(long meanGapMs) {
        loop.schedule(
                random.nextLong(2 * meanGapMs),
                () -> {
                    if (!isStopped) {
                        change();
                        scheduleChange(meanGapMs);
                    }
                });
    }

    private void change() {
        switch (random.nextInt(12)) {
            case 0, 1 -> alter("mode", any(MODES));
            case 2, 3, 4 -> alter("drain", drainList());
            case 5 -> alter("disk.percent", any(List.of(1, 40, 60, 70, 80, 90)));
            case 6 -> requestInvalidSetting();
            case 7, 8 -> reassign();
            case 9 -> cancel();
            default -> createTopic();
        }
    }

    private String drainList() {
        List<Integer> ids =
                switch (random.nextInt(8)) {
                    case 0 -> List.of();
                    case 1 -> List.of(UNKNOWN_BROKER);
                    case 2 -> plan.cluster().brokerIds();
                    case 3 -> someBrokers(2);
                    default -> someBrokers(1);
                };
        return ids.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    private List<Integer> someBrokers(int count) {
        List<Integer> ids = new ArrayList<>(plan.cluster().brokerIds());
        Collections.shuffle(ids, random);
        return List.copyOf(ids.subList(0, count));
    }

    private void requestInvalidSetting() {
        admin.alterCluster(
                any(
                        List.of(
                                Map.of(RequestedBalance.PREFIX + "bytes.per.second", "0"),
                                Map.of(RequestedBalance.PREFIX + "exclude", "("),
                                Map.of(RequestedBalance.PREFIX + "mode", "on"),
                                Map.of(RequestedBalance.PREFIX + "drain", "all"))));
    }

    private void reassign() {
        TopicPartition partition = preferablyMovingPartition();
        List<Integer> target = someBrokers(plan.cluster().replicas());
        admin.reassign(partition.topic(), partition.partition(), target);
    }

    private void cancel() {
        TopicPartition partition = preferablyMovingPartition();
        admin.reassign(partition.topic(), partition.partition(), null);
    }

    private TopicPartition preferablyMovingPartition() {
        List<TopicPartition> moving =
                Replicas.of(cluster.image()).entrySet().stream()
                        .filter(each -> each.getValue().isReassigning())
                        .map(Map.Entry::getKey)
                        .toList();
        return any(moving.isEmpty() || random.nextInt(3) == 0 ? topics.partitions() : moving);
    }

    private void createTopic() {
        String name = "late" + lateTopics++;
        admin.createEmptyTopic(name, random.nextInt(1, 3));
        if (random.nextBoolean()) {
            loop.schedule(random.nextLong(5_000), () -> admin.deleteTopic(name));
        }
    }

    private void alter(String name, Object value) {
        set(name, value);
        sendSettings();
    }

    private void set(String name, Object value) {
        wanted.put(RequestedBalance.PREFIX + name, value.toString());
    }

    private void sendSettings() {
        admin.alterCluster(wanted);
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
