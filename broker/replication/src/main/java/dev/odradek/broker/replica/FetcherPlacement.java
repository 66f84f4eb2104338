package dev.odradek.broker.replica;

import dev.odradek.base.check.OwnedBy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Spreads the partitions of one leader over its fetchers. A partition goes to the fetcher with the
/// fewest partitions of its topic, because one topic often carries most of the traffic. A hash
/// would leave fetchers idle: a broker leads every n-th partition of a topic.
@OwnedBy("the metadata queue")
final class FetcherPlacement {
    private final List<Load> loads = new ArrayList<>();

    private static final class Load {
        private final Map<String, Integer> byTopic = new HashMap<>();
        private int partitions;

        void change(String topic, int delta) {
            partitions += delta;
            byTopic.merge(topic, delta, (a, b) -> a + b == 0 ? null : a + b);
        }
    }

    /// Adds a partition of `topic`, and returns the number of its fetcher, less than `fetchers`.
    int add(String topic, int fetchers) {
        Comparator<Load> order =
                Comparator.<Load>comparingInt(load -> load.byTopic.getOrDefault(topic, 0))
                        .thenComparingInt(load -> load.partitions);
        if (loads.size() < fetchers) {
            loads.add(new Load());
        }
        int chosen = 0;
        for (int number = 1; number < Math.min(fetchers, loads.size()); number++) {
            if (order.compare(loads.get(number), loads.get(chosen)) < 0) {
                chosen = number;
            }
        }
        loads.get(chosen).change(topic, 1);
        return chosen;
    }

    void remove(String topic, int number) {
        loads.get(number).change(topic, -1);
    }
}
