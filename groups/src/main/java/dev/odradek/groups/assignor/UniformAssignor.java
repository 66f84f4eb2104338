package dev.odradek.groups.assignor;

import dev.odradek.wire.codec.Uuid;
import java.util.Map;
import java.util.Set;

/// Assigns about the same number of partitions to every member, preserving existing assignments
/// where balance allows.
///
/// Source of the results: Kafka 4.3.1 UniformAssignor.
public final class UniformAssignor implements Assignor {
    public static final String NAME = "uniform";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Map<String, Map<Uuid, Set<Integer>>> assign(GroupSpec group) {
        if (group.members().isEmpty()) {
            return Map.of();
        }
        return group.isHomogeneous()
                ? new HomogeneousAssignment(group).assign()
                : new HeterogeneousAssignment(group).assign();
    }
}
