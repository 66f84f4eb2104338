package dev.odradek.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FetcherPlacementTest {
    private final FetcherPlacement placement = new FetcherPlacement();

    @Test
    void spreadsATopicWhosePartitionsAlternateWithOthers() {
        var fetchers = new ArrayList<Integer>();
        for (int partition = 0; partition < 8; partition++) {
            fetchers.add(placement.add("busy", 4));
            placement.add("other-" + partition, 4);
        }

        assertThat(fetchers).containsExactlyInAnyOrder(0, 0, 1, 1, 2, 2, 3, 3);
    }

    @Test
    void spreadsSmallTopicsAndFillsGapsWithinTheLimit() {
        assertThat(Stream.of("a", "b", "c").map(topic -> placement.add(topic, 3)))
                .containsExactly(0, 1, 2);

        placement.remove("c", 2);

        assertThat(placement.add("d", 2)).isZero();
        assertThat(placement.add("e", 3)).isEqualTo(2);
    }
}
