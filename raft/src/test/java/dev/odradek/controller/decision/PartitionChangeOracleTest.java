package dev.odradek.controller.decision;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.metadata.LeaderRecoveryState;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.metadata.PartitionChangeRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.controller.PartitionChangeBuilder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Applies random changes to random partitions and compares the record with the one from Kafka's
/// `PartitionChangeBuilder`.
class PartitionChangeOracleTest {
    private static final Uuid TOPIC = new Uuid(5, 6);

    private final SplittableRandom random = new SplittableRandom(42);

    private List<Integer> randomSubset(List<Integer> from) {
        return from.stream().filter(_ -> random.nextInt(3) > 0).toList();
    }

    private List<Integer> broker(int atLeast) {
        return random.ints(0, 6).distinct().limit(random.nextInt(atLeast, 5)).boxed().toList();
    }

    private PartitionRegistration partition(boolean elrEnabled) {
        var replicas = broker(1);
        var isr = randomSubset(replicas);
        if (isr.isEmpty() && !elrEnabled) {
            isr = List.of(replicas.getFirst());
        }
        var outside = new ArrayList<>(replicas);
        outside.removeAll(isr);
        List<Integer> elr = elrEnabled ? randomSubset(outside) : List.of();
        List<Integer> removing = random.nextInt(4) == 0 ? randomSubset(replicas) : List.of();
        List<Integer> adding = List.of();
        if (random.nextInt(4) == 0) {
            var rest = new ArrayList<>(replicas);
            rest.removeAll(removing);
            adding = randomSubset(rest);
        }
        int leader =
                isr.isEmpty() || random.nextInt(5) == 0 ? -1 : isr.get(random.nextInt(isr.size()));
        return new PartitionRegistration(
                replicas,
                replicas.stream().map(r -> new Uuid(100, 1000 + r)).toList(),
                isr,
                removing,
                adding,
                leader,
                random.nextInt(5) == 0
                        ? LeaderRecoveryState.RECOVERING
                        : LeaderRecoveryState.RECOVERED,
                3,
                7,
                elr,
                elrEnabled && leader == -1 && random.nextBoolean()
                        ? List.of(replicas.getFirst())
                        : List.of());
    }

    private static int[] array(List<Integer> list) {
        return list.stream().mapToInt(i -> i).toArray();
    }

    private static org.apache.kafka.common.Uuid kafka(Uuid id) {
        return new org.apache.kafka.common.Uuid(
                id.mostSignificantBits(), id.leastSignificantBits());
    }

    private static org.apache.kafka.metadata.PartitionRegistration kafka(PartitionRegistration p) {
        return new org.apache.kafka.metadata.PartitionRegistration.Builder()
                .setReplicas(array(p.replicas()))
                .setDirectories(
                        p.directories().stream()
                                .map(PartitionChangeOracleTest::kafka)
                                .toArray(org.apache.kafka.common.Uuid[]::new))
                .setIsr(array(p.isr()))
                .setRemovingReplicas(array(p.removingReplicas()))
                .setAddingReplicas(array(p.addingReplicas()))
                .setElr(array(p.elr()))
                .setLastKnownElr(array(p.lastKnownElr()))
                .setLeader(p.leader())
                .setLeaderRecoveryState(
                        org.apache.kafka.metadata.LeaderRecoveryState.of(
                                p.leaderRecoveryState().code()))
                .setLeaderEpoch(p.leaderEpoch())
                .setPartitionEpoch(p.partitionEpoch())
                .build();
    }

    private static List<Integer> orElse(@Nullable List<Integer> changed, List<Integer> before) {
        return changed == null ? before : changed;
    }

    private static @Nullable Set<Integer> set(@Nullable List<Integer> list) {
        return list == null ? null : new HashSet<>(list);
    }

