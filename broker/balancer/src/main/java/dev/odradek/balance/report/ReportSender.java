package dev.odradek.balance.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A broker's side of the protocol. It reports on the brokers that the controller names: itself,
/// and those that it is to poll.
///
/// Not thread-safe.
public final class ReportSender {
    private final LongSupplier numbers;
    private final NavigableMap<Integer, ReportChain> chains = new TreeMap<>();

    /// @param numbers returns positive numbers that increase for the life of the process
    public ReportSender(LongSupplier numbers) {
        this.numbers = numbers;
    }

    /// Handles the field of a response. See [LoadField#readResponse].
    ///
    /// @return whether to send the next heartbeat early, because the controller has made progress
    ///   and still lacks its first figures. Later changes wait for regular heartbeats, or those of
    ///   a large, busy cluster would keep the controller's queue full.
    public boolean onResponse(SortedMap<Integer, Long> applied) {
        chains.keySet().retainAll(applied.keySet());
        boolean hasProgressed = false;
        for (var each : applied.entrySet()) {
            ReportChain chain =
                    chains.computeIfAbsent(each.getKey(), id -> new ReportChain(id, numbers));
            hasProgressed |= chain.onAcknowledgment(each.getValue());
        }
        return hasProgressed && chains.values().stream().anyMatch(ReportChain::isUrgent);
    }

    /// Sets the latest sample of a broker, unless the controller wants no reports on it.
    ///
    /// @param sample null if the measurement failed; a new controller then does not receive the
    ///   previous sample, which it would take for a current one
    public void onSample(int brokerId, @Nullable LoadSample sample) {
        ReportChain chain = chains.get(brokerId);
        if (chain != null) {
            chain.onSample(sample);
        }
    }

    /// Returns the field of the next request: the oldest reports that fit.
    public byte[] requestField() {
        var reports = new ArrayList<LoadReport>();
        int bytes = LoadField.LENGTH_BYTES_MAX;
        for (LoadReport report : pending()) {
            bytes += LoadField.sizeBytes(report);
            if (bytes > LoadField.BYTES_MAX) {
                break;
            }
            reports.add(report);
        }
        return LoadField.request(reports);
    }

    private List<LoadReport> pending() {
        return chains.values().stream()
                .map(ReportChain::pending)
                .filter(Objects::nonNull)
                .sorted(Comparator.comparingLong(LoadReport::number))
                .toList();
    }
}
