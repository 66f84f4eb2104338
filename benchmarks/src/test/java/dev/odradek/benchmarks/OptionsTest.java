package dev.odradek.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.odradek.benchmarks.result.PeerFacts;
import dev.odradek.benchmarks.work.Pace;
import dev.odradek.compat.harness.Home;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OptionsTest {
    @Test
    void defaultsToFiveRoundsOfAllWorkloadsOnAllPeers() {
        Options options = Options.parse(List.of());

        assertThat(options.rounds()).isEqualTo(5);
        assertThat(options.pace()).isEqualTo(Pace.full());
        assertThat(options.only()).isEmpty();
        assertThat(options.peers())
                .containsExactly(PeerFacts.KAFKA, PeerFacts.KAFKA_TUNED, PeerFacts.ODRADEK);
    }

    @Test
    void parsesOptions() {
        Options options =
                Options.parse(
                        List.of(
                                "--quick",
                                "--seconds",
                                "7",
                                "--rounds",
                                "2",
                                "--only",
                                "idle,bulk-1k",
                                "--peers",
                                "odradek"));

        assertThat(options.rounds()).isEqualTo(2);
        assertThat(options.pace()).isEqualTo(Pace.quick().withMeasured(Duration.ofSeconds(7)));
        assertThat(options.only()).containsExactlyInAnyOrder("idle", "bulk-1k");
        assertThat(options.peers()).containsExactly("odradek");
    }

    @Test
    void secondsOptionOverridesLaterQuickOption() {
        Options options = Options.parse(List.of("--seconds", "7", "--quick"));

        assertThat(options.pace()).isEqualTo(Pace.quick().withMeasured(Duration.ofSeconds(7)));
    }

    @Test
    void ignoresDuplicatePeer() {
        assertThat(Options.parse(List.of("--peers", "kafka,odradek,kafka")).peers())
                .containsExactly("kafka", "odradek");
    }

    @Test
    void baselineIsAddedToThePeers() {
        String home = Home.checkout().toString();

        Options options =
                Options.parse(List.of("--baseline", home, "--peers", "odradek", "--short-warm-up"));

        assertThat(options.peers()).containsExactly("baseline", "odradek");
        assertThat(options.baseline()).contains(Home.checkout());
        assertThat(options.pace().shortWarmUp()).isTrue();
    }

    @Test
    void collectsSettings() {
        assertThat(Options.parse(List.of("--set", "a=1", "--set", "b=x=y,z")).settings())
                .isEqualTo(Map.of("a", "1", "b", "x=y,z"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--fast",
                "--set log.dirs",
                "--set =1",
                "--rounds",
                "--rounds 0",
                "--rounds five",
                "--peers redpanda",
                "--baseline nowhere",
                "--only bulk-2k",
                "--seconds -1"
            })
    void rejectsInvalidArgumentAndNamesIt(String arguments) {
        String last = arguments.substring(arguments.lastIndexOf(' ') + 1);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> Options.parse(List.of(arguments.split(" "))))
                .withMessageContaining(last);
    }
}
