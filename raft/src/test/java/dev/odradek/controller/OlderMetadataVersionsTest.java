package dev.odradek.controller;

import static org.apache.kafka.server.common.MetadataVersion.fromFeatureLevel;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.raft.record.RecordSerde;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.AllocateProducerIdsRequest;
import dev.odradek.wire.message.AlterUserScramCredentialsRequest;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.AssignReplicasToDirsRequest;
import dev.odradek.wire.message.ControllerRegistrationRequest;
import dev.odradek.wire.message.CreateDelegationTokenRequest;
import dev.odradek.wire.message.UnregisterBrokerRequest;
import dev.odradek.wire.message.UnregisterControllerRequest;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.metadata.MetadataRecordType;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Verifies that at each `metadata.version` the controller writes only records that every node at
/// that level can read, even when brokers and clients request newer features. The expected limits
/// come from Kafka's `MetadataVersion`.
class OlderMetadataVersionsTest {
    private static final int NOT_ALLOWED = -1;
    private static final Uuid SECOND_DIRECTORY = new Uuid(2000, 2000);

    @ParameterizedTest
    @EnumSource(value = MetadataVersion.class, mode = EnumSource.Mode.EXCLUDE, names = "V4_5_IV0")
    void logAndSnapshotContainOnlySupportedRecords(MetadataVersion version) {
        var cluster = TestCluster.at(version).brokers(2, 3);
        useDirectories(cluster);
        useOptionalRecords(cluster);
        restartAndRemoveBrokers(cluster);

        List<VersionedRecord> records =
                Stream.concat(cluster.log.records.stream(), cluster.image().records()).toList();

        assertThat(records.stream().map(OlderMetadataVersionsTest::type))
                .contains(
                        MetadataRecordType.PARTITION_CHANGE_RECORD,
                        MetadataRecordType.BROKER_REGISTRATION_CHANGE_RECORD,
                        MetadataRecordType.UNREGISTER_BROKER_RECORD);
        for (VersionedRecord record : records) {
            assertThat((int) record.version())
                    .as("%s", record)
                    .isLessThanOrEqualTo(highestVersion(type(record), version));
            // Throws if a field is set that the record's version lacks.
            RecordSerde.write(record, Unpooled.buffer());
        }
    }

    private static void useDirectories(TestCluster cluster) {
        var registration =
                cluster.registration(1, new Uuid(50, 1))
                        .logDirs(List.of(TestCluster.directory(1), SECOND_DIRECTORY));
        long epoch = cluster.call(Apis.BROKER_REGISTRATION, registration).brokerEpoch();
        cluster.epochs.put(1, epoch);
        cluster.heartbeat(1, request -> request.cordonedLogDirs(List.of(SECOND_DIRECTORY)));
        Uuid topicId = cluster.create("t", 3, 3).topicId();
        var topic =
                new AssignReplicasToDirsRequest.TopicData()
                        .topicId(topicId)
                        .partitions(List.of(new AssignReplicasToDirsRequest.PartitionData()));
        var directory =
                new AssignReplicasToDirsRequest.DirectoryData()
                        .id(SECOND_DIRECTORY)
                        .topics(List.of(topic));
        cluster.call(
                Apis.ASSIGN_REPLICAS_TO_DIRS,
                new AssignReplicasToDirsRequest()
                        .brokerId(1)
                        .brokerEpoch(epoch)
                        .directories(List.of(directory)));
        cluster.heartbeat(1, request -> request.offlineLogDirs(List.of(SECOND_DIRECTORY)));
    }

    private static void useOptionalRecords(TestCluster cluster) {
        cluster.call(
                Apis.CONTROLLER_REGISTRATION,
                new ControllerRegistrationRequest().controllerId(TestCluster.CONTROLLER));
        cluster.call(
                Apis.ALLOCATE_PRODUCER_IDS,
                new AllocateProducerIdsRequest()
                        .brokerId(2)
                        .brokerEpoch(cluster.broker(2).epoch()));
        cluster.call(Apis.CREATE_DELEGATION_TOKEN, new CreateDelegationTokenRequest());
        var credential =
                new AlterUserScramCredentialsRequest.ScramCredentialUpsertion()
                        .name("alice")
                        .mechanism((byte) 1)
                        .iterations(4096)
                        .salt(new byte[16])
                        .saltedPassword(new byte[32]);
        cluster.call(
                Apis.ALTER_USER_SCRAM_CREDENTIALS,
                new AlterUserScramCredentialsRequest().upsertions(List.of(credential)));
    }

    private static void restartAndRemoveBrokers(TestCluster cluster) {
        cluster.alterConfig(ConfigResource.Type.TOPIC, "t", "min.insync.replicas", 0, "3");
        cluster.heartbeat(2, request -> request.wantShutDown(true));
        cluster.advanceWith(10_000, 1, 3);
        cluster.alterConfig(ConfigResource.Type.TOPIC, "t", "min.insync.replicas", 0, "1");
        cluster.restart(2, -1);
        cluster.reassign("t", List.of(2, 3));
        cluster.call(Apis.UNREGISTER_BROKER, new UnregisterBrokerRequest().brokerId(3));
        cluster.call(
                Apis.CONTROLLER_REGISTRATION, new ControllerRegistrationRequest().controllerId(10));
        cluster.call(
                Apis.UNREGISTER_CONTROLLER, new UnregisterControllerRequest().controllerId(10));
        cluster.loseLeadership(2);
        cluster.lead(3);
    }

    private static MetadataRecordType type(VersionedRecord record) {
        return MetadataRecordType.fromId(record.message().apiKey());
    }

    private static int highestVersion(MetadataRecordType type, MetadataVersion version) {
        var kafka = fromFeatureLevel(version.level());
        return switch (type) {
            case REGISTER_BROKER_RECORD -> kafka.registerBrokerRecordVersion();
            case PARTITION_RECORD -> kafka.partitionRecordVersion();
            case PARTITION_CHANGE_RECORD -> kafka.partitionChangeRecordVersion();
            case BROKER_REGISTRATION_CHANGE_RECORD -> {
                if (kafka.isCordonedLogDirsSupported()) {
                    yield 3;
                }
                yield kafka.isDirectoryAssignmentSupported() ? 2 : 1;
            }
            case USER_SCRAM_CREDENTIAL_RECORD -> onlyIf(kafka.isScramSupported());
            case DELEGATION_TOKEN_RECORD, REMOVE_DELEGATION_TOKEN_RECORD ->
                    onlyIf(kafka.isDelegationTokenSupported());
            case REGISTER_CONTROLLER_RECORD -> onlyIf(kafka.isControllerRegistrationSupported());
            case UNREGISTER_CONTROLLER_RECORD ->
                    onlyIf(kafka.isControllerUnregistrationSupported());
            case CLEAR_ELR_RECORD -> onlyIf(kafka.isElrSupported());
            case BEGIN_TRANSACTION_RECORD, END_TRANSACTION_RECORD ->
                    onlyIf(kafka.isMetadataTransactionSupported());
            case FEATURE_LEVEL_RECORD,
                    TOPIC_RECORD,
                    CONFIG_RECORD,
                    PRODUCER_IDS_RECORD,
                    UNREGISTER_BROKER_RECORD,
                    NO_OP_RECORD ->
                    0;
            default -> NOT_ALLOWED;
        };
    }

    private static int onlyIf(boolean isSupported) {
        return isSupported ? 0 : NOT_ALLOWED;
    }
}
