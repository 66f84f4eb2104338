package dev.odradek.log;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

/// Checks that the log module has no clock, thread, file access or randomness of its own, and that
/// its package dependencies point one way.
final class ArchitectureTest {
    private static final JavaClasses CLASSES =
            new ClassFileImporter()
                    .withImportOption(new ImportOption.DoNotIncludeTests())
                    .importPackages("dev.odradek.log");

    @Test
    void accessesFilesOnlyThroughDisk() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.nio.file.Files")
                .orShould()
                .dependOnClassesThat()
                .resideInAnyPackage("java.net..")
                .orShould()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.io.File")
                .because("the simulator must see every access: use base.disk.Disk")
                .check(CLASSES);
    }

    @Test
    void injectsTimeThreadsAndRandomness() {
        noClasses()
                .should()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .dependOnClassesThat()
                .belongToAnyOf(
                        Thread.class,
                        java.util.Random.class,
                        java.util.concurrent.ThreadLocalRandom.class,
                        java.util.UUID.class,
                        java.time.Instant.class)
                .because("they come from Clock, Tasks and RandomGenerator")
                .check(CLASSES);
    }

    @Test
    void packagesHaveNoCycles() {
        slices().matching("dev.odradek.log.(*)..").should().beFreeOfCycles().check(CLASSES);
        noClasses()
                .that()
                .resideOutsideOfPackages("dev.odradek.log", "dev.odradek.log.node")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("dev.odradek.log")
                .because("components must not depend on the top-level package")
                .check(CLASSES);
    }

    @Test
    void logDoesNotDependOnNodePackage() {
        noClasses()
                .that()
                .resideOutsideOfPackage("dev.odradek.log.node")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("dev.odradek.log.node")
                .because("code that manages all logs is layered above the code of a single log")
                .check(CLASSES);
    }
}
