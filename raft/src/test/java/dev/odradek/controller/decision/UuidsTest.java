package dev.odradek.controller.decision;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.codec.Uuid;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class UuidsTest {
    @Test
    void idsAreDistinctAndContainNoDash() {
        var uuids = new Uuids(new SplittableRandom(1));

        assertThat(Stream.generate(uuids::next).limit(100).map(Uuid::toString))
                .doesNotHaveDuplicates()
                .noneMatch(id -> id.contains("-"));
    }
}
