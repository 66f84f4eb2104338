package dev.odradek.broker.load;

import dev.odradek.balance.report.LoadField;
import dev.odradek.balance.report.LoadSample;
import dev.odradek.balance.report.ReplicaTable;
import dev.odradek.balance.report.ReportSender;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.broker.client.BrokerClient;
import dev.odradek.broker.client.DedicatedChannels;
import dev.odradek.broker.metadata.BrokerLifecycle;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.peer.ChannelNames;
import dev.odradek.broker.peer.VersionCap;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes samples and prepares the heartbeat field, from the controller's first request for figures
/// until [#close].
@OwnedBy("the load thread")
final class LoadReporter {
    private static final Logger log = LoggerFactory.getLogger(LoadReporter.class);

    private static final long SAMPLE_INTERVAL_MS = 5_000;
    private static final long POLL_INTERVAL_MS = 15_000;

    /// Spreads the polls of several brokers over time.
    private static final long POLL_STAGGER_MS = 200;

    /// The pause between the heartbeats of a long first report. It spreads the work of a new
    /// controller, to which all brokers send everything.
    private static final long BACKLOG_PAUSE_MS = 500;

    private final NodeContext node;
    private final LoadThread thread;
    private final LocalSampler sampler;
    private final ReportSender sender;
    private final BrokerLifecycle lifecycle;
    private final RateLimitedLog warnOnce = RateLimitedLog.once(log);
    private final Map<Integer, BrokerPoller> pollers = new HashMap<>();
    private ReplicaTable ownReplicas = ReplicaTable.EMPTY;
    private boolean isStarted;
    private boolean isClosed;
    private volatile byte[] field = LoadField.request(List.of());

    LoadReporter(
            NodeContext node,
            LoadThread thread,
            LocalSampler sampler,
            ReportSender sender,
            BrokerLifecycle lifecycle) {
        this.node = node;
        this.thread = thread;
        this.sampler = sampler;
        this.sender = sender;
        this.lifecycle = lifecycle;
    }

    /// Returns the field of the next heartbeat. May be called on any thread.
    byte[] field() {
        return field;
    }

    /// @param applied see [LoadField#readResponse]
    void onResponse(SortedMap<Integer, Long> applied) {
        if (sender.onResponse(applied)) {
            thread.schedule(BACKLOG_PAUSE_MS, lifecycle::heartbeatNow);
        }
        field = sender.requestField();
        pollers.keySet().retainAll(applied.keySet());
        for (int brokerId : applied.keySet()) {
            if (brokerId != node.nodeId() && !pollers.containsKey(brokerId)) {
                var poller = new BrokerPoller(brokerId, node.clock(), thread, warnOnce);
                thread.schedule(POLL_STAGGER_MS * pollers.size(), () -> poll(brokerId, poller));
                pollers.put(brokerId, poller);
            }
        }
        if (!isStarted) {
            isStarted = true;
            sample();
        }
    }

    void close() {
        isClosed = true;
        pollers.clear();
        sampler.close();
    }

    private void sample() {
        if (isClosed) {
            return;
        }
        thread.schedule(SAMPLE_INTERVAL_MS, this::sample);
        ClusterImage image = node.image();
        BrokerRegistration own = image.broker(node.nodeId());
        // A broker that is still catching up with the metadata would report too few replicas.
        if (own != null && own.epoch() == lifecycle.brokerEpoch()) {
            LoadSample sample = sampler.sample(image, node.clock().monotonicMs());
            ownReplicas = sample.replicas();
            publish(node.nodeId(), sample);
        }
    }

    private void poll(int brokerId, BrokerPoller poller) {
        if (!poller.equals(pollers.get(brokerId))) {
            return;
        }
        Runnable scheduleNext =
                () -> thread.schedule(POLL_INTERVAL_MS, () -> poll(brokerId, poller));
        ClusterImage image = node.image();
        BrokerRegistration broker = image.broker(brokerId);
        if (broker == null) {
            scheduleNext.run();
            return;
        }
        var channels =
                new DedicatedChannels(address ->
                        node.peers().open(ChannelNames.LOAD, address, VersionCap.STABLE));
        poller.poll(
                image,
                broker,
                BrokerClient.of(node, channels, LogPoll.TIMEOUT_MS),
                new ReadEstimate(ownReplicas),
                sample -> {
                    channels.close(brokerId);
                    scheduleNext.run();
                    if (poller.equals(pollers.get(brokerId))) {
                        publish(brokerId, sample);
                    }
                });
    }

    private void publish(int brokerId, @Nullable LoadSample sample) {
        sender.onSample(brokerId, sample);
        field = sender.requestField();
    }
}
