package dev.odradek.broker.recover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.admin.ClusterConfigRules;
import dev.odradek.broker.config.file.QuickStart;
import dev.odradek.broker.recover.Recovery.Outcome;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.LeaderlessReason;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.Provenance;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.metadata.FeatureLevelRecord;
import dev.odradek.wire.metadata.PartitionRecord;
import dev.odradek.wire.metadata.RegisterBrokerRecord;
import dev.odradek.wire.metadata.TopicRecord;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Brokers 1 and 4 survive, and 2 and 3 are lost or absent.
class BrokerRemovalTest {
    private static final Uuid TOPIC = new Uuid(7, 7);

    private static List<Integer> ids(String digits) {
        return digits.chars().map(Character::getNumericValue).boxed().toList();
    }

    private static BrokerRemoval remove(
            boolean hasElr,
            boolean isUnclean,
            boolean isSurvivorFenced,
            String replicas,
            String isr) {
        return remove(hasElr, isUnclean, isSurvivorFenced, replicas, isr, true);
    }

    private static BrokerRemoval remove(
            boolean hasElr,
            boolean isUnclean,
            boolean isSurvivorFenced,
            String replicas,
            String isr,
            boolean areLost) {
        var delta = new ImageDelta(ClusterImage.EMPTY);
        Consumer<Message> add = record -> delta.replay(VersionedRecord.of(record, 0));
        add.accept(
                new FeatureLevelRecord()
                        .name(MetadataVersion.FEATURE_NAME)
                        .featureLevel(MetadataVersion.LATEST_PRODUCTION.level()));
        add.accept(
                new FeatureLevelRecord()
                        .name("eligible.leader.replicas.version")
                        .featureLevel((short) (hasElr ? 1 : 0)));
        for (int id = 1; id <= 4; id++) {
            add.accept(
                    new RegisterBrokerRecord()
                            .brokerId(id)
                            .brokerEpoch(id)
                            .fenced(id == 1 && isSurvivorFenced));
        }
        add.accept(new TopicRecord().name("orders").topicId(TOPIC));
        add.accept(
                new PartitionRecord()
                        .topicId(TOPIC)
                        .partitionId(0)
                        .replicas(ids(replicas))
                        .isr(ids(isr))
                        .leader(ids(isr).getFirst()));
        var config =
                BrokerConfig.of(
                        QuickStart.properties(
                                Path.of("data"),
                                List.of(
                                        "min.insync.replicas=2",
                                        "unclean.leader.election.enable=" + isUnclean)));
        return new BrokerRemoval(
                delta.apply(new Provenance(9, 1, 0)),
                new TreeSet<>(ids(areLost ? "23" : "")),
                new TreeSet<>(ids(areLost ? "" : "23")),
                new ClusterConfigRules(() -> config, List.of()));
    }

    private static PartitionRegistration partition(BrokerRemoval removal) {
        return Objects.requireNonNull(
                Objects.requireNonNull(removal.image().topics().topic(TOPIC)).partition(0));
    }

    @ParameterizedTest
    @CsvSource({
        "231, 231, COMPLETE, 1",
        "123, 123, COMPLETE, 1",
        "2314, 24, COMPLETE, 4",
        "231, 23, INCOMPLETE, 1",
        "231, 3, INCOMPLETE, 1",
        "214, 2, UNDECIDED, -1",
        "23, 23, LOST, -1"
    })
    void electsASurvivorUnlessThatNeedsAComparison(
            String replicas, String isr, Outcome outcome, int leader) {
        for (int options = 0; options < 4; options++) {
            boolean hasElr = options % 2 == 0;
            boolean isUnclean = options / 2 == 0;
            BrokerRemoval removal = remove(hasElr, isUnclean, false, replicas, isr);
            PartitionRegistration after = partition(removal);

            assertThat(removal.outcomes()).containsOnlyKeys(outcome);
            assertThat(after.leader()).isEqualTo(leader);
            assertThat(after.replicas()).isEqualTo(ids(replicas));
            assertThat(after.elr()).doesNotContain(2, 3);
            if (after.hasLeader()) {
                assertThat(after.isr()).containsExactly(leader);
            }
            assertThat(removal.image().brokers()).containsOnlyKeys(1, 4);
            assertThat(removal.image().nextProducerId()).isGreaterThan(1_000_000);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void uncleanTopicWaitsForTheFencedSurvivorThatIsInSync(boolean hasElr) {
        BrokerRemoval removal = remove(hasElr, true, true, "241", "21");

        assertThat(removal.outcomes()).containsOnlyKeys(Outcome.COMPLETE);
        assertThat(partition(removal).hasLeader()).isFalse();
        assertThat(partition(removal).isr()).containsExactly(1);
    }

    @ParameterizedTest
    @CsvSource({
        "231,  231, COMPLETE, 1,  23",
        "2314, 214, COMPLETE, 1,  ''",
        "231,  23,  WAITING,  -1, 23",
        "21,   2,   WAITING,  -1, 2",
        "23,   23,  WAITING,  -1, 23"
    })
    void neverElectsAnIncompleteReplicaInPlaceOfAnAbsentOne(
            String replicas, String isr, Outcome outcome, int leader, String elr) {
        for (int options = 0; options < 4; options++) {
            boolean hasElr = options % 2 == 0;
            BrokerRemoval removal = remove(hasElr, options / 2 == 0, false, replicas, isr, false);

            assertThat(removal.outcomes()).containsOnlyKeys(outcome);
            assertThat(partition(removal).leader()).isEqualTo(leader);
            assertThat(partition(removal).elr())
                    .containsExactlyInAnyOrderElementsOf(ids(hasElr ? elr : ""));
            assertThat(removal.image().brokers()).containsOnlyKeys(1, 2, 3, 4);
        }
    }

    @Test
    void fencedSurvivorLeadsOnlyOnceItHasStarted() {
        BrokerRemoval removal = remove(true, false, true, "231", "23");

        assertThat(LeaderlessReason.of(removal.image(), partition(removal)))
                .isEqualTo(new LeaderlessReason(List.of(1), true, LeaderlessReason.State.FENCED));
    }
}
