package dev.odradek.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.net.listener.ConnectionLimits;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.Provenance;
import dev.odradek.metadata.QuotaEntity;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.metadata.ClientQuotaRecord;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConnectionQuotasTest {
    private static final List<String> SPELLINGS = List.of("fe80::1", "FE80::01", "fe80::1%absent0");

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void lowestQuotaOfAnySpellingApplies(int lowest) {
        var delta = new ImageDelta(ClusterImage.EMPTY);
        for (String name : SPELLINGS) {
            var ip = new ClientQuotaRecord.EntityData().entityType(QuotaEntity.IP).entityName(name);
            var quota =
                    new ClientQuotaRecord()
                            .entity(List.of(ip))
                            .key("connection_creation_rate")
                            .value(name.equals(SPELLINGS.get(lowest)) ? 5 : 50);
            delta.replay(VersionedRecord.of(quota, 0));
        }
        List<ConnectionLimits> published = new ArrayList<>();

        new ConnectionQuotas(published::add, ConnectionLimits.NONE)
                .onImage(delta, delta.apply(Provenance.NONE));

        assertThat(published.getLast().perIpRateOverrides())
                .isEqualTo(Map.of(InetAddress.ofLiteral("fe80::1"), 5));
    }
}
