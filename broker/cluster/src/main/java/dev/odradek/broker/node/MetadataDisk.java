package dev.odradek.broker.node;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.log.DirectorySpace;
import dev.odradek.log.DiskVolume;
import java.nio.file.Path;

/// Measures the space of the metadata directory, and reports it if that is not a log directory too.
///
/// Thread-safe. A measurement waits briefly for the disk.
public final class MetadataDisk implements NodePart {
    private final Path path;
    private final boolean isLogDirectory;
    private final DirectorySpace space;

    public MetadataDisk(BrokerConfig config, NodeEnvironment environment) {
        this.path = config.metadataLogDir().toAbsolutePath();
        this.isLogDirectory =
                config.isBroker()
                        && config.logDirs().stream()
                                .map(Path::toAbsolutePath)
                                .toList()
                                .contains(path);
        this.space =
                new DirectorySpace(
                        environment.clock(), environment.disk(), environment.tasks(), path);
    }

    public Path path() {
        return path;
    }

    public boolean isLogDirectory() {
        return isLogDirectory;
    }

    public DiskVolume volume() {
        return space.volume();
    }

    @Override
    public void addTo(NodeReport.Builder report) {
        DiskVolume volume = isLogDirectory ? DiskVolume.UNKNOWN : volume();
        if (volume.totalBytes() <= 0) {
            return;
        }
        report.setMetadataDisk(
                new NodeReport.Space(
                        path.toString(), volume.capacityBytes(), volume.usableBytes()));
        if (volume.isNearlyFull()) {
            report.add(
                    NodeProblem.of(
                            NodeProblem.Kind.METADATA_DISK_LOW,
                            path + " has " + volume.describeFree()));
        }
    }

    /// Waits for a measurement, so it belongs to the steps that close the metadata log.
    public void closeSpace() {
        space.close();
    }
}
