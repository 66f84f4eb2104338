package org.example;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.assignor.GroupAssignment;
import org.apache.kafka.coordinator.group.api.assignor.GroupSpec;
import org.apache.kafka.coordinator.group.api.assignor.MemberAssignment;
import org.apache.kafka.coordinator.group.api.assignor.PartitionAssignorException;
import org.apache.kafka.coordinator.group.api.assignor.ShareGroupPartitionAssignor;
import org.apache.kafka.coordinator.group.api.assignor.SubscribedTopicDescriber;

/// Assigns every assignable partition to every member. With `example.fault=throw` it fails, and
/// with `example.fault=greedy` it also assigns the other partitions.
public class UserShareAssignor implements ShareGroupPartitionAssignor, Configurable {
    private String fault = "";

    @Override
    public void configure(Map<String, ?> settings) {
        fault = String.valueOf(settings.get("example.fault"));
    }

    @Override
    public String name() {
        return "everyone";
    }

    @Override
    public GroupAssignment assign(GroupSpec group, SubscribedTopicDescriber topics) {
        if (fault.equals("throw")) {
            throw new PartitionAssignorException("Out of order");
        }
        var members = new HashMap<String, MemberAssignment>();
        for (String memberId : group.memberIds()) {
            var assigned = new HashMap<Uuid, Set<Integer>>();
            for (Uuid topic : group.memberSubscription(memberId).subscribedTopicIds()) {
                for (int partition = 0; partition < topics.numPartitions(topic); partition++) {
                    if (fault.equals("greedy") || group.isPartitionAssignable(topic, partition)) {
                        assigned.computeIfAbsent(topic, _ -> new TreeSet<>()).add(partition);
                    }
                }
            }
            members.put(memberId, () -> assigned);
        }
        return new GroupAssignment(members);
    }
}
