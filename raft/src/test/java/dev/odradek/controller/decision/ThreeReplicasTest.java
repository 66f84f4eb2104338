package dev.odradek.controller.decision;

import static dev.odradek.metadata.PartitionRegistration.NO_LEADER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.controller.decision.PartitionChange.Election;
import dev.odradek.metadata.LeaderRecoveryState;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.metadata.PartitionChangeRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Applies every change of the ISR, and the cancellation of a reassignment, to all consistent
/// states of three replicas. [PartitionChange#record] checks the consistency of the result itself.
class ThreeReplicasTest {
    private static final Uuid ID = new Uuid(5, 6);
    private static final List<Integer> REPLICAS = List.of(0, 1, 2);
    private static final List<List<Integer>> SUBSETS =
            IntStream.range(0, 8)
                    .mapToObj(
                            bits -> REPLICAS.stream().filter(id -> (bits >> id & 1) == 1).toList())
                    .toList();

    /// The replicas that are being added, and those that are being removed.
    private static final List<List<List<Integer>>> REASSIGNMENTS =
            List.of(
                    List.of(List.of(), List.of()),
                    List.of(List.of(0), List.of()),
                    List.of(List.of(), List.of(2)),
                    List.of(List.of(0), List.of(2)),
                    List.of(List.of(0), List.of(1, 2)),
                    List.of(List.of(0, 2), List.of(2)));

    @ParameterizedTest
    @CsvSource({"false, 2", "true, 1", "true, 2", "true, 3"})
    void electsACompleteReplicaWheneverOneIsLive(boolean isElrEnabled, int minIsr) {
        List<PartitionRegistration> states = states();
        assertThat(states).hasSize(486);
        for (List<Integer> live : SUBSETS) {
            var rules =
                    new PartitionChange.Rules(
                            MetadataVersion.LATEST_PRODUCTION,
                            isElrEnabled,
                            minIsr,
                            live::contains,
                            _ -> ID);
            for (PartitionRegistration before : states) {
                for (Election election : Election.values()) {
                    checkChanges(before, rules, live, election);
                }
            }
        }
    }

    private static void checkChanges(
            PartitionRegistration before,
            PartitionChange.Rules rules,
            List<Integer> live,
            Election election) {
        for (List<Integer> isr : SUBSETS) {
            // Only a live leader adds to its ISR, and it never removes itself.
            if (live.contains(before.leader())
                    ? isr.contains(before.leader())
                    : before.isr().containsAll(isr)) {
                check(new PartitionChange(ID, 0, before, rules), before, isr, live, election);
            }
        }
        List<Integer> adding = before.addingReplicas();
        if (before.isReassigning() && !adding.contains(before.leader())) {
            var cancellation =
                    new PartitionChange(ID, 0, before, rules)
                            .replicas(without(REPLICAS, adding), List.of(), List.of());
            check(cancellation, before, without(before.isr(), adding), live, election);
        }
    }

    private static void check(
            PartitionChange change,
            PartitionRegistration before,
            List<Integer> isr,
            List<Integer> live,
            Election election) {
        PartitionChangeRecord record =
                change.isr(isr)
                        .election(election)
                        .record()
                        .map(each -> (PartitionChangeRecord) each.message())
                        .orElseGet(PartitionChangeRecord::new);
        int leader =
                record.leader() == PartitionRegistration.NO_LEADER_CHANGE
                        ? before.leader()
                        : record.leader();
        List<Integer> replicas = PartitionMembers.of(before).after(record).replicas();
        List<Integer> complete =
                isr.stream().filter(id -> live.contains(id) && replicas.contains(id)).toList();
        boolean wasEligible =
                isr.contains(leader)
                        || before.isr().contains(leader)
                        || before.elr().contains(leader);
        boolean isRight;
        if (!complete.isEmpty()) {
            boolean mustStay = election != Election.PREFERRED && complete.contains(before.leader());
            isRight = mustStay ? leader == before.leader() : complete.contains(leader);
        } else if (leader == NO_LEADER) {
            isRight = election != Election.FORCED || Collections.disjoint(live, replicas);
        } else {
            boolean mayBeUnclean =
                    election == Election.UNCLEAN
                            || election == Election.FORCED
                            || before.lastKnownElr().contains(leader);
            isRight =
                    live.contains(leader)
                            && (wasEligible
                                    || (mayBeUnclean
                                            && record.leaderRecoveryState()
                                                    == LeaderRecoveryState.RECOVERING.code()));
        }
        if (!isRight) {
            throw new AssertionError(
                    "%s with ISR %s and live brokers %s changes %s by %s"
                            .formatted(election, isr, live, before, record));
        }
    }

    private static List<PartitionRegistration> states() {
        var states = new ArrayList<PartitionRegistration>();
        for (List<Integer> isr : SUBSETS) {
            for (List<Integer> elr : SUBSETS) {
                if (Collections.disjoint(isr, elr)) {
                    isr.forEach(leader -> states.addAll(states(isr, elr, leader, List.of())));
                    states.addAll(states(isr, elr, NO_LEADER, List.of()));
                    states.addAll(states(isr, elr, NO_LEADER, List.of(1)));
                }
            }
        }
        return states;
    }

    private static List<PartitionRegistration> states(
            List<Integer> isr, List<Integer> elr, int leader, List<Integer> lastLeader) {
        return REASSIGNMENTS.stream()
                .map(each ->
                        new PartitionRegistration(
                                REPLICAS,
                                List.of(ID, ID, ID),
                                isr,
                                each.getLast(),
                                each.getFirst(),
                                leader,
                                LeaderRecoveryState.RECOVERED,
                                3,
                                7,
                                elr,
                                lastLeader))
                .toList();
    }

    private static List<Integer> without(List<Integer> all, List<Integer> some) {
        return all.stream().filter(id -> !some.contains(id)).toList();
    }
}
