package dev.odradek.metadata;

import dev.odradek.raft.record.VersionedRecord;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// The cluster metadata as of one offset of the metadata log. A new image shares all unchanged
/// parts with its predecessor, so images are cheap to create and to retain.
///
/// @param provenance the last record that the image includes
/// @param brokers the broker registrations by ID
/// @param controllers the controller registrations by ID
/// @param clientQuotas the quotas by entity, then by quota name
/// @param nextProducerId the first producer ID that has not been allocated in a block; -1 before
///   the first block
/// @param tokens the delegation tokens by ID
/// @param zkMigrationState the state left by a ZooKeeper migration under an earlier release; -1 for
///   none
public record ClusterImage(
        Provenance provenance,
        FeaturesImage features,
        PSortedMap<Integer, BrokerRegistration> brokers,
        PSortedMap<Integer, ControllerRegistration> controllers,
        TopicsImage topics,
        ConfigsImage configs,
        PSortedMap<QuotaEntity, PSortedMap<String, Double>> clientQuotas,
        long nextProducerId,
        AclsImage acls,
        PSortedMap<ScramKey, ScramCredential> scram,
        PSortedMap<String, DelegationToken> tokens,
        byte zkMigrationState) {

    /// The image before the first record.
    public static final ClusterImage EMPTY =
            new ClusterImage(
                    Provenance.NONE,
                    FeaturesImage.EMPTY,
                    TreePMap.empty(),
                    TreePMap.empty(),
                    TopicsImage.EMPTY,
                    ConfigsImage.EMPTY,
                    TreePMap.empty(),
                    -1,
                    AclsImage.EMPTY,
                    TreePMap.empty(),
                    TreePMap.empty(),
                    (byte) -1);

    /// The maximum number of records in one batch of a snapshot. Source: Kafka 4.3.1
    /// RaftSnapshotWriter.
    public static final int SNAPSHOT_BATCH_RECORDS = 1024;

    /// The registration of a broker, or null.
    public @Nullable BrokerRegistration broker(int id) {
        return brokers.get(id);
    }

    /// Returns the same metadata with a different provenance.
    public ClusterImage withProvenance(Provenance newProvenance) {
        return new ClusterImage(
                newProvenance,
                features,
                brokers,
                controllers,
                topics,
                configs,
                clientQuotas,
                nextProducerId,
                acls,
                scram,
                tokens,
                zkMigrationState);
    }

    /// Returns the records that rebuild this image from an empty one. They use the finalized
    /// metadata version, whose record comes first.
    public Stream<VersionedRecord> records() {
        return ImageRecords.of(this);
    }

    /// Returns [#records()] in snapshot batches, which are built lazily.
    public Iterable<List<VersionedRecord>> snapshotBatches() {
        return () -> {
            Iterator<VersionedRecord> all = records().iterator();
            return new Iterator<>() {
                @Override
                public boolean hasNext() {
                    return all.hasNext();
                }

                @Override
                public List<VersionedRecord> next() {
                    var batch = new java.util.ArrayList<VersionedRecord>(SNAPSHOT_BATCH_RECORDS);
                    do {
                        batch.add(all.next());
                    } while (all.hasNext() && batch.size() < SNAPSHOT_BATCH_RECORDS);
                    return batch;
                }
            };
        };
    }
}
