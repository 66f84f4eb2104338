package org.example;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.coordinator.group.api.streams.assignor.GroupAssignment;
import org.apache.kafka.coordinator.group.api.streams.assignor.GroupSpec;
import org.apache.kafka.coordinator.group.api.streams.assignor.MemberAssignment;
import org.apache.kafka.coordinator.group.api.streams.assignor.TaskAssignor;
import org.apache.kafka.coordinator.group.api.streams.assignor.TopologyDescriber;

/// A custom task assignor that gives each member only the first task, as a standby.
public class StandbyAssignor implements TaskAssignor {
    @Override
    public String name() {
        return "standby";
    }

    @Override
    public GroupAssignment assign(GroupSpec group, TopologyDescriber topology) {
        var members = new HashMap<String, MemberAssignment>();
        for (String memberId : group.memberIds()) {
            members.put(memberId, new MemberAssignment(Map.of(), Map.of("0", Set.of(0))));
        }
        return new GroupAssignment(members);
    }
}
