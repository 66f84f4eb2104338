package dev.odradek.controller.balance.fence;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.controller.broker.SilenceTag;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ControllerRegistration;
import dev.odradek.metadata.Endpoint;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The reports of overdue replication partners that the active controller has received.
@OwnedBy("the controller's queue")
final class SilenceReports {
    /// A report expires unless it is repeated, so it also shows that its sender is running.
    static final long VALID_MS = 2 * SilenceTag.REPEAT_MS;

    /// The latest report about a broker.
    record Report(int brokerId, long brokerEpoch, int reporterId, long receivedMs) {}

    private final int controllerId;
    private final Map<Integer, Report> reports = new TreeMap<>();

    /// The epochs of the brokers that may be fenced early, by ID. Kafka brokers are never listed.
    private final Map<Integer, Long> eligible = new HashMap<>();

    SilenceReports(int controllerId) {
        this.controllerId = controllerId;
    }

    /// Records the field of a heartbeat.
    ///
    /// @param overdue null if the heartbeat has no field
    /// @return whether a broker is reported that was not reported before
    boolean add(
            ClusterImage image,
            BrokerRegistration reporter,
            @Nullable List<SilenceTag.Entry> overdue,
            long nowMs) {
        if (overdue == null) {
            eligible.remove(reporter.id());
            return false;
        }
        eligible.put(reporter.id(), reporter.epoch());
        boolean hasNew = false;
        for (SilenceTag.Entry entry : overdue) {
            BrokerRegistration broker = image.broker(entry.brokerId());
            if (broker != null
                    && broker.epoch() == entry.brokerEpoch()
                    && (entry.isEligible() || isEligible(broker))
                    && isWitness(image, reporter, broker)) {
                var report = new Report(broker.id(), broker.epoch(), reporter.id(), nowMs);
                hasNew |= reports.put(broker.id(), report) == null;
            }
        }
        return hasNew;
    }

    boolean isEligible(BrokerRegistration broker) {
        return Long.valueOf(broker.epoch()).equals(eligible.get(broker.id()));
    }

    /// Whether `reporter` reaches `broker` by another link than this controller does. Machines are
    /// told apart by their advertised hosts. If all three nodes share a host, no link can fail
    /// between them, and another process is enough.
    private boolean isWitness(
            ClusterImage image, BrokerRegistration reporter, BrokerRegistration broker) {
        return !reporter.fenced()
                && reporter.id() != controllerId
                && (!sharesControllerHost(image, reporter) || sharesControllerHost(image, broker));
    }

    private boolean sharesControllerHost(ClusterImage image, BrokerRegistration broker) {
        ControllerRegistration controller = image.controllers().get(controllerId);
        if (controller == null) {
            return false;
        }
        List<String> hosts = controller.endpoints().values().stream().map(Endpoint::host).toList();
        return broker.endpoints().values().stream().map(Endpoint::host).anyMatch(hosts::contains);
    }

    /// Discards the expired reports, and returns the others in the order of the broker IDs.
    List<Report> current(long nowMs) {
        reports.values().removeIf(report -> nowMs - report.receivedMs() > VALID_MS);
        return List.copyOf(reports.values());
    }

    void clear() {
        reports.clear();
        eligible.clear();
    }
}
