package dev.odradek.broker.audit;

import static dev.odradek.broker.audit.ChangeSet.fields;
import static dev.odradek.broker.audit.TopicAudit.partition;

import dev.odradek.broker.audit.ChangeSet.Key;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.json.JsonObject;
import dev.odradek.wire.message.AddRaftVoterRequest;
import dev.odradek.wire.message.AddRaftVoterResponse;
import dev.odradek.wire.message.AlterPartitionReassignmentsRequest;
import dev.odradek.wire.message.AlterPartitionReassignmentsResponse;
import dev.odradek.wire.message.AlterReplicaLogDirsRequest;
import dev.odradek.wire.message.AlterReplicaLogDirsResponse;
import dev.odradek.wire.message.ElectLeadersRequest;
import dev.odradek.wire.message.ElectLeadersResponse;
import dev.odradek.wire.message.RemoveRaftVoterRequest;
import dev.odradek.wire.message.RemoveRaftVoterResponse;
import dev.odradek.wire.message.UnregisterBrokerRequest;
import dev.odradek.wire.message.UnregisterBrokerResponse;
import dev.odradek.wire.message.UnregisterControllerRequest;
import dev.odradek.wire.message.UnregisterControllerResponse;
import dev.odradek.wire.message.UpdateFeaturesRequest;
import dev.odradek.wire.message.UpdateFeaturesResponse;
import java.util.List;
import java.util.function.Consumer;

/// The [readers][AuditedApis] of the requests that change replicas, leaders, features and nodes.
final class ClusterAudit {
    private ClusterAudit() {}

    static Consumer<AlterPartitionReassignmentsResponse> reassign(
            AlterPartitionReassignmentsRequest request, ChangeSet changes) {
        for (var topic : request.topics()) {
            for (var target : topic.partitions()) {
                var key = new Key(topic.name(), target.partitionIndex());
                changes.add(key, () -> partition(key).with("replicas", target.replicas()));
            }
        }
        return response -> {
            changes.otherwise(response.errorCode());
            for (var topic : response.responses()) {
                for (var result : topic.partitions()) {
                    changes.result(
                            new Key(topic.name(), result.partitionIndex()), result.errorCode());
                }
            }
        };
    }

    static Consumer<AlterReplicaLogDirsResponse> moveReplicas(
            AlterReplicaLogDirsRequest request, ChangeSet changes) {
        for (var directory : request.dirs()) {
            for (var topic : directory.topics()) {
                for (int index : topic.partitions()) {
                    var key = new Key(topic.name(), index);
                    changes.add(key, () -> partition(key).with("directory", directory.path()));
                }
            }
        }
        return response -> {
            for (var topic : response.results()) {
                for (var result : topic.partitions()) {
                    changes.result(
                            new Key(topic.topicName(), result.partitionIndex()),
                            result.errorCode());
                }
            }
        };
    }

    /// For a request that names no topics, logs the partitions of the response too.
    static Consumer<ElectLeadersResponse> electLeaders(
            ElectLeadersRequest request, ChangeSet changes) {
        String type =
                switch (request.electionType()) {
                    case 0 -> "PREFERRED";
                    case 1 -> "UNCLEAN";
                    default -> "UNKNOWN";
                };
        Consumer<Key> add = key -> changes.add(key, () -> partition(key).with("election", type));
        var topics = request.topicPartitions();
        if (topics == null) {
            changes.add(Key.ONLY, () -> fields("topic", null).with("election", type));
        } else {
            for (var topic : topics) {
                topic.partitions().forEach(index -> add.accept(new Key(topic.topic(), index)));
            }
        }
        return response -> {
            changes.otherwise(response.errorCode());
            for (var topic : response.replicaElectionResults()) {
                for (var result : topic.partitionResult()) {
                    var key = new Key(topic.topic(), result.partitionId());
                    changes.result(key, result.errorCode());
                    if (topics == null) {
                        add.accept(key);
                    }
                }
            }
        };
    }

    static Consumer<UpdateFeaturesResponse> updateFeatures(
            UpdateFeaturesRequest request, ChangeSet changes) {
        for (var update : request.featureUpdates()) {
            changes.add(
                    Key.of(update.feature()),
                    () ->
                            fields("feature", update.feature())
                                    .with("level", update.maxVersionLevel()));
        }
        return response -> {
            changes.otherwise(response.errorCode());
            response.results()
                    .forEach(
                            result -> changes.result(Key.of(result.feature()), result.errorCode()));
        };
    }

    static Consumer<AddRaftVoterResponse> addVoter(AddRaftVoterRequest request, ChangeSet changes) {
        changes.add(
                Key.ONLY,
                () -> {
                    List<String> listeners =
                            request.listeners().stream()
                                    .map(each ->
                                            each.name() + "://" + each.host() + ":" + each.port())
                                    .toList();
                    return voter(request.voterId(), request.voterDirectoryId())
                            .with("listeners", listeners);
                });
        return response -> changes.otherwise(response.errorCode());
    }

    static Consumer<RemoveRaftVoterResponse> removeVoter(
            RemoveRaftVoterRequest request, ChangeSet changes) {
        changes.add(Key.ONLY, () -> voter(request.voterId(), request.voterDirectoryId()));
        return response -> changes.otherwise(response.errorCode());
    }

    private static JsonObject voter(int id, Uuid directoryId) {
        return fields("voter", id).with("directoryId", directoryId);
    }

    static Consumer<UnregisterBrokerResponse> unregisterBroker(
            UnregisterBrokerRequest request, ChangeSet changes) {
        changes.add(Key.ONLY, () -> fields("broker", request.brokerId()));
        return response -> changes.otherwise(response.errorCode());
    }

    static Consumer<UnregisterControllerResponse> unregisterController(
            UnregisterControllerRequest request, ChangeSet changes) {
        changes.add(Key.ONLY, () -> fields("controller", request.controllerId()));
        return response -> changes.otherwise(response.errorCode());
    }
}
