package dev.odradek.broker.simulation.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.simulation.node.ClusterSetup;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class DrawnSettingsTest {
    private static final int SEEDS = 50;

    @Test
    void everyRestrictionMatchesACandidate() {
        for (SettingRestriction restriction : SettingRestriction.ALL) {
            assertThat(DrawnSettings.CANDIDATES)
                    .as("the settings that match %s", restriction.names())
                    .anyMatch(restriction::matches);
        }
    }

    @Test
    void drawsTheSameForTheSameSeed() {
        for (long seed = 0; seed < SEEDS; seed++) {
            Scenario scenario = scenarioOf(seed);

            assertThat(draw(scenario, seed)).isEqualTo(draw(scenario, seed));
        }
    }

    @Test
    void everySubsetIsValidOnEveryNode() {
        for (long seed = 0; seed < SEEDS; seed++) {
            Scenario scenario = scenarioOf(seed);
            ClusterSetup setup = setupOf(scenario);
            Map<String, String> drawn = draw(scenario, seed);

            assertThat(drawn).hasSizeBetween(1, DrawnSettings.SETTINGS_MAX);
            for (Map<String, String> subset : subsetsOf(drawn)) {
                assertThatNoException()
                        .as("seed %d with %s", seed, subset)
                        .isThrownBy(() ->
                                IntStream.rangeClosed(1, setup.layout.nodes())
                                        .forEach(id -> setup.configWith(id, subset)));
            }
        }
    }

    @Test
    void everySettingThatIsNotLeftOutHasAnAllowedValue() {
        List<Scenario> scenarios =
                LongStream.range(0, SEEDS).mapToObj(DrawnSettingsTest::scenarioOf).toList();
        List<Setting<?>> withoutValue = new ArrayList<>();
        for (Setting<?> setting : DrawnSettings.CANDIDATES) {
            List<Scenario> eligible =
                    scenarios.stream()
                            .filter(each -> !SettingRestriction.leavesOut(each, setting))
                            .toList();
            if (!eligible.isEmpty()
                    && eligible.stream().noneMatch(each -> hasValue(each, setting))) {
                withoutValue.add(setting);
            }
        }

        assertThat(withoutValue).as("the settings to leave out, with a reason").isEmpty();
    }

    private static boolean hasValue(Scenario scenario, Setting<?> setting) {
        return new DrawnSettings(scenario, setupOf(scenario), 0).drawValue(setting).isPresent();
    }

    private static Scenario scenarioOf(long seed) {
        return Scenario.of(new Recipe(Preset.ALL, seed));
    }

    private static ClusterSetup setupOf(Scenario scenario) {
        return scenario.newSetup(new SplittableRandom(0));
    }

    private static Map<String, String> draw(Scenario scenario, long seed) {
        return DrawnSettings.draw(scenario, setupOf(scenario), new SplittableRandom(seed));
    }

    private static List<Map<String, String>> subsetsOf(Map<String, String> settings) {
        List<Map<String, String>> subsets = new ArrayList<>(List.of(Map.of()));
        settings.forEach((name, value) -> {
            for (Map<String, String> subset : List.copyOf(subsets)) {
                var larger = new TreeMap<>(subset);
                larger.put(name, value);
                subsets.add(larger);
            }
        });
        return subsets;
    }
}
