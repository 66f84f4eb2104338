package dev.odradek.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.metadata.MetadataVersion;
import dev.odradek.wire.metadata.FeatureLevelRecord;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ResignationsTest {
    private final ReplicaCluster cluster;

    ResignationsTest() throws IOException {
        cluster = new ReplicaCluster(Long.getLong("seed", 1));
    }

    private void upgradeTo(MetadataVersion version) {
        cluster.publish(
                new FeatureLevelRecord()
                        .name(MetadataVersion.FEATURE_NAME)
                        .featureLevel(version.level()));
        cluster.tasks.runForMs(2_000);
    }

    private boolean resign(int broker) {
        return cluster.node(broker).resignations.request(cluster.replica(broker, 0));
    }

    @Test
    void leaderHandsOverOnePartitionAndRejoinsItsIsr() {
        upgradeTo(MetadataVersion.LATEST_PRODUCTION);
        cluster.create(0, 1, 1, 2, 3);
        cluster.create(1, 1, 1, 2, 3);
        cluster.append(1, 0, "a");

        assertThat(resign(1)).isTrue();
        cluster.tasks.runForMs(10_000);

        assertThat(cluster.registration(0).leader()).isEqualTo(2);
        assertThat(cluster.registration(0).isr()).containsExactlyInAnyOrder(1, 2, 3);
        assertThat(cluster.replica(2, 0).log().highWatermark()).isEqualTo(1);
        assertThat(cluster.registration(1).leader()).isEqualTo(1);
    }

    @Test
    void onlyInSyncReplicaKeepsLeading() {
        upgradeTo(MetadataVersion.LATEST_PRODUCTION);
        cluster.create(0, 1, 1);

        assertThat(resign(1)).isFalse();
        cluster.tasks.runForMs(10_000);

        assertThat(cluster.registration(0).leader()).isEqualTo(1);
    }

    @Test
    void leaderCannotResignWithoutDirectoryAssignments() {
        upgradeTo(MetadataVersion.MINIMUM);
        cluster.create(0, 1, 1, 2, 3);

        assertThat(resign(1)).isFalse();
    }
}
