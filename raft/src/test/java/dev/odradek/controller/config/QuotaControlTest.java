package dev.odradek.controller.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.controller.TestCluster;
import dev.odradek.metadata.QuotaEntity;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.AlterClientQuotasRequest;
import dev.odradek.wire.message.AlterClientQuotasRequest.EntryData;
import dev.odradek.wire.message.Apis;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class QuotaControlTest {
    private static final short INVALID = ErrorCode.INVALID_REQUEST.code();

    private final TestCluster cluster = TestCluster.fresh();

    /// Returns a request entry for one entity.
    private static EntryData of(String type, @Nullable String name) {
        return and(new EntryData(), type, name);
    }

    private static EntryData and(EntryData entry, String type, @Nullable String name) {
        entry.entity()
                .add(new AlterClientQuotasRequest.EntityData().entityType(type).entityName(name));
        return entry;
    }

    private static EntryData set(EntryData entry, String key, double value) {
        entry.ops().add(new AlterClientQuotasRequest.OpData().key(key).value(value));
        return entry;
    }

    private static EntryData remove(EntryData entry, String key) {
        entry.ops().add(new AlterClientQuotasRequest.OpData().key(key).remove(true));
        return entry;
    }

    /// @return the entities' error codes, in the order of the entities
    private List<Short> alter(boolean validateOnly, EntryData... entries) {
        var request = new AlterClientQuotasRequest().validateOnly(validateOnly);
        request.entries().addAll(List.of(entries));
        return cluster.call(Apis.ALTER_CLIENT_QUOTAS, request).entries().stream()
                .map(e -> e.errorCode())
                .toList();
    }

    private short alter(EntryData entry) {
        return alter(false, entry).getFirst();
    }

    private @Nullable Map<String, Double> quotas(String type, @Nullable String name) {
        var entity = new QuotaEntity(List.of(new QuotaEntity.Part(type, name)));
        return cluster.image().clientQuotas().get(entity);
    }

    @Test
    void rejectsQuotasThatAreNotFinite() {
        for (String key : List.of("request_percentage", "controller_mutation_rate")) {
            assertThat(alter(set(of("user", "u"), key, Double.POSITIVE_INFINITY)))
                    .isEqualTo(INVALID);
            assertThat(alter(set(of("user", "u"), key, Double.NaN))).isEqualTo(INVALID);
        }

        assertThat(quotas("user", "u")).isNull();
    }

    @Test
    void setsChangesAndRemovesQuotas() {
        var both = set(of("user", "ann"), "producer_byte_rate", 1000);
        assertThat(alter(set(both, "request_percentage", 12.5))).isZero();
        assertThat(alter(set(of("user", null), "producer_byte_rate", 5))).isZero();
        assertThat(quotas("user", "ann"))
                .isEqualTo(Map.of("producer_byte_rate", 1000.0, "request_percentage", 12.5));
        assertThat(quotas("user", null)).isEqualTo(Map.of("producer_byte_rate", 5.0));

        var changed = set(of("user", "ann"), "producer_byte_rate", 2000);
        assertThat(alter(remove(changed, "request_percentage"))).isZero();
        assertThat(quotas("user", "ann")).isEqualTo(Map.of("producer_byte_rate", 2000.0));

        assertThat(alter(remove(of("user", "ann"), "producer_byte_rate"))).isZero();
        assertThat(quotas("user", "ann")).isNull();
    }

    @Test
    void invalidEntityDoesNotAffectOthers() {
        var bad = set(of("user", "bad"), "producer_byte_rate", 1);
        var good = set(of("user", "good"), "producer_byte_rate", 1);

        assertThat(alter(false, set(bad, "consumer_byte_rate", 0), good))
                .containsExactly(INVALID, (short) 0);

        assertThat(quotas("user", "bad")).isNull();
        assertThat(quotas("user", "good")).isNotNull();
    }

    @Test
    void validateOnlyChangesNothing() {
        assertThat(alter(true, set(of("ip", "10.0.0.1"), "connection_creation_rate", 1)))
                .containsExactly((short) 0);

        assertThat(cluster.image().clientQuotas()).isEmpty();
    }

    @Test
    void rejectsInvalidEntitiesKeysAndValues() {
        String rate = "producer_byte_rate";
        String connections = "connection_creation_rate";

        assertThat(alter(set(new EntryData(), rate, 1))).isEqualTo(INVALID);
        assertThat(alter(set(of("group", "g"), rate, 1))).isEqualTo(INVALID);
        assertThat(alter(set(of("user", ""), rate, 1))).isEqualTo(INVALID);
        assertThat(alter(set(and(of("ip", "::1"), "user", "u"), connections, 1)))
                .isEqualTo(INVALID);
        assertThat(alter(set(of("ip", "no!host"), connections, 1))).isEqualTo(INVALID);
        assertThat(alter(set(of("ip", "::1"), rate, 1))).isEqualTo(INVALID);
        assertThat(alter(set(of("user", "u"), connections, 1))).isEqualTo(INVALID);
        assertThat(alter(set(of("user", "u"), rate, -1))).isEqualTo(INVALID);
        assertThat(alter(set(of("user", "u"), rate, 1.5))).isEqualTo(INVALID);
        assertThat(alter(set(of("ip", "::1"), connections, 1L << 31))).isEqualTo(INVALID);
        assertThat(alter(set(set(of("user", "u"), rate, 1), rate, 2))).isEqualTo(INVALID);
        assertThat(cluster.image().clientQuotas()).isEmpty();
    }
}
