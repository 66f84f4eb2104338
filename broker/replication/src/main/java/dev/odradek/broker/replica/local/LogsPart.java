package dev.odradek.broker.replica.local;

import dev.odradek.base.measure.Metrics;
import dev.odradek.broker.metadata.LiveConfig;
import dev.odradek.broker.metadata.MetadataPublisher;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.node.NodePart;
import dev.odradek.broker.node.NodeProblem;
import dev.odradek.broker.node.NodeReport;
import dev.odradek.broker.partition.metrics.LogGauges;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.log.producer.ProducerBudget;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// The log directories of a broker. Any other [NodePart] may write to the logs until that part is
/// closed, so the logs are closed separately and last, in [#closeLogs].
public final class LogsPart implements NodePart {
    /// Just below the part of the limit that an early expiry leaves, so that a leak stays visible.
    private static final double LARGE_PRODUCER_STATE = 0.6;

    private final LiveConfig live;
    private final LogDirectories directories;

    /// Loads the logs, which are read-only until the first image.
    ///
    /// @param unusable log directories that cannot be used, with the reason
    public LogsPart(NodeContext node, Map<Path, String> unusable) {
        this.live = node.live();
        this.directories = LogSetup.open(live, node.environment(), node.clusterId(), unusable);
    }

    public LogDirectories directories() {
        return directories;
    }

    /// Starts retention and compaction. Must be called once the configs of all topics are applied.
    public void startCleanup() {
        LogSetup.startCleanup(directories, live);
    }

    @Override
    public List<MetadataPublisher.Subscriber> subscribers() {
        // Mark the directories as in use only with the first metadata image, so that a startup that
        // fails earlier keeps the clean shutdown markers.
        return List.of((_, _) -> directories.markInUse());
    }

    @Override
    public void addMetrics(Metrics metrics) {
        LogGauges.add(metrics, directories);
    }

    @Override
    public void addTo(NodeReport.Builder report) {
        for (Path path : directories.full()) {
            report.add(NodeProblem.of(NodeProblem.Kind.LOG_DIRECTORY_FULL, path.toString()));
        }
        ProducerBudget budget = directories.producerBudget();
        if (budget.allowsDuplicates()) {
            report.add(NodeProblem.of(NodeProblem.Kind.PRODUCER_STATE_DROPPED, budget.usage()));
        } else if (budget.usedBytes() > LARGE_PRODUCER_STATE * budget.limitBytes()) {
            report.add(NodeProblem.of(NodeProblem.Kind.PRODUCER_STATE_LARGE, budget.usage()));
        }
    }

    /// Flushes the logs and marks the shutdown as clean. If the broker never registered, the logs
    /// stay as its previous run left them.
    public void closeLogs(long brokerEpoch) {
        directories.close(brokerEpoch);
    }
}
