package dev.odradek.wire.compress;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReusePoolTest {
    private final ReusePool<AtomicInteger> pool = new ReusePool<>(2);

    @Test
    void keepsObjectsUpToItsCapacity() {
        int capacity = 2 * Runtime.getRuntime().availableProcessors();
        List<AtomicInteger> objects = Stream.generate(AtomicInteger::new).limit(capacity).toList();

        assertThat(objects.stream().allMatch(pool::offer)).isTrue();
        assertThat(pool.offer(new AtomicInteger())).isFalse();
        assertThat(Stream.generate(pool::poll).limit(capacity))
                .containsExactlyInAnyOrderElementsOf(objects);
        assertThat(pool.poll()).isNull();
    }

    @Test
    void objectHasOneUserAtATime() {
        assertThat(IntStream.range(0, 200_000).parallel().map(_ -> usersOfOneObject()).max())
                .hasValue(1);
    }

    private int usersOfOneObject() {
        AtomicInteger kept = pool.poll();
        AtomicInteger users = kept == null ? new AtomicInteger() : kept;
        int count = users.incrementAndGet();
        users.decrementAndGet();
        pool.offer(users);
        return count;
    }
}
