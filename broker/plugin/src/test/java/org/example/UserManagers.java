package org.example;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.metrics.Gauge;
import org.apache.kafka.common.metrics.Monitorable;
import org.apache.kafka.common.metrics.PluginMetrics;
import org.apache.kafka.server.log.remote.metadata.storage.BrokerReadyCallback;
import org.apache.kafka.server.log.remote.storage.LogSegmentData;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadataManager;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata.CustomMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.apache.kafka.server.log.remote.storage.RemotePartitionDeleteMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteResourceNotFoundException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;
import org.apache.kafka.server.log.remote.storage.RetriableRemoteStorageException;

/// Plug-ins of tiered storage that a test controls. They run in another class loader, so they share
/// only JDK types with it: the setting `script` is a function that receives each call and returns
/// how to behave.
public final class UserManagers {
    /// The content of every segment.
    public static final String CONTENT = "0123456789";

    private UserManagers() {}

    private abstract static class Scripted {
        private Function<String, String> script = _ -> "";
        Map<String, ?> settings = Map.of();

        @SuppressWarnings("unchecked")
        public void configure(Map<String, ?> configs) {
            settings = configs;
            script = (Function<String, String>) Objects.requireNonNull(configs.get("script"));
            if (report("configure").equals("invalid")) {
                throw new ConfigException("secret.key", configs.get("secret.key"), "is too short");
            }
        }

        String report(String call) {
            if (!Objects.equals(
                    Thread.currentThread().getContextClassLoader(), getClass().getClassLoader())) {
                throw new AssertionError("Wrong context class loader in " + call);
            }
            return script.apply(call);
        }

        String step(String call) throws RemoteStorageException {
            String behavior = report(call);
            return switch (behavior) {
                case "missing" -> throw new RemoteResourceNotFoundException("no such object");
                case "retriable" -> throw new RetriableRemoteStorageException("later");
                default -> behavior;
            };
        }

        public void close() {
            var _ = report("close");
        }
    }

    public static final class Store extends Scripted implements RemoteStorageManager, Monitorable {
        @Override
        public void withPluginMetrics(PluginMetrics metrics) {
            metrics.addMetric(
                    metrics.metricName("objects", "", new LinkedHashMap<>()),
                    (Gauge<Integer>) (_, _) -> 7);
        }

        @Override
        public Optional<CustomMetadata> copyLogSegmentData(
                RemoteLogSegmentMetadata segment, LogSegmentData data)
                throws RemoteStorageException {
            var _ =
                    step(
                            "copy %s %s %s %s %s %s %s"
                                    .formatted(
                                            segment.segmentLeaderEpochs(),
                                            data.logSegment(),
                                            data.offsetIndex(),
                                            data.timeIndex(),
                                            data.transactionIndex(),
                                            data.producerSnapshotIndex(),
                                            StandardCharsets.UTF_8.decode(
                                                    data.leaderEpochIndex())));
            return Optional.of(new CustomMetadata(new byte[] {42}));
        }

        @Override
        public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start)
                throws RemoteStorageException {
            return stream(start, step("fetch " + start).equals("short") ? 5 : CONTENT.length());
        }

        @Override
        public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start, int end)
                throws RemoteStorageException {
            return switch (step("fetch " + start + "-" + end)) {
                case "exclusive" -> stream(start, end);
                case "endless" -> stream(start, CONTENT.length());
                case "short" -> stream(start, 5);
                case "unsupported" -> throw new UnsupportedOperationException();
                default -> stream(start, end + 1);
            };
        }

        @Override
        public InputStream fetchIndex(RemoteLogSegmentMetadata segment, IndexType type)
                throws RemoteStorageException {
            var _ = step("index " + type);
            return stream(0, 3);
        }

        private InputStream stream(int start, int end) {
            byte[] content = CONTENT.getBytes(StandardCharsets.UTF_8);
            return new ByteArrayInputStream(
                    Arrays.copyOfRange(content, Math.min(start, end), end)) {
                @Override
                public void close() {
                    var _ = report("close stream with " + available() + " unread");
                }
            };
        }

        @Override
        public void deleteLogSegmentData(RemoteLogSegmentMetadata segment)
                throws RemoteStorageException {
            var _ = step("delete");
        }
    }

    /// Keeps its segments in the map of the setting `segments`, which instances may share.
    public static final class Catalog extends Scripted
            implements RemoteLogMetadataManager, BrokerReadyCallback {
        @SuppressWarnings("unchecked")
        private Map<Object, RemoteLogSegmentMetadata> segments() {
            return (Map<Object, RemoteLogSegmentMetadata>)
                    Objects.requireNonNull(settings.get("segments"));
        }

        @Override
        public void onBrokerReady() {
            var _ = report("ready");
        }

        @Override
        public void onPartitionLeadershipChanges(
                Set<TopicIdPartition> leaders, Set<TopicIdPartition> followers) {
            var _ = report("leads " + names(leaders) + " follows " + names(followers));
        }

        @Override
        public void onStopPartitions(Set<TopicIdPartition> partitions) {
            var _ = report("stop " + names(partitions));
        }

        private static List<String> names(Set<TopicIdPartition> partitions) {
            return partitions.stream().map(each -> each.topicPartition().toString()).toList();
        }

        @Override
        public boolean isReady(TopicIdPartition partition) {
            return !report("isReady").equals("no");
        }

        @Override
        public Iterator<RemoteLogSegmentMetadata> listRemoteLogSegments(TopicIdPartition partition)
                throws RemoteStorageException {
            var listed = List.copyOf(segments().values());
            var _ = step("list");
            return listed.iterator();
        }

        @Override
        public CompletableFuture<Void> addRemoteLogSegmentMetadata(RemoteLogSegmentMetadata segment)
                throws RemoteStorageException {
            return switch (step("add")) {
                case "never" -> new CompletableFuture<>();
                case "failed" -> CompletableFuture.failedFuture(new IllegalStateException("full"));
                default -> {
                    segments().put(segment.remoteLogSegmentId(), segment);
                    yield CompletableFuture.completedFuture(null);
                }
            };
        }

        @Override
        public CompletableFuture<Void> updateRemoteLogSegmentMetadata(
                RemoteLogSegmentMetadataUpdate update) throws RemoteStorageException {
            RemoteLogSegmentMetadata known = segments().get(update.remoteLogSegmentId());
            if (known == null) {
                throw new RemoteResourceNotFoundException("no such segment");
            } else if (update.state() == RemoteLogSegmentState.DELETE_SEGMENT_FINISHED) {
                segments().remove(update.remoteLogSegmentId());
            } else {
                segments().put(update.remoteLogSegmentId(), known.createWithUpdates(update));
            }
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public Optional<RemoteLogSegmentMetadata> remoteLogSegmentMetadata(
                TopicIdPartition partition, int epoch, long offset) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Optional<Long> highestOffsetForEpoch(TopicIdPartition partition, int epoch) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Void> putRemotePartitionDeleteMetadata(
                RemotePartitionDeleteMetadata deletion) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Iterator<RemoteLogSegmentMetadata> listRemoteLogSegments(
                TopicIdPartition partition, int epoch) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long remoteLogSize(TopicIdPartition partition, int epoch) {
            throw new UnsupportedOperationException();
        }
    }
}
