package dev.odradek.broker.simulation;

import dev.odradek.metadata.Feature;
import java.util.List;

/// Runs classic, KIP-848 and Streams groups on the shared topics.
final class GroupWorkload implements Workload {
    private final SimCluster cluster;
    private final Topics topics;
    private final GroupWork groups;
    private boolean hasNewProtocols;

    GroupWorkload(SimCluster cluster, Topics topics) {
        this.cluster = cluster;
        this.topics = topics;
        this.groups = new GroupWork(cluster, List.of("group0", "group1"), null);
        this.hasNewProtocols = cluster.setup.level(Feature.STREAMS_VERSION) > 0;
        groups.useClassicUntil(this::hasNewProtocols);
        topics.onPartition(groups::onPartition);
    }

    private boolean hasNewProtocols() {
        hasNewProtocols |=
                cluster.state.nodes().stream()
                        .allMatch(node ->
                                node.image()
                                        .features()
                                        .finalizedLevels()
                                        .containsKey(Feature.STREAMS_VERSION.featureName()));
        return hasNewProtocols;
    }

    @Override
    public void begin() {
        groups.begin(topics.count());
    }

    @Override
    public void end() {
        groups.end();
    }

    @Override
    public void checkRecovered() {
        groups.checkSettled();
    }
}
