package dev.odradek.raft;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

/// Checks the allowed dependencies of the raft packages.
class RaftArchitectureTest {
    private static final JavaClasses CLASSES =
            new ClassFileImporter()
                    .withImportOption(new ImportOption.DoNotIncludeTests())
                    .importPackages("dev.odradek.raft");

    @Test
    void coreHasNoIoOrConcurrencyDependencies() {
        noClasses()
                .that()
                .resideInAPackage("..raft.core")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "java.net..",
                        "java.nio..",
                        "java.io..",
                        "java.util.concurrent..",
                        "org.slf4j..",
                        "dev.odradek.base.time..",
                        "dev.odradek.base.task..",
                        "dev.odradek.base.disk..",
                        "dev.odradek.log..",
                        "dev.odradek.raft.store..",
                        "dev.odradek.raft.driver..")
                .because("the core takes events and the current time and returns effects")
                .check(CLASSES);
    }

    @Test
    void onlyStoreDependsOnLogModule() {
        noClasses()
                .that()
                .resideOutsideOfPackage("..raft.store")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("dev.odradek.log..")
                .because("other packages access the log through MetadataLog")
                .check(CLASSES);
    }

    @Test
    void doesNotUseSystemTimeThreadsOrRandomDirectly() {
        noClasses()
                .should()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .callMethod(Thread.class, "sleep", long.class)
                .orShould()
                .dependOnClassesThat()
                .belongToAnyOf(Thread.class, java.util.Random.class)
                .because("Clock, Tasks and RandomGenerator are injected")
                .check(CLASSES);
    }

    @Test
    void packagesHaveNoCycles() {
        slices().matching("dev.odradek.raft.(*)..").should().beFreeOfCycles().check(CLASSES);
    }
}
