package dev.odradek.compat.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BlockedLoopsTest {
    @Test
    void failsAfterAProcessHasLoggedAViolation(@TempDir Path directory) {
        String line = "[12:00] ERROR " + BlockedLoops.LOG_PREFIX + ": it forces /data";

        Child.Ended ended = Child.run(directory, Map.of(), List.of("echo", line));

        assertThat(ended.status()).isZero();
        assertThatThrownBy(BlockedLoops::assertNone).hasMessageContaining(line);
    }
}
