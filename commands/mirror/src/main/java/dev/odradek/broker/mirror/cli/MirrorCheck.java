package dev.odradek.broker.mirror.cli;

import dev.odradek.broker.mirror.cluster.MirrorException;
import dev.odradek.broker.mirror.cluster.RemoteMetadata;
import dev.odradek.broker.mirror.cluster.Selection;
import dev.odradek.broker.mirror.cluster.TopicConfigs;
import dev.odradek.broker.mirror.topics.MirroredTopics;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/// Finds what would prevent mirroring or be left behind, and changes nothing.
final class MirrorCheck {
    private final BlockingCluster source;
    private final BlockingCluster target;
    private final MirrorOptions options;
    private final Output output;
    private final CheckFindings findings = new CheckFindings();
    private final CreationCheck creation;

    /// The configs of the selected mirrors of this source that already exist.
    private final Map<String, TopicConfigs> mirrors = new TreeMap<>();

    /// Whether the `run` command is continuing existing mirrors of this source. Errors are then
    /// only warnings, because one bad topic or broker must not keep the copier from restarting
    /// while the records of all other topics expire.
    private boolean isResuming;

    MirrorCheck(
            BlockingCluster source, BlockingCluster target, MirrorOptions options, Output output) {
        this.source = source;
        this.target = target;
        this.options = options;
        this.output = output;
        this.creation = new CreationCheck(source, target, options.replicationFactor(), findings);
    }

    boolean run() {
        RemoteMetadata from = source.connect();
        RemoteMetadata to = target.connect();
        if (from.clusterId().equals(to.clusterId())) {
            throw new MirrorException(
                    "The source and the target are the same cluster, %s. Check bootstrap.servers, or format the target with another cluster ID"
                            .formatted(to.clusterId()));
        }
        var topics = new ArrayList<>(select(from));
        topics.removeAll(checkNames(topics, from, to));
        Summary summary = null;
        try {
            summary = check(topics, from, to);
        } catch (CompletionException e) {
            if (!isResuming || !MirrorException.isRetriable(e)) {
                throw e;
            }
            findings.errors().add("The check is incomplete. " + MirrorException.reason(e));
        } finally {
            findings.warnings().print(Output.WARNING, output);
            findings.errors().print(isResuming ? Output.WARNING : Output.ERROR, output);
        }
        if (summary != null) {
            summary.print(output);
        }
        return isResuming || findings.errors().isEmpty();
    }

    /// Returns null if there are errors, or if the copier is resuming.
    private @Nullable Summary check(List<String> topics, RemoteMetadata from, RemoteMetadata to) {
        var access = new AccessCheck(source, target, findings);
        Set<ApiKey> sourceApis = access.checkBrokers(to);
        checkClusterPermission(topics);
        access.checkPermissions(topics);
        var originals = source.call(remote -> TopicConfigs.read(remote, topics)).values();
        creation.run(topics, from, to, originals, mirrors);
        // Some managed services do not have this API.
        if (sourceApis.contains(ApiKey.DESCRIBE_ACLS)) {
            new AclCheck(source, target, findings.warnings()).run();
        }
        if (isResuming && !findings.errors().isEmpty()) {
            // Do not delay the copy by more requests to brokers that may be unreachable.
            return null;
        }
        int groups =
                new GroupSelectionCheck(source, target, options.groups(), findings)
                        .run(Set.copyOf(topics));
        if (isResuming || !findings.errors().isEmpty()) {
            return null;
        }
        var sizes = DiskUsage.read(source);
        var newTopics = topics.stream().filter(topic -> !to.topics().containsKey(topic)).toList();
        originals.keySet().removeAll(to.topics().keySet());
        long rate = options.command() == MirrorOptions.Command.RUN ? options.bytesPerSecond() : 0;
        new RetentionCheck(source, findings.warnings())
                .run(originals, from, sizes.bytes(from.partitions(newTopics)), rate);
        creation.checkSpace(newTopics, from, sizes);
        var partitions = from.partitions(topics);
        return new Summary(topics, partitions.size(), groups, sizes.bytes(partitions));
    }

    /// Returns the selected topics, and warns of each item of `--topics` that matches none.
    private List<String> select(RemoteMetadata from) {
        List<String> selected = MirroredTopics.select(from, options.topics());
        var unmatched = options.topics().unmatched(MirroredTopics.select(from, Selection.ALL));
        for (String item : unmatched) {
            findings.warnings()
                    .add(
                            "No topic of the source matches ",
                            item,
                            " in --topics, or it is internal, or the user may not describe it");
        }
        if (selected.isEmpty() && unmatched.isEmpty()) {
            findings.warnings().add("All topics that match --topics also match --exclude-topics");
        }
        return selected;
    }

    /// Finds the [#mirrors], and returns the topics whose names are taken by anything but a mirror
    /// of this source.
    private Set<String> checkNames(List<String> topics, RemoteMetadata from, RemoteMetadata to) {
        var existing = topics.stream().filter(to.topics()::containsKey).toList();
        var configs = target.call(remote -> TopicConfigs.read(remote, existing));
        var taken = new TreeMap<>(configs.values());
        taken.forEach((topic, config) -> {
            if (config.mirror() instanceof TopicMirror mirror
                    && mirror.sourceClusterId().equals(from.clusterId())) {
                mirrors.put(topic, config);
            }
        });
        taken.keySet().removeAll(mirrors.keySet());
        isResuming = !mirrors.isEmpty() && options.command() == MirrorOptions.Command.RUN;
        configs.errors()
                .forEach((topic, error) ->
                        findings.errors()
                                .add(
                                        "Cannot read the configs of topic ",
                                        topic,
                                        " in the target: " + error));
        taken.forEach((topic, config) -> {
            if (config.mirror() instanceof TopicMirror mirror) {
                findings.errors()
                        .add(
                                "Topic ",
                                topic,
                                " in the target is a mirror of another cluster, %s. Check --source"
                                        .formatted(mirror.sourceClusterId()));
            } else if (to.leader(new TopicPartition(topic, 0)).epoch()
                    >= TopicMirror.EPOCH_DISTANCE) {
                // The topic was a mirror until a `stop` command. Only its very high leader epochs
                // still show that.
                findings.warnings().add("Skipping topic ", topic, ", whose mirror was stopped");
            } else {
                findings.errors()
                        .add(
                                "Topic ",
                                topic,
                                " already exists in the target. Delete it there, or exclude it with --exclude-topics");
            }
        });
        return taken.keySet();
    }

    private void checkClusterPermission(List<String> topics) {
        if (ClusterPermission.isMissing(target, topics)) {
            findings.errors().add(ClusterPermission.MISSING);
            // Without ALTER on the cluster no topic can be copied, so fail even if the copier is
            // resuming.
            isResuming = false;
        }
    }

    /// @param bytes null if unknown
    private record Summary(List<String> topics, int partitions, int groups, @Nullable Long bytes) {
        void print(Output output) {
            output.print(
                    "ready",
                    "Ready to mirror. Topics: %s, partitions: %s, groups: %s, size: %s"
                            .formatted(
                                    topics.size(),
                                    partitions,
                                    groups,
                                    bytes == null ? "unknown" : Output.size(bytes)),
                    json ->
                            json.field("topics", topics)
                                    .field("partitions", partitions)
                                    .field("groups", groups)
                                    .field("bytes", bytes));
        }
    }
}