    @Test
    void buildsSameRecordAsKafka() {
        for (int round = 0; round < 60_000; round++) {
            var versions = MetadataVersion.values();
            var version = versions[random.nextInt(versions.length)];
            boolean elr = version.isElrSupported() && random.nextBoolean();
            int minIsr = random.nextInt(1, 4);
            var before = partition(elr);
            var alive = new HashSet<>(randomSubset(List.of(0, 1, 2, 3, 4, 5)));
            IntPredicate acceptable = alive::contains;
            var ours =
                    new PartitionChange(
                            TOPIC,
                            0,
                            before,
                            new PartitionChange.Rules(
                                    version, elr, minIsr, acceptable, id -> new Uuid(7, id)));
            var theirs =
                    new PartitionChangeBuilder(
                                    kafka(before),
                                    kafka(TOPIC),
                                    0,
                                    acceptable,
                                    org.apache.kafka.server.common.MetadataVersion.fromFeatureLevel(
                                            version.level()),
                                    minIsr,
                                    elr)
                            .setDefaultDirProvider(id -> new org.apache.kafka.common.Uuid(7, id));
            applyRandomChanges(before, ours, theirs);

            var record = ours.record();
            var expected = theirs.build();

            // Kafka keeps a removed replica in the ELR, which blocks the last known leader.
            if (record.isPresent()
                    && ((PartitionChangeRecord) record.get().message()).replicas()
                            instanceof List<Integer> kept
                    && !kept.containsAll(before.elr())) {
                continue;
            }
            // Kafka completes this reassignment only with the partition's next change.
            if (record.isPresent()
                    && record.get().message() instanceof PartitionChangeRecord change
                    && List.of(change.leader()).equals(orElse(change.replicas(), before.replicas()))
                    && expected.orElseThrow().message()
                            instanceof org.apache.kafka.common.metadata.PartitionChangeRecord kafkas
                    && !Objects.equals(change.replicas(), kafkas.replicas())) {
                assertThat(change.leader()).isEqualTo(kafkas.leader());
                continue;
            }
            String description =
                    "round " + round + ": " + before + " alive " + alive + " " + version;
            if (expected.isPresent() && referencesNonReplica(before, expected.get().message())) {
                continue;
            }
            assertThat(record.isPresent()).as(description).isEqualTo(expected.isPresent());
            if (record.isPresent()) {
                var a = (PartitionChangeRecord) record.get().message();
                var b =
                        (org.apache.kafka.common.metadata.PartitionChangeRecord)
                                expected.get().message();
                assertThat(record.get().version())
                        .as(description)
                        .isEqualTo(expected.get().version());
                assertThat(a.leader()).as(description).isEqualTo(b.leader());
                assertThat(a.isr()).as(description).isEqualTo(b.isr());
                assertThat(a.replicas()).as(description).isEqualTo(b.replicas());
                assertThat(a.removingReplicas()).as(description).isEqualTo(b.removingReplicas());
                assertThat(a.addingReplicas()).as(description).isEqualTo(b.addingReplicas());
                assertThat(a.leaderRecoveryState())
                        .as(description)
                        .isEqualTo(b.leaderRecoveryState());
                // Kafka keeps the ELR even when the new leader can commit alone.
                boolean commitsAlone =
                        minIsr == 1 && List.of(a.leader()).equals(orElse(a.isr(), before.isr()));
                if (!commitsAlone || !orElse(a.eligibleLeaderReplicas(), before.elr()).isEmpty()) {
                    assertThat(set(a.eligibleLeaderReplicas()))
                            .as(description)
                            .isEqualTo(set(b.eligibleLeaderReplicas()));
                }
                // Kafka records a last known leader only at the moment when the leader is lost.
                boolean lacksLastKnownLeader =
                        !before.hasLeader()
                                && a.leader() < 0
                                && Collections.disjoint(
                                        before.lastKnownElr(),
                                        orElse(a.replicas(), before.replicas()));
                if (!lacksLastKnownLeader) {
                    assertThat(a.lastKnownElr()).as(description).isEqualTo(b.lastKnownElr());
                }
                assertThat(String.valueOf(a.directories()))
                        .as(description)
                        .isEqualTo(String.valueOf(b.directories()));
            }
        }
    }

    /// Whether Kafka's record elects a broker that is not a replica, or keeps a broker in the ISR
    /// or ELR after a reassignment removed its replica. The latter leaves the partition leaderless
    /// permanently.
    private static boolean referencesNonReplica(PartitionRegistration before, ApiMessage message) {
        var change = (org.apache.kafka.common.metadata.PartitionChangeRecord) message;
        var kept = new HashSet<>(orElse(change.eligibleLeaderReplicas(), before.elr()));
        if (change.isr() == null) {
            kept.addAll(before.isr());
        }
        if (change.leader() >= 0) {
            kept.add(change.leader());
        }
        return !orElse(change.replicas(), before.replicas()).containsAll(kept);
    }

    private void applyRandomChanges(
            PartitionRegistration before, PartitionChange ours, PartitionChangeBuilder theirs) {
        boolean addsReplicas = !before.addingReplicas().isEmpty();
        if (random.nextBoolean()) {
            var isr = randomSubset(before.replicas());
            ours.isr(isr);
            theirs.setTargetIsr(isr);
        }
        if (random.nextInt(4) == 0) {
            var replicas = broker(1);
            var removing = randomSubset(replicas);
            var adding = new ArrayList<>(replicas);
            adding.removeAll(before.replicas());
            // Kafka never completes a reassignment that both adds and removes a replica.
            adding.removeAll(removing);
            ours.replicas(replicas, removing, adding);
            theirs.setTargetReplicas(replicas).setTargetRemoving(removing).setTargetAdding(adding);
            addsReplicas = !adding.isEmpty();
        }
        // Unlike Kafka's, our unclean elections exclude the replicas that are being added.
        switch (random.nextInt(addsReplicas ? 2 : 3)) {
            case 0 -> {}
            case 1 -> {
                ours.election(PartitionChange.Election.PREFERRED);
                theirs.setElection(PartitionChangeBuilder.Election.PREFERRED);
            }
            default -> {
                ours.election(PartitionChange.Election.UNCLEAN);
                theirs.setElection(PartitionChangeBuilder.Election.UNCLEAN);
            }
        }
        if (random.nextInt(4) == 0) {
            int lost = random.nextInt(6);
            ours.uncleanShutdown(lost);
            theirs.setUncleanShutdownReplicas(List.of(lost));
        }
        if (random.nextInt(4) == 0) {
            int broker = before.replicas().getFirst();
            ours.directory(broker, new Uuid(8, 8));
            theirs.setDirectory(broker, new org.apache.kafka.common.Uuid(8, 8));
        }
        if (random.nextInt(4) == 0) {
            ours.recoveryState(LeaderRecoveryState.RECOVERED);
            theirs.setTargetLeaderRecoveryState(
                    org.apache.kafka.metadata.LeaderRecoveryState.RECOVERED);
        }
    }
}
