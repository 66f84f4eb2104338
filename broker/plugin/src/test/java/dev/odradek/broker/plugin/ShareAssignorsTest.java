package dev.odradek.broker.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.file.QuickStart;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.groups.assignor.GroupSpec;
import dev.odradek.groups.assignor.MemberSpec;
import dev.odradek.groups.assignor.Racks;
import dev.odradek.groups.assignor.ShareAssignor;
import dev.odradek.wire.codec.Uuid;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.example.UserAssignor;
import org.example.UserShareAssignor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests custom partition assignors for share groups.
class ShareAssignorsTest {
    private static final Uuid TOPIC = new Uuid(1, 2);
    private static final Map<Uuid, Set<Integer>> CURRENT = Map.of(TOPIC, Set.of(0));
    private static final Map<Uuid, Set<Integer>> ASSIGNABLE = Map.of(TOPIC, Set.of(0, 2));
    private static final GroupSpec GROUP =
            new GroupSpec(
                    Map.of(
                            "a",
                            new MemberSpec(null, Set.of(TOPIC), CURRENT),
                            "b",
                            new MemberSpec(null, Set.of(TOPIC), Map.of())),
                    true,
                    _ -> 3,
                    Racks.NONE);

    private final Plugins plugins = new Plugins();

    @AfterEach
    void close() {
        plugins.close();
    }

    private ShareAssignor assignor(String name, String fault) {
        var overrides = List.of("group.share.assignors=" + name, "example.fault=" + fault);
        return plugins.shareAssignor(
                BrokerConfig.of(QuickStart.properties(Path.of("data"), overrides)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"simple", "org.apache.kafka.coordinator.group.assignor.SimpleAssignor"})
    void kafkasAssignorIsBuiltIn(String name) {
        assertThat(assignor(name, "none")).isSameAs(ShareAssignor.SIMPLE);
    }

    @Test
    void customAssignorSeesWhichPartitionsAreAssignable() {
        ShareAssignor assignor = assignor(UserShareAssignor.class.getName(), "none");

        assertThat(assignor.name()).isEqualTo("everyone");
        assertThat(assignor.assign(GROUP, ASSIGNABLE))
                .isEqualTo(Map.of("a", ASSIGNABLE, "b", ASSIGNABLE));
    }

    @ParameterizedTest
    @ValueSource(strings = {"throw", "greedy"})
    void membersKeepAssignmentWhenAssignorFailsOrResultIsInvalid(String fault) {
        assertThat(assignor(UserShareAssignor.class.getName(), fault).assign(GROUP, ASSIGNABLE))
                .isEqualTo(Map.of("a", CURRENT, "b", Map.of()));
    }

    @Test
    void rejectsConsumerGroupAssignor() {
        assertThatThrownBy(() -> assignor(UserAssignor.class.getName(), "none"))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContainingAll("group.share.assignors", "ShareGroupPartitionAssignor");
    }

    @Test
    void rejectsMissingClass() {
        assertThatThrownBy(() -> assignor("org.example.Missing", "none"))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContainingAll("group.share.assignors", "org.example.Missing");
    }
}
