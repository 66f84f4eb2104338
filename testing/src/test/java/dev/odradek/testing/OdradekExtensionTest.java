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

    private static void noteProperties(String servers) {
        for (String name : SpringProperties.NAMES) {
            assertThat(System.getProperty(name)).isEqualTo(servers);
        }
        seen.add(servers);
    }

    @WithOdradek(topics = @Topic(name = "orders", partitions = 2, configs = "retention.ms=1000"))
    static class OfAClass {
        @BeforeAll
        static void first(@BootstrapServers String servers) {
            noteProperties(servers);
        }

        @Test
        void a(TestCluster cluster) {
            noteProperties(cluster.bootstrapServers());
        }

        @Nested
        class Inner {
            @Test
            void b(TestCluster cluster) {
                noteProperties(cluster.bootstrapServers());
            }
        }

        @Test
        @WithOdradek
        void c(TestCluster cluster) {
            noteProperties(cluster.bootstrapServers());
        }
    }

    @Test
    void aClassHasOneClusterAndATestMayHaveItsOwn() {
        run(OfAClass.class).assertStatistics(stats -> stats.succeeded(3));

        assertThat(seen).hasSize(4);
        assertThat(seen.stream().distinct()).hasSize(2);
        assertThat(SpringProperties.NAMES).allMatch(name -> System.getProperty(name) == null);
    }

    @WithOdradek
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    static class OfOneInstance {
        OfOneInstance(TestCluster cluster) {
            noteProperties(cluster.bootstrapServers());
        }

        @Test
        void a(TestCluster cluster) {
            noteProperties(cluster.bootstrapServers());
        }
    }

    @Test
    void theClusterIsThereBeforeAnInstanceForAllTests() {
        run(OfOneInstance.class).assertStatistics(stats -> stats.succeeded(1));

        assertThat(seen).hasSize(2);
        assertThat(seen.stream().distinct()).hasSize(1);
    }

    @WithOdradek(shared = true, topics = @Topic(name = "orders"))
    static class SharingOne {
        @Test
        void a(@BootstrapServers String servers) {
            noteProperties(servers);
        }
    }

    @WithOdradek(shared = true, topics = @Topic(name = "orders"))
    static class SharingTwo {
        @Test
        void a(@BootstrapServers String servers) {
            noteProperties(servers);
        }
    }

    @WithOdradek(shared = true, properties = "num.partitions=7")
    static class SharingAnother {
        @Test
        void a(@BootstrapServers String servers) {
            noteProperties(servers);
        }
    }

    @Test
    void classesThatWantTheSameMayShare() {
        run(SharingOne.class, SharingTwo.class, SharingAnother.class)
                .assertStatistics(stats -> stats.succeeded(3));

        assertThat(seen).hasSize(3);
        assertThat(seen.stream().distinct()).hasSize(2);
        assertThat(SpringProperties.NAMES).allMatch(name -> System.getProperty(name) == null);
    }

    @WithOdradek(properties = "num.partitions")
    static class Mistaken {
        @Test
        void a() {}
    }

    @Test
    void aPropertyWithoutAValueIsNamed() {
        var failed =
                EngineTestKit.engine("junit-jupiter")
                        .selectors(selectClass(Mistaken.class))
                        .execute()
                        .containerEvents()
                        .failed()
                        .list();

        assertThat(failed.toString())
                .contains(
                        "@WithOdradek has \"num.partitions\", which is not of the form name=value");
    }
}
