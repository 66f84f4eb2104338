package dev.odradek.controller.balance;

import dev.odradek.balance.BrokerLoad;
import dev.odradek.balance.ReplicaLoad;
import dev.odradek.balance.report.LoadField;
import dev.odradek.balance.report.LoadReport;
import dev.odradek.balance.report.ReplicaReport;
import dev.odradek.balance.report.ReplicaRole;
import dev.odradek.balance.report.ReplicaTable;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.controller.broker.HeartbeatHandler;
import dev.odradek.metadata.BalancerMode;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.TopicImage;
import dev.odradek.metadata.TopicsImage;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.message.BrokerHeartbeatRequest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The load figures of all brokers, as reported in their heartbeats. See
/// [dev.odradek.balance.report] for the protocol.
///
/// Brokers measure only while the responses to their heartbeats request it. A broker that does not
/// react runs Apache Kafka or an older release, and is assigned to another broker that polls it.
@OwnedBy("the controller's queue")
public final class LoadTable implements HeartbeatHandler {
    private static final Logger LOG = LoggerFactory.getLogger(LoadTable.class);
    private static final RateLimitedLog malformed = RateLimitedLog.forFailures(LOG);

    /// The number of heartbeats without the field after which a broker is polled. The first one
    /// precedes the request for figures, and a response may be lost.
    private static final int HEARTBEATS_BEFORE_POLLING = 3;

    /// The number of heartbeats after which a broker's own mode counts as different, rather than as
    /// lagging behind a change in the metadata.
    private static final int HEARTBEATS_BEFORE_UNPACED = 3;

    /// The time that a broker gets to create the logs of a replaced disk, and to report their
    /// directory.
    static final long STARTING_MS = 30_000;

    /// Twice the interval at which a broker measures itself.
    private static final long REPORT_GAP_MS_MAX = 10_000;

    /// The state of one registration of a broker.
    private static final class Broker {
        final int id;
        final long epoch;
        // The time of the last heartbeat that found the broker fenced, or else of the first one.
        long activeSinceMs;
        long heartbeatsWithoutField;
        long heartbeatsWithoutPacing;
        // The broker itself, its poller, or null.
        @Nullable Broker reporter;
        long appliedReport = LoadReport.NONE;
        ReplicaTable replicas = ReplicaTable.EMPTY;
        boolean isComplete;
        @Nullable BrokerLoad load;

        Broker(int id, long epoch) {
            this.id = id;
            this.epoch = epoch;
        }

        boolean reportsItself() {
            return equals(reporter);
        }

        boolean isOverdue(long nowMs) {
            return reportsItself() && load != null && nowMs - load.reportedMs() > REPORT_GAP_MS_MAX;
        }

        boolean paces() {
            return reportsItself() && heartbeatsWithoutPacing < HEARTBEATS_BEFORE_UNPACED;
        }

        void assignTo(Broker newReporter) {
            reporter = newReporter;
            appliedReport = LoadReport.NONE;
        }

        boolean isRegistered(ClusterImage image) {
            BrokerRegistration registration = image.broker(id);
            return registration != null && registration.epoch() == epoch;
        }

        boolean isActive(ClusterImage image) {
            return isRegistered(image) && Objects.requireNonNull(image.broker(id)).isActive();
        }
    }

    private final SortedMap<Integer, Broker> brokers = new TreeMap<>();
    private final PartitionRates rates = new PartitionRates();
    private BalancerMode mode = BalancerMode.OFF;

    /// Collects figures in every mode but `OFF`, which discards them. Brokers then stop measuring
    /// after their next heartbeat.
    public void setMode(BalancerMode newMode) {
        mode = newMode;
        if (mode == BalancerMode.OFF) {
            brokers.clear();
            rates.clear();
        }
    }

    /// Returns the figures by broker ID, in time proportional to the number of brokers. The result
    /// is immutable. A fenced broker keeps its last figures until it registers again.
    public SortedMap<Integer, BrokerLoad> snapshot(ClusterImage image) {
        var loads = new TreeMap<Integer, BrokerLoad>();
        for (Broker broker : registered(image)) {
            if (broker.load != null) {
                loads.put(broker.id, broker.load);
            }
        }
        return Collections.unmodifiableSortedMap(loads);
    }

    /// Returns the brokers that pace reassignments, or would if the balancer acted, for
    /// [dev.odradek.balance.BrokerConditions#paced()].
    public SortedSet<Integer> paced(ClusterImage image) {
        return ids(image, Broker::paces);
    }

    /// Returns the brokers that have just become active and have no complete, current figures yet,
    /// for [dev.odradek.balance.BrokerConditions#awaited()].
    public SortedSet<Integer> awaited(ClusterImage image, long nowMs) {
        var awaited = new TreeSet<Integer>();
        for (Broker broker : registered(image)) {
            // A broker reports no directories if one has stalled before its first measurement.
            if ((broker.load == null
                            || !broker.load.isComplete()
                            || broker.load.directories().isEmpty()
                            || broker.isOverdue(nowMs))
                    && nowMs - broker.activeSinceMs < PlanSchedule.FIGURES_WAIT_MS) {
                awaited.add(broker.id);
            }
        }
        return Collections.unmodifiableSortedSet(awaited);
    }

    /// Returns the brokers for [dev.odradek.balance.BrokerConditions#starting()].
    public SortedSet<Integer> starting(ClusterImage image, long nowMs) {
        return ids(image, broker -> nowMs - broker.activeSinceMs < STARTING_MS);
    }

    private SortedSet<Integer> ids(ClusterImage image, Predicate<Broker> matches) {
        var ids = new TreeSet<Integer>();
        registered(image).stream().filter(matches).forEach(broker -> ids.add(broker.id));
        return Collections.unmodifiableSortedSet(ids);
    }

