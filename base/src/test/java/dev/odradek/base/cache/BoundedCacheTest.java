package dev.odradek.base.cache;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class BoundedCacheTest {
    private static final int ENTRIES_MAX = 100;

    private final BoundedCache<String, Integer> cache = new BoundedCache<>(ENTRIES_MAX);

    @Test
    void hotEntrySurvivesAFloodOfColdKeys() {
        cache.putIfAbsent("hot", -1);

        for (int i = 0; i < 100 * ENTRIES_MAX; i++) {
            cache.putIfAbsent("cold " + i, i);
            if (i % (ENTRIES_MAX / 2) == 0) {
                assertThat(cache.get("hot")).isEqualTo(-1);
            }
            assertThat(cache.size()).isLessThanOrEqualTo(ENTRIES_MAX);
        }

        assertThat(cache.size()).isEqualTo(ENTRIES_MAX);
        assertThat(cache.get("cold 0")).isNull();
    }

    @Test
    void newEntryOutlivesEntriesThatWerePopularBefore() {
        for (int i = 0; i < 20 * ENTRIES_MAX; i++) {
            cache.putIfAbsent("old " + i % ENTRIES_MAX, i);
        }

        cache.putIfAbsent("new", -1);
        for (int i = 1; i < ENTRIES_MAX; i++) {
            cache.putIfAbsent("newer " + i, i);
        }

        assertThat(cache.get("new")).isEqualTo(-1);
    }

    @Test
    void missesTheSameKeysInEveryRun() {
        assertThat(misses()).hasSizeGreaterThan(10_000).isEqualTo(misses());
    }

    private static List<Integer> misses() {
        var cache = new BoundedCache<Integer, Integer>(ENTRIES_MAX);
        var random = new Random(1);
        var misses = new ArrayList<Integer>();
        for (int i = 0; i < 50_000; i++) {
            int key = random.nextInt(3 * ENTRIES_MAX / 2);
            if (cache.get(key) == null) {
                misses.add(cache.putIfAbsent(key, key));
            }
        }
        return misses;
    }

    @Test
    void keepsTheFirstValueUntilItIsRemoved() {
        assertThat(cache.putIfAbsent("a", 1)).isEqualTo(1);
        assertThat(cache.putIfAbsent("a", 2)).isEqualTo(1);
        cache.putIfAbsent("b", 2);

        cache.removeIf(value -> value == 1);

        assertThat(cache.get("a")).isNull();
        assertThat(cache.get("b")).isEqualTo(2);
    }

    @Test
    void heavyEntryEvictsAsManyOfTheOldestAsItNeeds() {
        List.of("a", "b", "c").forEach(key -> cache.put(key, 1, 30));
        assertThat(cache.get("a")).isEqualTo(1);

        cache.put("d", 2, 70);

        assertThat(List.of("a", "b", "c", "d")).map(cache::get).containsExactly(1, null, null, 2);
        assertThat(cache.weight()).isEqualTo(100);
    }

    @Test
    void keepsTheNewestEntryEvenIfItExceedsTheLimit() {
        cache.put("a", 1, 1);
        cache.put("b", 2, 1);

        cache.put("a", 3, 500);

        assertThat(List.of("a", "b")).map(cache::get).containsExactly(3, null);
        assertThat(cache.weight()).isEqualTo(500);
    }

    @Test
    void removalReleasesTheWeight() {
        cache.put("a", 1, 10);
        cache.put("b", 2, 20);
        cache.put("c", 3, 40);

        cache.remove("a");
        cache.removeIf(value -> value == 2);

        assertThat(cache.weight()).isEqualTo(40);
    }

    @Test
    void hitsDoNotAllocate() {
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        int hits = 100_000;
        cache.putIfAbsent("a", 1);
        hit(hits);

        long before = threads.getCurrentThreadAllocatedBytes();
        hit(hits);

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(hits / 10);
    }

    private void hit(int times) {
        for (int i = 0; i < times; i++) {
            var _ = cache.get("a");
        }
    }
}
