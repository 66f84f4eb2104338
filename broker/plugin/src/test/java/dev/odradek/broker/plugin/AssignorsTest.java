package dev.odradek.broker.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.groups.assignor.Assignor;
import dev.odradek.groups.assignor.GroupSpec;
import dev.odradek.groups.assignor.MemberSpec;
import dev.odradek.groups.assignor.Racks;
import dev.odradek.wire.codec.Uuid;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.example.UserAssignor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Tests custom partition assignors for consumer groups.
class AssignorsTest {
    private static final Uuid TOPIC = new Uuid(1, 2);

    private final Plugins plugins = new Plugins();
    private final Assignor assignor =
            plugins.assignor(
                    BrokerConfig.of(
                            Map.of(
                                    "process.roles",
                                    "broker",
                                    "node.id",
                                    "1",
                                    "controller.quorum.voters",
                                    "2@localhost:9093",
                                    "controller.listener.names",
                                    "CONTROLLER")),
                    UserAssignor.class.getName());

    @AfterEach
    void close() {
        plugins.close();
    }

    private static GroupSpec group(@Nullable String rackOfB) {
        var a = new MemberSpec(null, Set.of(TOPIC), Map.of(TOPIC, Set.of(0, 1, 2)));
        var b = new MemberSpec(null, Set.of(TOPIC), Map.of());
        return new GroupSpec(
                Map.of("a", a, "b", b),
                true,
                _ -> 3,
                new Racks() {
                    @Override
                    public @Nullable String ofMember(String memberId) {
                        return memberId.equals("b") ? rackOfB : "far";
                    }

                    @Override
                    public List<String> ofReplicas(Uuid topicId, int partition) {
                        return partition == 1 ? List.of("far") : List.of("far", "near");
                    }
                });
    }

    @Test
    void customAssignorReceivesSubscriptionsAndRacks() {
        assertThat(assignor.name()).isEqualTo("near");
        assertThat(assignor.assign(group("near")))
                .isEqualTo(Map.of("b", Map.of(TOPIC, Set.of(0, 2))));
    }

    @Test
    void membersKeepAssignmentWhenAssignorFails() {
        assertThat(assignor.assign(group(null)))
                .isEqualTo(Map.of("a", Map.of(TOPIC, Set.of(0, 1, 2)), "b", Map.of()));
    }
}
