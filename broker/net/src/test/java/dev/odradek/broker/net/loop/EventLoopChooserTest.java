package dev.odradek.broker.net.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.concurrent.DefaultEventExecutor;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.EventExecutorChooserFactory.EventExecutorChooser;
import java.util.HashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class EventLoopChooserTest {
    private final EventExecutor[] loops =
            Stream.generate(DefaultEventExecutor::new).limit(3).toArray(EventExecutor[]::new);
    private final EventLoopChooser choice = new EventLoopChooser(loops.length);
    private final EventExecutorChooser chooser = choice.newChooser(loops);

    @AfterEach
    void end() {
        for (EventExecutor loop : loops) {
            loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly();
        }
    }

    @Test
    void keepsConnectionOnAcceptingLoopUnlessAnotherHasFewer() throws Exception {
        for (int time = 0; time < 5; time++) {
            assertThat(chosenOn(loops[1])).isEqualTo(loops[1]);
            choice.assignment(loops[1]).end();
        }
    }

    @Test
    void spreadsConcurrentConnectionsOverAllLoops() throws Exception {
        assertThat(chosenOn(loops[2])).isEqualTo(loops[2]);
        EventExecutor second = chosenOn(loops[2]);
        EventExecutor third = chosenOn(loops[2]);
        assertThat(second).isNotEqualTo(third).isNotEqualTo(loops[2]);
        assertThat(third).isNotEqualTo(loops[2]);

        choice.assignment(second).end();
        assertThat(chosenOn(loops[2])).isEqualTo(second);
    }

    @Test
    void idleConnectionDoesNotCauseThreadSwitch() throws Exception {
        EventLoopChooser.Assignment lasting = choice.assignment(chosenOn(loops[1]));
        lasting.busy(false);
        choice.assignment(chosenOn(loops[1])).end();
        assertThat(chosenOn(loops[1])).isEqualTo(loops[1]);

        lasting.busy(true);
        assertThat(chosenOn(loops[1])).isEqualTo(loops[0]);
    }

    @Test
    void spreadsConnectionsThatBecomeIdleOneByOne() throws Exception {
        var counts = new HashMap<EventExecutor, Integer>();
        for (int i = 0; i < 30; i++) {
            EventExecutor chosen = chosenOn(loops[0]);
            choice.assignment(chosen).busy(false);
            counts.merge(chosen, 1, Integer::sum);
        }
        assertThat(counts.values()).hasSize(3).allMatch(count -> count >= 9 && count <= 12);
    }

    @Test
    void assignsListeningSocketsRoundRobin() {
        assertThat(Stream.generate(chooser::next).limit(4))
                .containsExactly(loops[0], loops[1], loops[2], loops[0]);
    }

    private EventExecutor chosenOn(EventExecutor loop) throws Exception {
        return loop.submit(chooser::next).get();
    }
}
