package dev.odradek.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.testkit.engine.EngineTestKit;
import org.junit.platform.testkit.engine.Events;

class OdradekExtensionTest {
    /// The bootstrap servers that the nested test classes observed, in order.
    private static final List<String> seen = new ArrayList<>();

    private static Events run(Class<?>... classes) {
        seen.clear();
        var selectors = new ArrayList<DiscoverySelector>();
        for (Class<?> each : classes) {
            selectors.add(selectClass(each));
        }
        return EngineTestKit.engine("junit-jupiter")
                .selectors(selectors.toArray(DiscoverySelector[]::new))
                .execute()
                .testEvents();
    }

    private static void checkAndRecord(String servers) {
        for (String name : SpringProperties.NAMES) {
            assertThat(System.getProperty(name)).isEqualTo(servers);
        }
        seen.add(servers);
    }

    @WithOdradek(topics = @Topic(name = "orders", partitions = 2, configs = "retention.ms=1000"))
    static class ClassLevelCluster {
        @BeforeAll
        static void first(@BootstrapServers String servers) {
            checkAndRecord(servers);
        }

        @Test
        void a(TestCluster cluster) {
            checkAndRecord(cluster.bootstrapServers());
        }

        @Nested
        class Inner {
            @Test
            void b(TestCluster cluster) {
                checkAndRecord(cluster.bootstrapServers());
            }
        }

        @Test
        @WithOdradek
        void c(TestCluster cluster) {
            checkAndRecord(cluster.bootstrapServers());
        }
    }

    @Test
    void classSharesOneClusterAndMethodCanHaveItsOwn() {
        run(ClassLevelCluster.class).assertStatistics(stats -> stats.succeeded(3));

        assertThat(seen).hasSize(4);
        assertThat(seen.stream().distinct()).hasSize(2);
        assertThat(SpringProperties.NAMES).allMatch(name -> System.getProperty(name) == null);
    }

    @WithOdradek
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    static class PerClassLifecycle {
        PerClassLifecycle(TestCluster cluster) {
            checkAndRecord(cluster.bootstrapServers());
        }

        @Test
        void a(TestCluster cluster) {
            checkAndRecord(cluster.bootstrapServers());
        }
    }

    @Test
    void clusterStartsBeforePerClassInstanceIsCreated() {
        run(PerClassLifecycle.class).assertStatistics(stats -> stats.succeeded(1));

        assertThat(seen).hasSize(2);
        assertThat(seen.stream().distinct()).hasSize(1);
    }

    @WithOdradek(shared = true, topics = @Topic(name = "orders"))
    static class SharingOne {
        @Test
        void a(@BootstrapServers String servers) {
            checkAndRecord(servers);
        }
    }

    @WithOdradek(shared = true, topics = @Topic(name = "orders"))
    static class SharingTwo {
        @Test
        void a(@BootstrapServers String servers) {
            checkAndRecord(servers);
        }
    }

    @WithOdradek(shared = true, properties = "num.partitions=7")
    static class SharingOtherSettings {
        @Test
        void a(@BootstrapServers String servers) {
            checkAndRecord(servers);
        }
    }

    @Test
    void classesWithSameSettingsShareCluster() {
        run(SharingOne.class, SharingTwo.class, SharingOtherSettings.class)
                .assertStatistics(stats -> stats.succeeded(3));

        assertThat(seen).hasSize(3);
        assertThat(seen.stream().distinct()).hasSize(2);
        assertThat(SpringProperties.NAMES).allMatch(name -> System.getProperty(name) == null);
    }

    @WithOdradek(properties = "num.partitions")
    static class InvalidProperty {
        @Test
        void a() {}
    }

    @Test
    void reportsPropertyWithoutValue() {
        var failed =
                EngineTestKit.engine("junit-jupiter")
                        .selectors(selectClass(InvalidProperty.class))
                        .execute()
                        .containerEvents()
                        .failed()
                        .list();

        assertThat(failed.toString())
                .contains(
                        "@WithOdradek has \"num.partitions\", which is not of the form name=value");
    }
}
