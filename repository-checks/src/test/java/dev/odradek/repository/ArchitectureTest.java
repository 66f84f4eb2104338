package dev.odradek.repository;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import dev.odradek.ProductClasses;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks the product against `ArchitectureRules`, and checks that the rules detect planted
/// violations.
class ArchitectureTest {
    private static final String PLANTED = "dev.odradek.planted";
    private static final JavaClasses PRODUCT = ProductClasses.in("dev.odradek");

    static Stream<ArchRule> rules() {
        return new ArchitectureRules("dev.odradek").all().stream();
    }

    @ParameterizedTest
    @MethodSource("rules")
    void productSatisfiesRule(ArchRule rule) {
        rule.allowEmptyShould(true).check(PRODUCT);
    }

    @Test
    void importsClassesOfEveryArea() {
        for (String area : ArchitectureRules.areas()) {
            assertThat(
                            PRODUCT.stream()
                                    .anyMatch(type ->
                                            type.getPackageName()
                                                    .startsWith("dev.odradek." + area)))
                    .as(area)
                    .isTrue();
        }
    }

    /// The Maven dependencies must match the rules.
    @ParameterizedTest
    @EnumSource
    void brokerModuleMatchesItsPackagesAndMavenDependencies(BrokerModule module) throws Exception {
        var source = new SourceModule(Path.of("..", module.folder()));
        assertThat(source.packages()).containsExactlyInAnyOrderElementsOf(module.packages());
        assertThat(source.dependencies())
                .filteredOn(name -> name.startsWith("odradek-broker-"))
                .containsExactlyInAnyOrderElementsOf(
                        module.uses().stream()
                                .map(used -> "odradek-" + used.folder().replace('/', '-'))
                                .toList());
    }

    /// Each planted class, with the text that its violation report must contain.
    static List<Planted> planted() {
        return List.of(
                new Planted("raft.core.ReadsClock", "base.time.Clock"),
                new Planted("raft.core.OpensASocket", "does no I/O"),
                new Planted("raft.core.Logs", "let the caller log it"),
                new Planted("groups.UsesTheLog", "groups may depend only on"),
                new Planted("groups.UsesLock", "does no I/O"),
                new Planted("metadata.UsesController", "metadata may depend only on"),
                new Planted("controller.SeesTheLog", "only raft.store may access the log"),
                new Planted("log.OpensAFile", "base.disk.Disk"),
                new Planted("log.Sleeps", "TaskQueue.schedule"),
                new Planted("log.CreatesThread", "base.task.Tasks"),
                new Planted("broker.fetch.CreatesRandom", "RandomGenerator as an argument"),
                new Planted("broker.fetch.Uuids", "RandomGenerator as an argument"),
                new Planted("broker.fetch.UsesAPool", "base.task.Tasks"),
                new Planted("broker.request.TouchesAChannel", "confined to broker.net"),
                new Planted("broker.request.CycleStart", "Cycle detected"),
                new Planted("broker.fetch.CycleEnd", "broker/replication may use only"),
                new Planted("surprise.UnlistedPackage", "ArchitectureRules.ALLOWED_DEPENDENCIES"));
    }

    record Planted(String type, String expectedText) {}

    @ParameterizedTest
    @MethodSource("planted")
    void detectsPlantedViolation(Planted planted) {
        JavaClasses classes = new ClassFileImporter().importPackages(PLANTED);
        List<String> failures =
                new ArchitectureRules(PLANTED)
                        .all().stream()
                                .map(rule -> rule.allowEmptyShould(true).evaluate(classes))
                                .filter(result -> result.hasViolation())
                                .map(result -> result.getFailureReport().toString())
                                .toList();

        assertThat(failures)
                .anySatisfy(failure ->
                        assertThat(failure)
                                .contains(PLANTED + "." + planted.type())
                                .contains(planted.expectedText()));
    }

    @Test
    void acceptsClassesWithoutViolations() {
        JavaClasses classes = new ClassFileImporter().importPackages(PLANTED + ".base");

        assertThat(new ArchitectureRules(PLANTED).all())
                .noneMatch(rule -> rule.allowEmptyShould(true).evaluate(classes).hasViolation());
    }
}
