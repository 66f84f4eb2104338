package dev.odradek.broker.mirror.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.stream.Stream;
import net.sourceforge.argparse4j.inf.ArgumentParserException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MirrorOptionsTest {
    private static MirrorOptions parse(String arguments) throws ArgumentParserException {
        return new MirrorOptions(
                MirrorOptions.parser(), ("--source old --target new " + arguments).split(" "));
    }

    @ParameterizedTest
    @ValueSource(strings = {"check", "run", "describe", "compare", "stop"})
    void combinesListsRepeatedOptionsAndExclusions(String command) throws Exception {
        MirrorOptions options =
                parse(
                        command
                                + " --topics a,b.* --topics c{1,2} --exclude-topics b1,b2 --exclude-topics c"
                                + " --groups x,y --groups z --exclude-groups y");

        assertThat(Stream.of("a", "a1", "b1", "b2", "b3", "c", "cc", "x").filter(options.topics()))
                .containsExactly("a", "b3", "cc");
        assertThat(Stream.of("a", "x", "y", "z").filter(options.groups()))
                .containsExactly("x", "z");
    }

    @Test
    void excludesFromAllByDefault() throws Exception {
        MirrorOptions options = parse("compare --exclude-topics a --exclude-groups b");

        assertThat(Stream.of("a", "b").filter(options.topics())).containsExactly("b");
        assertThat(Stream.of("a", "b").filter(options.groups())).containsExactly("a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"check", "run", "compare"})
    void readsTheReplicationFactor(String command) throws Exception {
        assertThat(parse(command + " --topics a").replicationFactor()).isNull();
        assertThat(parse(command + " --topics a --replication-factor 3").replicationFactor())
                .isEqualTo((short) 3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "32768", "three"})
    void rejectsAnInvalidReplicationFactor(String factor) {
        assertThatThrownBy(() -> parse("run --topics a --replication-factor " + factor))
                .isInstanceOf(ArgumentParserException.class)
                .hasMessageContaining("--replication-factor");
    }

    @Test
    void theHelpOfACommandNamesTheSourceAndExplainsGroups() {
        assertThatThrownBy(() -> parse("stop --help"))
                .isInstanceOfSatisfying(
                        ArgumentParserException.class,
                        e ->
                                assertThat(e.getParser().formatHelp().replaceAll("\\s+", " "))
                                        .contains("--source FILE", "match whole group IDs"));
    }

    @Test
    void comparesFullyAndWithoutALimitByDefault() throws Exception {
        MirrorOptions full = parse("compare");
        MirrorOptions quick = parse("compare --quick --rate 5");

        assertThat(full.isQuick()).isFalse();
        assertThat(full.bytesPerSecond()).isZero();
        assertThat(quick.isQuick()).isTrue();
        assertThat(quick.bytesPerSecond()).isEqualTo(5);
    }
}
