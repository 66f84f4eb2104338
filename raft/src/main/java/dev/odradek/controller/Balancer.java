package dev.odradek.controller;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.controller.broker.BrokerSessions;
import dev.odradek.controller.broker.HeartbeatHandler;
import dev.odradek.controller.decision.ClusterView;
import dev.odradek.controller.decision.Decision;
import dev.odradek.controller.decision.LeaderFitness;
import dev.odradek.controller.topic.Avoidance;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.raft.driver.CommittedBatch;
import dev.odradek.raft.driver.LeaderAndEpoch;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.PrivateTag;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The balancer, as the [Controller] sees it: it follows the controller's events, advises on
/// elections and placement, and appends records of its own. The defaults leave the cluster alone.
@OwnedBy("the controller's queue")
public interface Balancer {
    /// Connects the balancer to the metadata log. Called once, before any other method.
    ///
    /// @param newest supplies the state that includes all appended records
    /// @param append appends the records of a decision, unless leadership is lost
    default void attach(Supplier<ClusterView> newest, Consumer<Decision<?>> append) {}

    /// Returns the handlers of the balancer's fields in broker heartbeats.
    default Map<PrivateTag, HeartbeatHandler> heartbeatHandlers() {
        return Map.of();
    }

    /// Returns the ratings by which an election chooses among eligible replicas.
    default LeaderFitness.Ratings ratings() {
        return LeaderFitness.Ratings.ALL_HEALTHY;
    }

    /// Returns the brokers that new partitions should avoid, each with the strongest reason.
    default Map<Integer, Avoidance> avoidedBrokers(ClusterView view) {
        return Map.of();
    }

    /// Called with the records of elections that an operator has requested.
    default void onOperatorElections(List<VersionedRecord> records) {}

    /// Called for each batch that this node has appended.
    ///
    /// @param before the image without the batch
    default void onAppended(ClusterImage before, List<VersionedRecord> records) {}

    /// Called for each committed batch, on an active or a standby controller.
    default void onCommitted(CommittedBatch batch, ClusterImage committed) {}

    /// Called when a snapshot has replaced the metadata.
    default void onSnapshot(ClusterImage committed) {}

    default void onLeaderChange(LeaderAndEpoch leader) {}

    /// Called before a newly elected controller appends its first records.
    default void beforeActivation(BrokerSessions sessions) {}

    /// Called after it has appended them.
    default void onActivated() {}

    default void onDeactivated() {}
}
