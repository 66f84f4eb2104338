package dev.odradek.broker.simulation;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import org.junit.jupiter.api.Test;

class SimulationPackagesTest {
    @Test
    void haveNoCycles() {
        slices().matching("dev.odradek.broker.(**)")
                .should()
                .beFreeOfCycles()
                .check(new ClassFileImporter().importPackagesOf(ClusterRun.class));
    }
}
