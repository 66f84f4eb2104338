package dev.odradek.broker.security.quota;

import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.metadata.ClientQuotaRecord;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Sets and removes a cluster's client quotas in a metadata image.
final class TestQuotas {
    /// Omits the user or the client ID from the quota entity.
    static final String ANY = "";

    private ClusterImage image = ClusterImage.EMPTY;
    private final BiConsumer<ImageDelta, ClusterImage> onImage;

    /// @param onImage notified of each change
    TestQuotas(BiConsumer<ImageDelta, ClusterImage> onImage) {
        this.onImage = onImage;
    }

    ClusterImage image() {
        return image;
    }

    void set(@Nullable String user, @Nullable String clientId, QuotaKind kind, double value) {
        change(user, clientId, new ClientQuotaRecord().key(kind.key()).value(value));
    }

    void remove(@Nullable String user, @Nullable String clientId, QuotaKind kind) {
        change(user, clientId, new ClientQuotaRecord().key(kind.key()).remove(true));
    }

    /// @param user a user name, null for the default, or [#ANY]
    /// @param clientId a client ID, null for the default, or [#ANY]
    private void change(
            @Nullable String user, @Nullable String clientId, ClientQuotaRecord record) {
        add(record, "user", user);
        add(record, "client-id", clientId);
        var delta = new ImageDelta(image);
        delta.replay(VersionedRecord.of(record, 0));
        image = delta.apply(image.provenance());
        onImage.accept(delta, image);
    }

    private static void add(ClientQuotaRecord record, String type, @Nullable String name) {
        if (!ANY.equals(name)) {
            record.entity()
                    .add(new ClientQuotaRecord.EntityData().entityType(type).entityName(name));
        }
    }
}
