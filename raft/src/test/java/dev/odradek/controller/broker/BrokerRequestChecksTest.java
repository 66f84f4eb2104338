package dev.odradek.controller.broker;

import static dev.odradek.controller.TestCluster.assigned;
import static dev.odradek.controller.TestCluster.assignment;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.controller.TestCluster;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.AllocateProducerIdsRequest;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.BrokerRegistrationRequest;
import dev.odradek.wire.metadata.BrokerRegistrationChangeRecord;
import dev.odradek.wire.metadata.ProducerIdsRecord;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the less common cases of registrations, shutdowns and producer ID requests.
class BrokerRequestChecksTest {
    private final TestCluster cluster = TestCluster.fresh().brokers(1, 2);

    private void replayFromOtherController(VersionedRecord record) {
        cluster.loseLeadership(2);
        cluster.replay(2, List.of(record));
        cluster.lead(3);
    }

    private ErrorCode register(Consumer<BrokerRegistrationRequest> customizer) {
        var request = cluster.registration(3, new Uuid(9, 9));
        customizer.accept(request);
        return ErrorCode.of(cluster.call(Apis.BROKER_REGISTRATION, request).errorCode());
    }

    @Test
    void rejectsRegistrationWithTheDirectoryOfAnotherBroker() {
        assertThat(register(request -> request.logDirs(List.of(TestCluster.directory(1)))))
                .isEqualTo(ErrorCode.INVALID_REGISTRATION);
    }

    @Test
    void brokerMustKnowOnlyTheFeaturesThatAreEnabled() {
        Consumer<BrokerRegistrationRequest> withoutKraftVersion =
                request ->
                        request.features()
                                .removeIf(feature -> feature.name().equals("kraft.version"));
        assertThat(register(withoutKraftVersion)).isEqualTo(ErrorCode.UNSUPPORTED_VERSION);

        cluster.log.kraftVersion = 0;
        assertThat(register(withoutKraftVersion)).isEqualTo(ErrorCode.NONE);
    }

    @ParameterizedTest
    @CsvSource({"0, 0, NONE", "1, 0, INVALID_REQUEST", "-1, 0, INVALID_REQUEST"})
    void featureRangeMustNotBeEmptyOrNegative(short min, short max, ErrorCode expected) {
        var feature =
                new BrokerRegistrationRequest.Feature()
                        .name("other")
                        .minSupportedVersion(min)
                        .maxSupportedVersion(max);

        assertThat(register(request -> request.features().add(feature))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"2, false", "3, true"})
    void cleanShutdownIsRecognizedFromVersion3(int version, boolean staysEligible) {
        cluster.create(assigned("t", assignment(0, 1)));
        long epoch = cluster.broker(1).epoch();
        cluster.controller.onBrokerUnreachable(1, epoch, cluster.clock.monotonicMs());

        cluster.submit(
                Apis.BROKER_REGISTRATION,
                version,
                cluster.registration(1, new Uuid(9, 9)).previousBrokerEpoch(epoch));

        assertThat(cluster.partition("t", 0).elr().contains(1)).isEqualTo(staysEligible);
    }

    @Test
    void brokerIsCaughtUpOnlyOnceItHasReadItsLatestRegistration() {
        long epoch = cluster.register(3).brokerEpoch();
        cluster.register(3);

        assertThat(
                        cluster.heartbeat(3, request -> request.currentMetadataOffset(epoch))
                                .isCaughtUp())
                .isFalse();
        assertThat(cluster.heartbeat(3, _ -> {}).isCaughtUp()).isTrue();
    }

    @Test
    void brokerThatAlsoWantsFencingMayShutDownAtOnce() {
        cluster.create(assigned("t", assignment(0, 1, 2)));

        assertThat(
                        cluster.heartbeat(1, request -> request.wantFence(true).wantShutDown(true))
                                .shouldShutDown())
                .isTrue();
    }

    @Test
    void newControllerMovesTheRemainingLeadershipsOfAControlledShutdown() {
        cluster.create(assigned("t", assignment(0, 1, 2)));
        var change =
                new BrokerRegistrationChangeRecord()
                        .brokerId(1)
                        .brokerEpoch(cluster.broker(1).epoch())
                        .inControlledShutdown((byte) 1);
        replayFromOtherController(VersionedRecord.of(change, 1));

        cluster.heartbeat(1, request -> request.wantShutDown(true));

        assertThat(cluster.partition("t", 0).leader()).isEqualTo(2);
    }

    @Test
    void producerIdsNeverOverflow() {
        long epoch = cluster.broker(1).epoch();
        long lastBlock = Long.MAX_VALUE - ProducerIdControl.BLOCK_SIZE;
        replayFromOtherController(
                VersionedRecord.of(
                        new ProducerIdsRecord()
                                .brokerId(1)
                                .brokerEpoch(epoch)
                                .nextProducerId(lastBlock),
                        0));
        var request = new AllocateProducerIdsRequest().brokerId(1).brokerEpoch(epoch);

        assertThat(cluster.call(Apis.ALLOCATE_PRODUCER_IDS, request).producerIdStart())
                .isEqualTo(lastBlock);
        assertThat(cluster.call(Apis.ALLOCATE_PRODUCER_IDS, request).errorCode())
                .isEqualTo(ErrorCode.UNKNOWN_SERVER_ERROR.code());
    }
}
