package dev.odradek.broker;

import static java.util.Objects.requireNonNull;

import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.MetadataRequest.MetadataRequestTopic;
import dev.odradek.wire.message.MetadataResponse.MetadataResponsePartition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// Several combined broker and controller nodes in this process, which form one quorum.
public final class RunningCluster implements AutoCloseable {
    private final TreeMap<Integer, RunningNode> nodes = new TreeMap<>();

    /// Configures nodes 1 to `count` without starting them.
    RunningCluster(Path root, int count) throws IOException {
        var ports = new ArrayList<Integer>();
        var voters = new ArrayList<String>();
        for (int id = 1; id <= count; id++) {
            ports.add(ReservedPorts.next());
            voters.add(id + "@127.0.0.1:" + ports.getLast());
        }
        for (int id = 1; id <= count; id++) {
            var node =
                    new RunningNode(root.resolve("node-" + id))
                            .with("node.id", Integer.toString(id))
                            .with("controller.quorum.voters", String.join(",", voters))
                            .with(
                                    "listeners",
                                    "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:"
                                            + ports.get(id - 1))
                            .with("offsets.topic.replication.factor", Integer.toString(count))
                            .with("min.insync.replicas", Integer.toString(count / 2 + 1));
            nodes.put(id, node);
        }
    }

    RunningCluster with(String name, String value) {
        nodes.values().forEach(node -> node.with(name, value));
        return this;
    }

    /// Formats and starts all nodes, and waits until each serves clients.
    RunningCluster start() throws Exception {
        for (RunningNode node : nodes.values()) {
            node.format().startAsync();
        }
        for (RunningNode node : nodes.values()) {
            node.awaitStarted();
        }
        return this;
    }

    /// A condition to wait for.
    public interface Condition {
        boolean holds() throws Exception;
    }

    /// Polls the condition until it holds, for at most one minute.
    public static void await(String description, Condition condition) throws Exception {
        long deadlineNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (!condition.holds()) {
            if (System.nanoTime() > deadlineNanos) {
                throw new AssertionError("Timed out after one minute waiting for: " + description);
            }
            TimeUnit.MILLISECONDS.sleep(5);
        }
    }

    /// Creates a topic and waits until every running node reports all its replicas in the ISR.
    void createTopic(String name, int partitions, int replicas) throws Exception {
        var topic =
                new CreateTopicsRequest.CreatableTopic()
                        .name(name)
                        .numPartitions(partitions)
                        .replicationFactor((short) replicas);
        running().getFirst().createTopic(topic);
        for (RunningNode node : running()) {
            await(
                    "all replicas of " + name + " in sync",
                    () ->
                            partitions(node, name).size() == partitions
                                    && partitions(node, name).stream()
                                            .allMatch(p -> p.isrNodes().size() == replicas));
        }
    }

    private List<RunningNode> running() {
        return nodes.values().stream().filter(RunningNode::isRunning).toList();
    }

    private static List<MetadataResponsePartition> partitions(RunningNode node, String topic)
            throws IOException {
        var request = new MetadataRequest();
        request.topics(new ArrayList<>(List.of(new MetadataRequestTopic().name(topic))));
        return node.call(Apis.METADATA, 12, request).topics().getFirst().partitions();
    }

    /// Waits until the running nodes agree on a running leader, and returns its ID.
    int leader(String topic, int partition) throws Exception {
        int[] found = {-1};
        await(
                "a leader of " + topic + "-" + partition,
                () -> {
                    Set<Integer> named = new HashSet<>();
                    for (RunningNode node : running()) {
                        for (MetadataResponsePartition each : partitions(node, topic)) {
                            if (each.partitionIndex() == partition) {
                                named.add(each.leaderId());
                            }
                        }
                    }
                    found[0] = named.size() == 1 ? named.iterator().next() : -1;
                    return found[0] > 0 && node(found[0]).isRunning();
                });
        return found[0];
    }

    RunningNode node(int id) {
        return requireNonNull(nodes.get(id), "no node " + id);
    }

    /// Stops all nodes together. If they stopped one at a time, the last nodes would wait for a
    /// majority.
    @Override
    public void close() throws IOException {
        nodes.values().forEach(RunningNode::beginShutdown);
        for (RunningNode node : nodes.values()) {
            node.close();
        }
    }
}
