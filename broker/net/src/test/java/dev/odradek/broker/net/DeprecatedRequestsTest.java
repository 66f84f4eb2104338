package dev.odradek.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.dispatch.ClientSoftware;
import dev.odradek.broker.fixture.ManualClock;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.message.Apis;
import java.util.ArrayList;
import java.util.HashMap;
import org.junit.jupiter.api.Test;

class DeprecatedRequestsTest {
    private final DeprecatedRequests requests = new DeprecatedRequests(new ManualClock());

    /// The expected values are the `deprecatedVersions` of Kafka 3.9.1's request definitions.
    @Test
    void deprecatesTheVersionsThatKafka39Does() {
        var deprecated = new ArrayList<String>();
        for (ApiKey key : ApiKey.values()) {
            int first = RequestKind.firstUndeprecatedVersion(key.id());
            if (first > Apis.of(key).lowestLegacyVersion()) {
                deprecated.add(RequestKind.name(key.id()) + " 0-" + (first - 1));
            }
        }

        assertThat(deprecated)
                .containsExactlyInAnyOrder(
                        "AlterReplicaLogDirs 0-0",
                        "CreateAcls 0-0",
                        "CreateDelegationToken 0-0",
                        "CreateTopics 0-1",
                        "DeleteAcls 0-0",
                        "DeleteTopics 0-0",
                        "DescribeAcls 0-0",
                        "DescribeConfigs 0-0",
                        "DescribeDelegationToken 0-0",
                        "DescribeLogDirs 0-0",
                        "ExpireDelegationToken 0-0",
                        "Fetch 0-3",
                        "JoinGroup 0-1",
                        "ListOffsets 0-0",
                        "OffsetCommit 0-1",
                        "OffsetFetch 0-0",
                        "OffsetForLeaderEpoch 0-1",
                        "Produce 0-2",
                        "RenewDelegationToken 0-0");
    }

    @Test
    void countsSoftwareBeyondTheLimitsAsOther() {
        requests.meter(0, new ClientSoftware("x".repeat(1_000), "1")).mark(1);
        for (int i = 1; i < DeprecatedRequests.METERS_MAX + 5; i++) {
            requests.meter(0, new ClientSoftware("app", "v" + i)).mark(1);
        }
        requests.meter(0, new ClientSoftware("app", "v1")).mark(1);

        var counts = new HashMap<String, Object>();
        requests.forEach(
                "Fetch",
                (meter, labels) -> counts.put(String.join(" ", labels), meter.read("Count")));
        assertThat(counts)
                .hasSize(DeprecatedRequests.METERS_MAX)
                .containsEntry("Fetch 0 app v1", 2L)
                .containsEntry("Fetch 0 other other", 6L);
    }
}
