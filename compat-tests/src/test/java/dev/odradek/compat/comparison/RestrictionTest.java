package dev.odradek.compat.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.comparison.Setting.Range;
import dev.odradek.compat.comparison.Setting.Scope;
import org.junit.jupiter.api.Test;

/// Keeps the comparison in step with the settings table.
class RestrictionTest {
    @Test
    void tableHasSettingsOfEveryScope() {
        assertThat(Setting.ALL).map(Setting::scope).contains(Scope.values());
    }

    @Test
    void understandsTheBoundsOfEveryIntegerAndFlag() {
        assertThat(Setting.ALL)
                .filteredOn(setting -> setting.validValues().matches(".*(integer|true|one of).*"))
                .allMatch(setting -> setting.range() != null || !setting.choices().isEmpty());
    }

    @Test
    void everyRestrictionNamesASetting() {
        assertThat(Restriction.ALL)
                .allMatch(restriction -> Setting.ALL.stream().anyMatch(restriction::appliesTo));
    }

    @Test
    void restrictionsLeaveAValue() {
        for (Setting setting : Setting.ALL) {
            if (Restriction.allows(setting) && setting.range() instanceof Range range) {
                Range narrowed = Restriction.narrow(setting, range);
                assertThat(narrowed.min()).as(setting.name()).isLessThanOrEqualTo(narrowed.max());
            }
        }
    }
}
