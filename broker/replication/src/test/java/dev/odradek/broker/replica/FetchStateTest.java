package dev.odradek.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class FetchStateTest {
    private final FetchState state = new FetchState();

    @Test
    void pausedPartitionIsNotLeftToItsDirectory() {
        state.becomeFetching();
        state.becomeAwaitingDirectory();
        state.becomePaused();

        assertThat(state.phase()).isEqualTo(FetchState.Phase.PAUSED);
        assertThatThrownBy(state::becomeAwaitingDirectory).hasMessageContaining("while PAUSED");
    }

    @Test
    void droppedPartitionNeverResumes() {
        var isCanceled = new AtomicBoolean();
        state.becomeBackingOff(() -> isCanceled.set(true));
        state.becomeDropped();
        state.becomePaused();

        assertThat(isCanceled).isTrue();
        assertThatThrownBy(state::becomeFetching).hasMessageContaining("dropped");
    }
}
