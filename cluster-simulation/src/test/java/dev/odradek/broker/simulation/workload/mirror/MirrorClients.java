package dev.odradek.broker.simulation.workload.mirror;

import static java.util.Objects.requireNonNull;

import dev.odradek.broker.coordinator.CoordinatorType;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.broker.simulation.client.ClientBatch;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.client.CoordinatorClient;
import dev.odradek.broker.simulation.cluster.SimCluster;
import dev.odradek.broker.simulation.workload.mirror.SourceCluster.Commit;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.OffsetFetchRequest;
import dev.odradek.wire.message.OffsetFetchResponse;
import dev.odradek.wire.message.ProduceRequest;
import dev.odradek.wire.message.ProduceResponse;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/// Applications that switch to the target at any time. A producer retries its first batch until a
/// partition accepts it, and a consumer reads its group's offsets.
public final class MirrorClients {
    public static final NamedInvariant PRODUCER_IDS_APART = NamedInvariant.of("ProducerIdsApart");
    public static final NamedInvariant OFFSETS_BEHIND_DATA = NamedInvariant.of("OffsetsBehindData");

    private static final long GAP_MS_MAX = 300;
    // Both clusters count producer IDs from zero.
    private static final ClientBatch FIRST_BATCH =
            new ClientBatch(null, SourceCluster.IDEMPOTENT_PRODUCER, (short) 0, 0, 0, 1);

    private final SimCluster cluster;
    private final SourceCluster source;
    private final Function<TopicPartition, MirroredPartition> copies;
    private final Predicate<String> isGivenUp;
    private final SplittableRandom random;
    private final ClusterClient client;
    private final CoordinatorClient coordinators;
    private final Set<TopicPartition> written = new HashSet<>();
    private final Map<TopicPartition, Commit> offsets = new TreeMap<>();
    private boolean isEnded;

    MirrorClients(
            SimCluster cluster,
            SourceCluster source,
            Function<TopicPartition, MirroredPartition> copies,
            Predicate<String> isGivenUp) {
        this.cluster = cluster;
        this.source = source;
        this.copies = copies;
        this.isGivenUp = isGivenUp;
        this.random = cluster.newRandom();
        this.client =
                cluster.newClient(
                        api -> api.key() == ApiKey.OFFSET_FETCH ? 7 : api.highestVersion());
        this.coordinators = new CoordinatorClient(client);
    }

    void begin() {
        later(this::write);
        later(this::readOffsets);
    }

    void end() {
        isEnded = true;
    }

    boolean hasWritten(TopicPartition name) {
        return written.contains(name);
    }

    /// Whether the group was last seen at the offset that it has in the source.
    boolean hasOffsetOfSource(TopicPartition name) {
        return Objects.equals(offsets.get(name), source.offsets.get(name))
                || Exemption.MIRROR_LOST_RECORDS.appliesIf(
                        cluster.durability.hasLostIn(InternalTopics.GROUP_OFFSETS));
    }

    /// Whether the group was last seen at a higher offset than it has in the source.
    boolean isAheadOfSource(TopicPartition name) {
        return offsets.get(name) instanceof Commit copy
                && source.offsets.get(name) instanceof Commit original
                && copy.offset() > original.offset()
                && !hasOffsetOfSource(name);
    }

    private void later(Runnable task) {
        if (!isEnded) {
            client.loop().schedule(random.nextLong(GAP_MS_MAX), task);
        }
    }

    private void write() {
        List<TopicPartition> names =
                source.logs().stream()
                        .map(log -> log.name)
                        .filter(name -> !hasWritten(name))
                        .toList();
        if (names.isEmpty()) {
            later(this::write);
            return;
        }
        TopicPartition name = names.get(random.nextInt(names.size()));
        ClusterClient.Leader leader = client.leader(name);
        client.refresh();
        if (leader == null) {
            later(this::write);
            return;
        }
        ProduceRequest request =
                FIRST_BATCH.request(
                        name, client.topicId(name.topic()), MirroredPartition.CLIENT_TIMESTAMP_MS);
        request.topicData()
                .getFirst()
                .partitionData()
                .getFirst()
                .records(FIRST_BATCH.records(MirroredPartition.CLIENT_TIMESTAMP_MS, true));
        client.send(
                leader.address(),
                Apis.PRODUCE,
                _ -> request,
                outcome -> {
                    if (outcome instanceof PeerOutcome.Responded<ProduceResponse> responded) {
                        var result =
                                responded
                                        .response()
                                        .responses()
                                        .getFirst()
                                        .partitionResponses()
                                        .getFirst();
                        onProduced(name, ErrorCode.of(result.errorCode()), result.baseOffset());
                    }
                    later(this::write);
                });
    }

    private void onProduced(TopicPartition name, ErrorCode error, long offset) {
        MirroredPartition copy = copies.apply(name);
        ViolationException.check(
                error == ErrorCode.NONE
                        ? offset >= copy.copiedEnd() || copy.hasLost()
                        : error != ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
                PRODUCER_IDS_APART,
                "a new producer of %s got %s and offset %d; the copied records end at %d",
                name,
                error,
                offset,
                copy.copiedEnd());
        if (error == ErrorCode.NONE) {
            written.add(name);
        } else if (error == ErrorCode.POLICY_VIOLATION) {
            cluster.events.count(MirrorEvent.MIRROR_WRITE_REJECTED);
        }
    }

    private void readOffsets() {
        coordinators.send(
                new CoordinatorClient.Key(CoordinatorType.GROUP, SourceCluster.GROUP),
                new CoordinatorClient.CoordinatorCall<>(
                        Apis.OFFSET_FETCH,
                        () -> new OffsetFetchRequest().groupId(SourceCluster.GROUP).topics(null),
                        OffsetFetchResponse::errorCode),
                () -> !isEnded,
                (_, _, response) -> {
                    for (var topic : response.topics()) {
                        for (var each : topic.partitions()) {
                            var name = new TopicPartition(topic.name(), each.partitionIndex());
                            if (each.committedOffset() < 0) {
                                offsets.remove(name);
                                cluster.events.count(MirrorEvent.GROUP_OFFSET_REMOVED);
                                continue;
                            }
                            Commit commit = source.commitsByMetadata.get(each.metadata());
                            ViolationException.check(
                                    commit != null
                                            && commit.offset() == each.committedOffset()
                                            && each.committedLeaderEpoch() < 0,
                                    OFFSETS_BEHIND_DATA,
                                    "%s has %s for the source's %s",
                                    name,
                                    each,
                                    commit);
                            onOffset(name, requireNonNull(commit));
                        }
                    }
                    later(this::readOffsets);
                });
    }

    private void onOffset(TopicPartition input, Commit commit) {
        if (commit.equals(offsets.put(input, commit))) {
            return;
        }
        cluster.events.count(MirrorEvent.GROUP_OFFSET_COPIED);
        var needed = new TreeMap<>(commit.outputEnds());
        needed.put(input, commit.offset());
        needed.forEach((name, end) -> {
            long copied =
                    cluster.durability.of(name).map(each -> each.lineage.committed()).orElse(0L);
            ViolationException.check(
                    copied >= end
                            || copies.apply(name).hasLost()
                            || Exemption.SOURCE_LOST_RECORDS.appliesIf(source.mayHalt(name.topic()))
                            || Exemption.MIRROR_STOPPED_NOW.appliesIf(isGivenUp.test(name.topic())),
                    OFFSETS_BEHIND_DATA,
                    "the group is at offset %d of %s, which needs %s up to %d, but the copy ends at %d",
                    commit.offset(),
                    input,
                    name,
                    end,
                    copied);
        });
    }
}
