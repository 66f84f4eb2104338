package dev.odradek.broker.simulation.node;

import static java.util.Objects.requireNonNull;

import dev.odradek.groups.GroupRecordCodec;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.groups.shard.RecordCodec;
import dev.odradek.groups.sharestate.ShareRecordCodec;
import dev.odradek.groups.transaction.TransactionRecordCodec;
import dev.odradek.metadata.Feature;
import dev.odradek.metadata.TopicImage;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.raft.store.BatchCodec;
import dev.odradek.raft.store.MetadataBatch;
import dev.odradek.raft.store.QuorumRecord;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.sim.release.ReleaseProfile;
import dev.odradek.sim.release.ReleaseProfile.Kind;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.InternalTopics;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// The invariants of a cluster with nodes of older releases. Records are checked as they are
/// replicated, against the table of Kafka's releases rather than the levels in production code.
public final class ReleaseChecks {
    private static final Pattern NUMBER = Pattern.compile("\\d+");

    /// No request has an API or version that its receiver lacks, in an envelope either.
    public static final NamedInvariant REQUESTS_WITHIN_VERSIONS =
            NamedInvariant.of("RequestsWithinPeerVersions");

    /// Every request and response can be encoded for its receiver.
    public static final NamedInvariant NOTHING_UNENCODABLE =
            NamedInvariant.of("NothingUnencodable");

    /// Every release that can run at the cluster's levels can read every record.
    public static final NamedInvariant RECORDS_WITHIN_LEVELS =
            NamedInvariant.of("RecordsWithinLevels");

    /// No level is finalized that the release of some node lacks.
    public static final NamedInvariant UPGRADE_WAITS = NamedInvariant.of("UpgradeWaitsForAllNodes");

    /// The requests whose senders do without them for an older node, and the version that they
    /// need: a pre-vote, a static voter's report of its `kraft.version` range, and the verification
    /// of a transaction.
    private static final Map<ApiKey, Integer> OPTIONAL_REQUESTS =
            Map.of(ApiKey.VOTE, 2, ApiKey.UPDATE_RAFT_VOTER, 0, ApiKey.ADD_PARTITIONS_TO_TXN, 4);

    private static final Map<String, RecordCodec> CODECS =
            Map.of(
                    InternalTopics.GROUP_OFFSETS, GroupRecordCodec.INSTANCE,
                    InternalTopics.TRANSACTION_STATE, TransactionRecordCodec.INSTANCE,
                    InternalTopics.SHARE_GROUP_STATE, ShareRecordCodec.INSTANCE);

    private final ClusterState cluster;
    private final ReleaseProfile oldest;
    private final Consumer<Throwable> onFailure;

    /// The highest levels that any node has appended or applied.
    private final Map<String, Short> levels = new TreeMap<>();

    /// @param oldest the release that the nodes start with
    public ReleaseChecks(
            ClusterState cluster,
            ReleaseProfile oldest,
            Map<String, Short> initialLevels,
            Consumer<Throwable> onFailure) {
        this.cluster = cluster;
        this.oldest = oldest;
        this.onFailure = onFailure;
        levels.putAll(initialLevels);
    }

    /// Ends the run. An exception would not, because production code may be on the stack.
    void report(ViolationException violation) {
        onFailure.accept(violation);
    }

    /// @param clientId its last number is the ID of a node, or 0 for a client
    ReleaseProfile releaseOf(String clientId) {
        int id = Integer.parseInt(NUMBER.matcher(clientId).results().toList().getLast().group());
        return id == 0 ? ReleaseProfile.REFERENCE : cluster.nodes().get(id - 1).release();
    }

    /// Checks the requests that the nodes could not send.
    public void checkUnsentRequests() {
        for (ClusterNode node : cluster.nodes()) {
            Set<ApiKey> unsent = node.unsupportedApis();
            if (!unsent.stream().allMatch(this::isOptional)) {
                report(
                        new ViolationException(
                                NOTHING_UNENCODABLE,
                                "%s could not send %s in a cluster of %s",
                                node,
                                unsent,
                                oldest));
            }
        }
    }

    private boolean isOptional(ApiKey api) {
        Integer needed = OPTIONAL_REQUESTS.get(api);
        Kind role = api == ApiKey.ADD_PARTITIONS_TO_TXN ? Kind.BROKER : Kind.CONTROLLER;
        return needed != null && !oldest.supports(role, api.name(), needed);
    }

    /// Checks the records of the metadata log and the coordinators in a response.
    void onFetched(Kind role, FetchResponse response) {
        for (var topic : response.responses()) {
            for (var partition : topic.partitions()) {
                if (partition.records() instanceof BufferedRecords(ByteBuf batches)
                        && batches.isReadable()) {
                    // The levels may have been replicated in a snapshot.
                    raiseLevels(cluster.image().features().finalizedLevels());
                    TopicImage known = cluster.image().topics().topic(topic.topicId());
                    RecordCodec codec = known == null ? null : CODECS.get(known.name());
                    if (role == Kind.CONTROLLER) {
                        checkMetadata(batches.slice());
                    } else if (codec != null) {
                        checkCoordinator(batches.slice(), codec);
                    }
                }
            }
        }
    }

    private void checkMetadata(ByteBuf batches) {
        var scanner = new BatchScanner().over(batches);
        for (int at = 0; scanner.next(); at = scanner.batch().endAt()) {
            MetadataBatch batch = BatchCodec.read(batches, at);
            raiseLevels(Feature.levelsIn(batch.records()));
            for (VersionedRecord record : batch.records()) {
                checkReadable(record.message().getClass().getSimpleName(), record.version());
            }
            for (QuorumRecord record : batch.quorumRecords()) {
                switch (record) {
                    case QuorumRecord.LeaderChange change ->
                            checkReadable("LeaderChangeMessage", change.message().version());
                    case QuorumRecord.KraftVersion _ -> checkReadable("KRaftVersionRecord", 0);
                    case QuorumRecord.Voters _ -> checkReadable("VotersRecord", 0);
                    default -> checkReadable(record.toString(), 0);
                }
            }
        }
    }

    private void checkCoordinator(ByteBuf batches, RecordCodec codec) {
        var scanner = new BatchScanner().over(batches);
        try (var cursor = new RecordCursor(Integer.MAX_VALUE)) {
            while (scanner.next()) {
                cursor.open(scanner.batch());
                while (!scanner.batch().isControl() && cursor.next()) {
                    CoordinatorRecord record =
                            requireNonNull(
                                    codec.decode(requireNonNull(cursor.key()), cursor.value()));
                    checkReadable(
                            record.key().getClass().getSimpleName().replace("Key", "Value"),
                            record.valueVersion());
                }
            }
        }
    }

    private void raiseLevels(Map<String, Short> seen) {
        seen.forEach((feature, level) -> levels.merge(feature, level, (a, b) -> a > b ? a : b));
        for (ClusterNode node : cluster.nodes()) {
            if (!seen.isEmpty() && !node.release().canRunAt(levels)) {
                report(
                        new ViolationException(
                                UPGRADE_WAITS,
                                "the levels are %s while %s runs %s",
                                levels,
                                node,
                                node.release()));
            }
        }
    }

    private void checkReadable(String record, int version) {
        for (ReleaseProfile release : ReleaseProfile.ableToRunAt(levels)) {
            if (!release.supports(Kind.RECORD, record, version)) {
                report(
                        new ViolationException(
                                RECORDS_WITHIN_LEVELS,
                                "%s can run at %s, but cannot read version %d of %s",
                                release,
                                levels,
                                version,
                                record));
            }
        }
    }
}
