package dev.odradek.broker.replica.local;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.HandleCache;
import dev.odradek.log.LogConfig;
import dev.odradek.log.checkpoint.MetaProperties;
import dev.odradek.log.node.LogDirectories;
import dev.odradek.log.node.LogDirectorySettings;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.Provenance;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.metadata.RegisterBrokerRecord;
import dev.odradek.wire.metadata.TopicRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;

/// The logs and the metadata of a broker with three log directories, each on a simulated volume.
public final class ThreeDirectories {
    public static final int BROKER = 1;
    public static final String TOPIC = "orders";
    public static final Uuid TOPIC_ID = new Uuid(7, 7);
    public static final Path A = Path.of("/a");
    public static final Path B = Path.of("/b");
    public static final Path C = Path.of("/c");
    public static final long CAPACITY_BYTES = 100_000_000;

    public final SimClock clock = new SimClock();
    public final SimTasks tasks = new SimTasks(clock, new Random(1));
    public final SimDisk disk = new SimDisk(new Random(1), clock, MetadataOrder.JOURNALLED);
    public final LogDirectories logs;
    public ClusterImage image = ClusterImage.EMPTY;

    public ThreeDirectories() {
        Disk mount = disk.mount();
        List<Path> paths = List.of(A, B, C);
        try {
            for (Path path : paths) {
                disk.volume(path).capacityBytes(CAPACITY_BYTES);
                mount.createDirectories(path);
                MetaProperties.of("cluster", BROKER, id(path)).write(mount, path);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        logs =
                LogDirectories.open(
                        clock,
                        tasks,
                        new HandleCache(mount, 1_000),
                        new Random(1),
                        LogDirectorySettings.defaults(paths, "cluster", BROKER),
                        _ -> LogConfig.defaults());
        publish(
                new RegisterBrokerRecord().brokerId(BROKER).fenced(false),
                new TopicRecord().name(TOPIC).topicId(TOPIC_ID));
    }

    public static Uuid id(Path directory) {
        return new Uuid(1, 1_000 + directory.toString().charAt(1));
    }

    public ImageDelta publish(Message... records) {
        var delta = new ImageDelta(image);
        for (Message record : records) {
            delta.replay(VersionedRecord.of(record, 0));
        }
        image = delta.apply(Provenance.NONE);
        return delta;
    }
}
