package dev.odradek.broker.node;

import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.LiveThreadCounts;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.config.ThreadCounts;
import dev.odradek.broker.config.TopicConfig;
import dev.odradek.broker.config.table.LogSettings;
import dev.odradek.broker.config.table.TopicSettings;
import dev.odradek.broker.dispatch.ListenerControl;
import dev.odradek.broker.dispatch.RequestDispatcher;
import dev.odradek.broker.metadata.ClusterMetadata;
import dev.odradek.broker.metadata.LiveConfig;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.broker.peer.PeerClients;
import dev.odradek.metadata.ClusterImage;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.ToIntFunction;

/// The services that the parts ([NodePart]) of a node share. The node opens and closes them. A part
/// passes on to its classes only the services that they use.
///
/// @param config the static configuration from the properties file
/// @param live the configuration including dynamic updates
/// @param commit the commit from which this node was built
/// @param peers channels to other brokers
/// @param clients channels to other brokers with the security settings of a client
/// @param lifecycleQueue the task queue that runs the node's registrations and heartbeats, and
///   their timers
/// @param onStorageLost called when the metadata directory or the last log directory has failed;
///   the process must exit immediately
public record NodeContext(
        BrokerConfig config,
        LiveConfig live,
        NodeEnvironment environment,
        String clusterId,
        String commit,
        ClusterMetadata metadata,
        ListenerControl listeners,
        RequestDispatcher dispatcher,
        PeerChannels peers,
        PeerClients clients,
        ColdReads coldReads,
        DirectoryStalls stalls,
        TaskQueue lifecycleQueue,
        NodeRegistrations registrations,
        Consumer<Throwable> onStorageLost) {

    public int nodeId() {
        return config.nodeId();
    }

    public Clock clock() {
        return environment.clock();
    }

    public Tasks tasks() {
        return environment.tasks();
    }

    /// Returns a thread limit that follows dynamic updates.
    public IntSupplier threads(ToIntFunction<ThreadCounts> rule) {
        return new LiveThreadCounts(live::current, tasks().processors()).limit(rule);
    }

    /// The inter-broker listener name.
    public String interBrokerListener() {
        return config.listeners().interBroker();
    }

    /// The latest image that this node has applied. May be called on any thread.
    public ClusterImage image() {
        return metadata.cluster().image();
    }

    /// The ID of the active controller, or a negative number if unknown. May be called on any
    /// thread.
    public int controllerId() {
        return metadata.quorum().leader().leaderId();
    }

    /// Returns a topic's `min.insync.replicas` on this node.
    public int minIsr(String topic) {
        Map<String, String> overrides = image().configs().ofTopic(topic);
        return overrides.containsKey(TopicSettings.MIN_INSYNC_REPLICAS.name())
                ? TopicConfig.overrideOrDefault(overrides, TopicSettings.MIN_INSYNC_REPLICAS)
                : live.current().get(LogSettings.MIN_INSYNC_REPLICAS);
    }

    /// Returns the `--bootstrap-server` of a command that this broker logs for an operator.
    public String addressForTools() {
        return Optional.ofNullable(image().broker(nodeId()))
                .flatMap(broker -> broker.endpoint(interBrokerListener()))
                .map(endpoint -> endpoint.address().toString())
                .orElse("HOST:PORT");
    }
}
