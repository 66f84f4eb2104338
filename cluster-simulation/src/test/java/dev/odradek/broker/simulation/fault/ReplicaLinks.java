package dev.odradek.broker.simulation.fault;

import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.fetch.FetchService;
import dev.odradek.broker.fetch.PipelineTags.Grant;
import dev.odradek.broker.simulation.cluster.PipelineEvent;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.cluster.Workload;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.broker.simulation.node.FrameFilter;
import dev.odradek.sim.LinkQuality;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.RequestFrames;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FetchRequest;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// Varies how many responses are in flight between brokers, and counts the fetches that show it.
public final class ReplicaLinks implements Workload, FrameFilter {
    private static final String PIPELINE_BYTES = "odradek.replica.pipeline.max.bytes";
    private static final long DELAY_NANOS_MAX = 30_000_000;

    private final SimCluster cluster;
    private final @Nullable LinkQuality quality;
    private final PipelineEvent counted;

    public static Factory planDistant(ClusterSetup setup, SplittableRandom random) {
        setup.settings.putIfAbsent(
                "replica.fetch.max.bytes", Integer.toString(random.nextInt(300, 3_000)));
        setup.settings.put("num.replica.fetchers", Integer.toString(random.nextInt(1, 3)));
        if (random.nextInt(4) == 0) {
            setup.settings.put(PIPELINE_BYTES, "1000");
        }
        var quality = new LinkQuality(random.nextLong(DELAY_NANOS_MAX), 500_000, 0.002, 0.001);
        return (cluster, _) -> new ReplicaLinks(cluster, quality, PipelineEvent.FETCH_PIPELINED);
    }

    public static Factory planUnpipelined(ClusterSetup setup, SplittableRandom random) {
        for (int id : setup.layout.brokerIds()) {
            if (random.nextBoolean()) {
                setup.nodeSettings.put(id, Map.of(PIPELINE_BYTES, "0"));
            }
        }
        return (cluster, _) -> new ReplicaLinks(cluster, null, PipelineEvent.FETCH_NOT_PIPELINED);
    }

    private ReplicaLinks(SimCluster cluster, @Nullable LinkQuality quality, PipelineEvent counted) {
        this.quality = quality;
        this.cluster = cluster;
        this.counted = counted;
        cluster.fleet
                .all()
                .forEach(node ->
                        node.observe(
                                role -> role == ListenerRole.BROKER ? this : FrameFilter.NONE));
    }

    @Override
    public void begin() {
        List<Integer> brokers = cluster.setup.layout.brokerIds();
        for (int from : brokers) {
            for (int to : brokers) {
                if (quality != null && from != to) {
                    cluster.network.quality(
                            cluster.node(from).machine.host(),
                            cluster.node(to).machine.host(),
                            quality);
                }
            }
        }
    }

    @Override
    public void onRequest(ByteBuf frame) {
        if (frame.getShort(frame.readerIndex()) != ApiKey.FETCH.id()) {
            return;
        }
        ByteBuf bytes = frame.duplicate();
        var reader = new MessageReader(bytes);
        short version = RequestFrames.readHeader(bytes, reader).requestApiVersion();
        FetchRequest request = Apis.FETCH.readRequest(reader, version);
        Grant grant = Grant.find(request);
        boolean matches =
                counted == PipelineEvent.FETCH_PIPELINED
                        ? grant != null && grant.depth() > 1
                        : grant == null;
        if (matches
                && request.sessionEpoch() > 0
                && FetchService.replicaId(request, version) >= 0) {
            cluster.events.count(counted);
        }
    }
}
