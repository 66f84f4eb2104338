package dev.odradek.controller.balance.slow;

import dev.odradek.balance.report.SlownessReport;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Finds the brokers from which no other broker can fetch.
///
/// One response clears a broker. A failure counts only if its reporter is reachable itself, and it
/// takes two reporters unless there are only two active brokers.
final class Reachability {
    private static final int WITNESSES_MIN = 2;

    private Reachability() {}

    /// Returns none if most brokers seem unreachable, because the witnesses are then the likelier
    /// cause.
    ///
    /// @param active other brokers neither report nor count
    static Set<Integer> findUnreachable(Map<Integer, SlownessReport> reports, Set<Integer> active) {
        var reached = new HashSet<Integer>();
        var witnesses = new TreeMap<Integer, List<Integer>>();
        reports.forEach((reporter, report) ->
                report.fetchMs()
                        .forEach((partner, ms) -> {
                            if (!active.contains(reporter) || !active.contains(partner)) {
                                return;
                            }
                            if (ms < SlownessReport.NO_RESPONSE_MS) {
                                reached.add(partner);
                            } else {
                                witnesses
                                        .computeIfAbsent(partner, _ -> new ArrayList<>())
                                        .add(reporter);
                            }
                        }));
        int needed = Math.min(WITNESSES_MIN, active.size() - 1);
        witnesses.keySet().removeAll(reached);
        witnesses.values().removeIf(ids -> ids.stream().filter(reached::contains).count() < needed);
        return 2 * witnesses.size() > active.size() ? Set.of() : witnesses.keySet();
    }
}
