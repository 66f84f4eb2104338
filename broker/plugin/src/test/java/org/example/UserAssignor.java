package org.example;

import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.assignor.ConsumerGroupPartitionAssignor;
import org.apache.kafka.coordinator.group.api.assignor.GroupAssignment;
import org.apache.kafka.coordinator.group.api.assignor.GroupSpec;
import org.apache.kafka.coordinator.group.api.assignor.MemberAssignment;
import org.apache.kafka.coordinator.group.api.assignor.PartitionAssignorException;
import org.apache.kafka.coordinator.group.api.assignor.SubscribedTopicDescriber;

/// Assigns every partition with a replica in the rack "near" to the first member in that rack.
public class UserAssignor implements ConsumerGroupPartitionAssignor {
    @Override
    public String name() {
        return "near";
    }

    @Override
    public GroupAssignment assign(GroupSpec group, SubscribedTopicDescriber topics) {
        for (String memberId : new TreeSet<>(group.memberIds())) {
            var member = group.memberSubscription(memberId);
            if (member.rackId().equals(java.util.Optional.of("near"))) {
                Uuid topic = member.subscribedTopicIds().iterator().next();
                Set<Integer> partitions = new TreeSet<>();
                for (int partition = 0; partition < topics.numPartitions(topic); partition++) {
                    if (topics.racksForPartition(topic, partition).contains("near")) {
                        partitions.add(partition);
                    }
                }
                MemberAssignment assignment = () -> Map.of(topic, partitions);
                return new GroupAssignment(Map.of(memberId, assignment));
            }
        }
        throw new PartitionAssignorException("No member is in the rack near");
    }
}
