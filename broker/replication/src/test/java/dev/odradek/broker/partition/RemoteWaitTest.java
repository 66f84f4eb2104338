package dev.odradek.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RemoteWaitTest {
    private final RemoteWait arrival = new RemoteWait();
    private int notifications;

    @Test
    void notifiesAListenerOnce() {
        arrival.watch(() -> notifications++);

        arrival.signal();
        arrival.signal();

        assertThat(notifications).isOne();
        assertThat(arrival.isWatched()).isFalse();
    }

    @Test
    void notifiesALateListenerAtOnce() {
        arrival.signal();

        arrival.watch(() -> notifications++);

        assertThat(notifications).isOne();
    }
}
