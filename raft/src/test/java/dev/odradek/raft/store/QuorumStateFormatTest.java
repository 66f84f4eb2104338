package dev.odradek.raft.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.raft.core.ElectionState;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Tests the fast path that reads `quorum-state` at startup without the JSON parser.
class QuorumStateFormatTest {
    private static final ElectionState WITH_VOTERS =
            new ElectionState(7, 2, null, new TreeSet<>(List.of(1, 2, 3)));

    @Test
    void matchesOwnFormat() {
        var dynamic = new ElectionState(7, 2, null, new TreeSet<>());

        assertThat(QuorumStateFile.matchOwnFormat(QuorumStateFile.format(WITH_VOTERS, (short) 0)))
                .isEqualTo(WITH_VOTERS);
        assertThat(QuorumStateFile.matchOwnFormat(QuorumStateFile.format(dynamic, (short) 1)))
                .isEqualTo(dynamic);
    }

    @Test
    void doesNotMatchOtherText() {
        String text = QuorumStateFile.format(WITH_VOTERS, (short) 0);

        assertThat(QuorumStateFile.matchOwnFormat(text.replace(",", ", "))).isNull();
        for (int length = 0; length < text.length(); length++) {
            assertThat(QuorumStateFile.matchOwnFormat(text.substring(0, length))).isNull();
        }
    }
}
