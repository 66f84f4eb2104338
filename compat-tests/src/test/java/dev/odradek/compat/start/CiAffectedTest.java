package dev.odradek.compat.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Home;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Checks what `.ci/check` selects for a changed file.
class CiAffectedTest {
    @Test
    void productChangeSelectsItsModuleAndTheSimulation() {
        assertThat(planFor("log/src/main/java/dev/odradek/log/PartitionLog.java"))
                .contains("main log", "tests log", "product", "simulate", "CleanerTest")
                .contains("ArchitectureTest", "LoggerNamesTest", "SettingReadersTest", "ManualTest")
                .doesNotContain("ServerTest", "QuickStartIT");
    }

    @Test
    void nestedModuleIsNotTakenForItsParent() {
        assertThat(planFor("broker/repair/src/main/java/dev/odradek/broker/repair/Deleted.java"))
                .contains("main broker/repair", "RepairTest")
                .doesNotContain("main broker", "ServerTest");
    }

    @Test
    void commandSelectsTheTestsOfAllCommandsButNoSimulation() {
        assertThat(planFor("commands/src/main/java/dev/odradek/broker/verify/VerifyTool.java"))
                .contains("main commands", "product", "VerifyToolTest", "PortCheckTest")
                .doesNotContain("simulate", "ServerTest");
    }

    @Test
    void partOfTheSimulationSelectsItsUsersInOtherPackages() {
        assertThat(
                        planFor(
                                "cluster-simulation/src/test/java/dev/odradek/broker/simulation/node/ClusterNode.java"))
                .contains("simulate", "SimulationPackagesTest", "TamperedClusterTest")
                .doesNotContain("ExposureTest");
    }

    @Test
    void changedTestSelectsNoOtherTestOfItsModule() {
        assertThat(planFor("log/src/test/java/dev/odradek/log/CleanerTest.java"))
                .contains("tests log", "CleanerTest")
                .doesNotContain("main log", "product", "PartitionLogTest");
    }

    @Test
    void fixtureOfProcessTestsSelectsItsUsers() {
        assertThat(planFor("compat-tests/src/test/java/dev/odradek/compat/start/Archive.java"))
                .contains("ArchiveIT")
                .doesNotContain("product", "QuickStartIT");
    }

    @Test
    void pageSelectsOnlyTheTestsOfTheManual() {
        assertThat(planFor("docs/reference/settings.md"))
                .contains("ManualTest", "ManualExamplesTest", "SettingsPageTest")
                .allMatch(line -> line.endsWith("Test"));
    }

    @Test
    void scriptSelectsTheQuickStart() {
        assertThat(planFor("bin/kafka-server-start.sh")).contains("ScriptsTest", "QuickStartIT");
    }

    /// Returns the lines of the plan, with simple names for the tests.
    private static List<String> planFor(String file) {
        String script = Home.checkout().resolve(".ci/affected").toString();
        var command = List.of("bash", "-c", "bash \"$0\" <<<\"$1\"", script, file);
        Child.Ended ended = Child.run(Home.work(), Map.of(), command);
        assertThat(ended.status()).as(ended::toString).isZero();
        return ended.out().lines().map(line -> line.replaceAll("^test .*/|\\.java$", "")).toList();
    }
}