    private Collection<Broker> registered(ClusterImage image) {
        brokers.values().removeIf(broker -> !broker.isRegistered(image));
        return brokers.values();
    }

    @Override
    public byte @Nullable [] onHeartbeat(
            ClusterImage image,
            BrokerHeartbeatRequest request,
            byte @Nullable [] field,
            long nowMs) {
        if (mode == BalancerMode.OFF) {
            return null;
        }
        Broker sender = brokers.get(request.brokerId());
        if (sender == null || sender.epoch != request.brokerEpoch()) {
            sender = new Broker(request.brokerId(), request.brokerEpoch());
            sender.activeSinceMs = nowMs;
            brokers.put(sender.id, sender);
        } else if (!sender.isActive(image)) {
            sender.activeSinceMs = nowMs;
        }
        if (field != null) {
            if (!sender.reportsItself()) {
                sender.assignTo(sender);
            }
            for (LoadReport report : read(sender, field)) {
                apply(image, sender, report, nowMs);
            }
            checkPacing(image, sender, request);
        } else if (!sender.reportsItself()
                && ++sender.heartbeatsWithoutField >= HEARTBEATS_BEFORE_POLLING) {
            assignPoller(image, sender);
        }
        return LoadField.response(acknowledgments(image, sender));
    }

    /// Detects a broker whose own settings keep it from pacing. A fenced one may still be catching
    /// up with the metadata, so it is judged only once it is active.
    private void checkPacing(ClusterImage image, Broker sender, BrokerHeartbeatRequest request) {
        if (!mode.acts() || PrivateTag.UNPACED.find(request.unknownTaggedFields()) == null) {
            sender.heartbeatsWithoutPacing = 0;
        } else if (sender.isActive(image)
                && ++sender.heartbeatsWithoutPacing == HEARTBEATS_BEFORE_UNPACED) {
            LOG.warn(
                    "Broker {} does not pace reassignments, because its odradek.balancer.mode is off or advise. The balancer limits its moves like those of an Apache Kafka broker. Set the mode with kafka-configs.sh --entity-default, or in the properties file of every node",
                    sender.id);
        }
    }

    /// Returns no reports for a malformed field. The response must still be sent, because a broker
    /// takes a missing one to mean that the balancer is off.
    private static List<LoadReport> read(Broker sender, byte[] field) {
        try {
            return LoadField.readRequest(field);
        } catch (MalformedMessageException e) {
            malformed.warn(
                    sender.id,
                    () ->
                            "Ignoring a malformed load report from broker %d: %s. The balancer keeps the previous figures"
                                    .formatted(sender.id, e.getMessage()));
            return List.of();
        }
    }

    private void apply(ClusterImage image, Broker sender, LoadReport report, long nowMs) {
        Broker broker = brokers.get(report.brokerId());
        if (broker == null
                || !sender.equals(broker.reporter)
                || report.number() <= broker.appliedReport) {
            return;
        }
        if (report.base() == LoadReport.NONE) {
            broker.replicas = ReplicaTable.EMPTY;
            broker.isComplete = false;
        } else if (report.base() != broker.appliedReport) {
            return;
        }
        broker.replicas = broker.replicas.with(resolve(image.topics(), report.replicas()));
        broker.appliedReport = report.number();
        broker.isComplete |= report.endsSample();

        broker.load =
                new BrokerLoad(
                        report.directories(),
                        broker.replicas.asMap(),
                        !broker.reportsItself(),
                        broker.isComplete,
                        nowMs);
        rates.forgetDeletedTopics(image.topics());
    }

    /// Completes the reported figures. Partitions that do not exist count as removed, which bounds
    /// the table; no broker can know of a partition before the active controller does.
    private List<ReplicaReport> resolve(TopicsImage topics, List<ReplicaReport> reported) {
        var resolved = new ArrayList<ReplicaReport>(reported.size());
        TopicImage topic = null;
        for (ReplicaReport replica : reported) {
            int index = replica.partition().partition();
            if (topic == null || !topic.id().equals(replica.partition().topicId())) {
                topic = topics.topic(replica.partition().topicId());
            }
            if (topic == null
                    || topic.partition(index) == null
                    || replica.role() == ReplicaRole.REMOVED) {
                resolved.add(ReplicaReport.removed(replica.partition()));
            } else {
                ReplicaLoad load = rates.resolve(topic, index, replica.role(), replica.load());
                // The tables of all brokers share the image's copy of the topic ID.
                resolved.add(
                        new ReplicaReport(
                                new PartitionId(topic.id(), index), replica.role(), load));
            }
        }
        return resolved;
    }

    /// Assigns a broker to the active broker that polls the fewest, unless its poller is active.
    private void assignPoller(ClusterImage image, Broker polled) {
        if (polled.reporter != null && polled.reporter.isActive(image)) {
            return;
        }
        brokers.values().stream()
                .filter(each -> each.reportsItself() && each.isActive(image))
                .min(Comparator.comparingInt(each -> acknowledgments(image, each).size()))
                .ifPresent(polled::assignTo);
    }

    /// Returns the brokers on which `sender` is to report, each with its last applied report.
    private SortedMap<Integer, Long> acknowledgments(ClusterImage image, Broker sender) {
        var applied = new TreeMap<Integer, Long>();
        applied.put(sender.id, sender.reportsItself() ? sender.appliedReport : LoadReport.NONE);
        for (Broker broker : brokers.values()) {
            if (sender.equals(broker.reporter) && broker.isActive(image)) {
                applied.put(broker.id, broker.appliedReport);
            }
        }
        return applied;
    }
}
