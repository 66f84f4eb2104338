package dev.odradek.controller.decision;

import dev.odradek.metadata.BrokerRegistration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Finds the brokers that some clients cannot use as leaders. A listener that was added at run time
/// is stored per broker, so a new broker easily lacks it.
public final class MissingListeners {
    private MissingListeners() {}

    /// Returns the expected listeners that each broker lacks, for the brokers that lack any.
    ///
    /// A listener is expected if at least half of the brokers with in-sync replicas have it.
    /// Neither one broker's private listener nor any number of new brokers therefore changes the
    /// result for the others. It is empty if no unfenced broker has all expected listeners.
    public static SortedMap<Integer, List<String>> of(ClusterView view) {
        Collection<BrokerRegistration> brokers = view.image().brokers().values();
        Predicate<BrokerRegistration> isHost =
                broker -> !view.index().topicsOf(broker.id()).isEmpty();
        var hosts = brokers.stream().filter(isHost).toList();
        var expected = new TreeSet<>(commonListeners(hosts.isEmpty() ? brokers : hosts));
        // A dead broker must not be outvoted by the new brokers that have rebuilt its replicas.
        expected.addAll(
                commonListeners(
                        brokers.stream().filter(isHost.or(BrokerRegistration::fenced)).toList()));
        var missing = new TreeMap<Integer, List<String>>();
        for (BrokerRegistration broker : brokers) {
            var names = expected.stream().filter(name -> broker.endpoint(name).isEmpty()).toList();
            if (!names.isEmpty()) {
                missing.put(broker.id(), names);
            }
        }
        boolean isAnyComplete =
                brokers.stream()
                        .anyMatch(broker -> !broker.fenced() && !missing.containsKey(broker.id()));
        return isAnyComplete
                ? Collections.unmodifiableSortedMap(missing)
                : Collections.emptySortedMap();
    }

    private static Set<String> commonListeners(Collection<BrokerRegistration> brokers) {
        var counts = new HashMap<String, Integer>();
        for (BrokerRegistration broker : brokers) {
            broker.endpoints().keySet().forEach(name -> counts.merge(name, 1, Integer::sum));
        }
        counts.values().removeIf(count -> 2 * count < brokers.size());
        return counts.keySet();
    }
}
