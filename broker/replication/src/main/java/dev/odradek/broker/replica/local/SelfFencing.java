package dev.odradek.broker.replica.local;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.disk.DiskActivity;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.metadata.BrokerLifecycle;
import dev.odradek.broker.node.DirectoryStalls;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.broker.partition.ReplicaMoment;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.PartitionRegistration;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Fences the whole broker during a disk stall that [DirectoryHandover] cannot handle partition by
/// partition. There are two such cases: a stall of the metadata log directory, which keeps the
/// broker from learning of new leaders, and any stall while `metadata.version` is below 3.7-IV2.
///
/// ```
///            stalled for log.dir.failure.timeout.ms, and other brokers can take over
///   serving ------------------------------------------------------------------------> fenced
///           <------------------------------------------------------------------------
///            the disk responds, and the broker's metadata shows it as fenced
/// ```
///
/// While fenced, the broker has no client connections, so it neither acknowledges a late write nor
/// serves stale metadata. It does not exit, because a stall of shared storage would then stop every
/// broker permanently.
@OwnedBy("the disk-watchdog queue")
public final class SelfFencing {
    private static final Logger log = LoggerFactory.getLogger(SelfFencing.class);

    private final NodeContext node;
    private final int brokerId;
    private final long timeoutMs;
    private final BrokerLifecycle lifecycle;
    private final Partitions partitions;
    private final Set<Path> causes = new HashSet<>();
    // The number of times that the broker has fenced itself. Used to ignore a rejoin that was
    // scheduled before the latest fencing.
    private int fencings;

    public SelfFencing(NodeContext node, BrokerLifecycle lifecycle, Partitions partitions) {
        this.node = node;
        this.brokerId = node.nodeId();
        this.timeoutMs = DirectoryStalls.timeoutMs(node.config());
        this.lifecycle = lifecycle;
        this.partitions = partitions;
    }

    /// Called each time the disk watchdog finds the directory stalled, and once more when the stall
    /// ends. Not called before the broker serves clients.
    public void onSample(DiskActivity directory) {
        Path path = directory.directory();
        if (directory.stall() == null) {
            if (causes.remove(path) && causes.isEmpty()) {
                rejoinOnceCaughtUp();
            }
        } else if (directory.stalledMs() >= timeoutMs
                && !causes.contains(path)
                && shouldFence(directory)) {
            causes.add(path);
            fence(path);
        }
    }

    private boolean shouldFence(DiskActivity directory) {
        ClusterImage image = node.image();
        if (directory.equals(node.stalls().metadata())) {
            List<PartitionRegistration> inSync = inSync(image, partitions.all().stream().toList());
            return inSync.isEmpty()
                    ? image.brokers().values().stream()
                            .anyMatch(other -> other.id() != brokerId && other.isActive())
                    : inSync.stream().anyMatch(each -> each.isr().size() > 1);
        }
        if (image.features().metadataVersionOrMinimum().isDirectoryAssignmentSupported()) {
            return false;
        }
        List<Partition> inDirectory =
                partitions.all().stream()
                        .filter(each -> directory.directory().equals(each.log().io().path()))
                        .toList();
        return inSync(image, inDirectory).stream().anyMatch(each -> each.isr().size() > 1);
    }

    /// Returns the registrations of the partitions whose ISR contains this broker.
    private List<PartitionRegistration> inSync(ClusterImage image, List<Partition> hosted) {
        return hosted.stream()
                .map(Partition::topicPartition)
                .flatMap(id ->
                        Stream.ofNullable(image.topics().partition(id.topic(), id.partition())))
                .filter(each -> each.isr().contains(brokerId))
                .toList();
    }

    private void fence(Path cause) {
        fencings++;
        lifecycle.wantFence(true);
        ReplicaMoment.BROKER_FENCING_ITSELF.reach();
        node.listeners().suspend(ListenerRole.BROKER);
        log.error(
                "Broker {} is fencing itself and disconnecting its clients because {} has been"
                        + " stalled for {} ms (log.dir.failure.timeout.ms). Other brokers will"
                        + " take over; it will rejoin when the disk responds",
                brokerId,
                cause,
                timeoutMs);
    }

    private void rejoinOnceCaughtUp() {
        int fencing = fencings;
        var _ =
                node.metadata()
                        .publisher()
                        .whenImageMatches(this::isFenced)
                        .thenRunAsync(() -> rejoin(fencing), node.stalls().queue()::execute);
    }

    private boolean isFenced(ClusterImage image) {
        BrokerRegistration own = image.broker(brokerId);
        return own == null || own.fenced();
    }

    private void rejoin(int fencing) {
        if (fencing == fencings) {
            node.listeners().serve(ListenerRole.BROKER);
            lifecycle.wantFence(false);
            log.info(
                    "Broker {} has caught up after the disk stall and is rejoining the cluster",
                    brokerId);
        }
    }
}
