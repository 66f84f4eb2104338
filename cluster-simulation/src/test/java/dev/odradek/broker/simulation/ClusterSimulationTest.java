package dev.odradek.broker.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.check.Moment;
import dev.odradek.broker.simulation.cluster.ClientEvent;
import dev.odradek.broker.simulation.cluster.EventCounts;
import dev.odradek.broker.simulation.cluster.PipelineEvent;
import dev.odradek.broker.simulation.cluster.Preset;
import dev.odradek.broker.simulation.cluster.Recipe;
import dev.odradek.broker.simulation.cluster.Scenario;
import dev.odradek.broker.simulation.cluster.Trait;
import dev.odradek.broker.simulation.fault.MomentCounts;
import dev.odradek.broker.simulation.fault.Moments;
import dev.odradek.broker.simulation.workload.balancer.BalancerEvent;
import dev.odradek.broker.simulation.workload.mirror.MirrorEvent;
import dev.odradek.broker.simulation.workload.tier.TierEvent;
import dev.odradek.log.moment.LogMoment;
import dev.odradek.sim.Seeds;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Runs random clusters under random faults. [Seeds] describes the options.
@Tag("extended")
class ClusterSimulationTest {
    @ParameterizedTest
    @EnumSource
    void everySeedKeepsInvariantsAndMakesProgress(Preset preset) {
        int seeds =
                switch (preset) {
                    case DEFAULT -> 60;
                    case ALL -> 4;
                    default -> 1;
                };
        Seeds.forEach(seeds, seed -> ClusterRun.completed(preset, seed));
    }

    @Test
    void runsTheSameWithOnlyTheIngredientsThatItHasUsed() {
        for (long seed = 1; seed <= 10; seed++) {
            var recipe = new Recipe(Preset.DEFAULT, seed);
            ClusterRun drawn = ClusterRun.completed(recipe);

            assertThat(ClusterRun.completed(recipe.withOnly(drawn.ingredients())).traceHash())
                    .as(recipe.command())
                    .isEqualTo(drawn.traceHash());
        }
    }

    @Test
    void faultsFollowOnlyTheNamedMoment() {
        Moment moment = LogMoment.SEGMENT_ROLLED;
        List<String> ingredients =
                List.of("SMALL_SEGMENTS", "STRIKES", "KILL", "PAUSE", moment.name());
        var counts = new MomentCounts();
        for (long seed = 1; seed <= 10; seed++) {
            counts.add(
                    ClusterRun.completed(new Recipe(Preset.DEFAULT, seed).withOnly(ingredients))
                            .moments());
        }

        assertThat(Moments.ALL)
                .filteredOn(each -> counts.strikes(each) > 0)
                .containsExactly(moment);
    }

    @Test
    void archivedRecordsReachDeadLetterTopic() {
        assertReaches(Preset.SHARES, Trait.DEAD_LETTERS, ClientEvent.DEAD_LETTER_READ);
    }

    @Test
    void cleanerRemovesTombstones() {
        assertReaches(Preset.COMPACTION, Trait.COMPACTION, ClientEvent.TOMBSTONE_REMOVED);
    }

    @Test
    void brokersRegisterSchemas() {
        assertReaches(Preset.DEFAULT, Trait.REGISTRY, ClientEvent.SCHEMA_REGISTERED);
    }

    @Test
    void oldClientsProduceAndConsume() {
        assertReaches(
                Preset.DEFAULT,
                Trait.LEGACY_CLIENTS,
                ClientEvent.LEGACY_RECORD_ACKNOWLEDGED,
                ClientEvent.LEGACY_RECORD_READ);
    }

    @Test
    void mirrorCopiesRecordsAndOffsets() {
        assertReaches(
                Preset.MIRROR,
                Trait.MIRROR,
                MirrorEvent.BATCH_COPIED,
                MirrorEvent.GROUP_OFFSET_COPIED,
                MirrorEvent.STOPPED_AS_PLANNED);
    }

    @Test
    @Tag("long")
    void reachesEveryPathOfMirroring() {
        assertReaches(Preset.MIRROR, Trait.MIRROR, MirrorEvent.values());
    }

    @Test
    void timesHealthyRequestsDuringSlowdown() {
        assertReaches(Preset.SLOW, Trait.SLOWDOWN, ClientEvent.HEALTHY_REQUEST_TIMED);
    }

    @Test
    @Tag("long")
    void throttlesByEveryQuotaAndDeposesLeadersUnnoticed() {
        assertReaches(Preset.PIPELINE, Trait.QUOTAS, PipelineEvent.values());
    }

    @Test
    @Tag("long")
    void reachesEveryPathOfTieredStorage() {
        assertReaches(Preset.TIERING, Trait.TIERING, TierEvent.values());
    }

    @Test
    @Tag("long")
    void reachesEveryPathOfTheBalancer() {
        assertReaches(Preset.BALANCER, Trait.BALANCER, BalancerEvent.values());
    }

    /// Runs the seeds with a trait until all the events have occurred.
    private static void assertReaches(Preset preset, Trait trait, Enum<?>... expected) {
        var events = new EventCounts();
        seedsWith(preset, trait)
                .limit(50L * expected.length)
                .takeWhile(_ -> !events.reached().containsAll(List.of(expected)))
                .forEach(seed -> events.add(ClusterRun.completed(preset, seed).events()));

        assertThat(events.reached()).contains(expected);
    }

    /// Identity hash codes and the iteration order of immutable sets differ between JVMs.
    @Test
    void sameSeedHasSameTraceInAnotherJvm() throws Exception {
        long seed =
                seedsWith(
                                Preset.ALL,
                                Trait.TRANSACTIONS,
                                Trait.GROUPS,
                                Trait.SHARE_GROUPS,
                                Trait.COMPACTION,
                                Trait.BALANCER,
                                Trait.TIERING)
                        .findFirst()
                        .orElseThrow();
        Process other = TraceHash.start(Preset.ALL, seed);
        try {
            long hash = ClusterRun.completed(Preset.ALL, seed).traceHash();

            assertThat(other.inputReader().readLine()).isEqualTo(Long.toString(hash));
        } finally {
            other.destroy();
        }
    }

    @Test
    void blockedTasksReplayExactly() {
        assertThat(ClusterRun.completed(Preset.SLOW, 1).traceHash())
                .isEqualTo(ClusterRun.completed(Preset.SLOW, 1).traceHash());
    }

    private static LongStream seedsWith(Preset preset, Trait... traits) {
        return LongStream.range(1, 100_000)
                .filter(seed ->
                        Scenario.of(new Recipe(preset, seed))
                                .traits()
                                .containsAll(List.of(traits)));
    }
}
