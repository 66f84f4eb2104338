package dev.odradek.broker.simulation.workload.group;

import dev.odradek.broker.simulation.workload.group.StreamsMembership.Role;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest.Subtopology;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest.TopicInfo;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A Kafka Streams application: its tasks, their partitions, and the threads that own them.
///
/// ```
/// topics of the cluster -> subtopology 0 [-> repartition topic -> subtopology 1, with state]
/// ```
public final class StreamsApplication {
    public static final NamedInvariant ONCE_IN_A_PROCESS = NamedInvariant.of("OneRolePerProcess");
    private static final String FIRST = "0";
    private static final String SECOND = "1";
    private static final int PROCESSES = 2;

    private final String name;
    private final int epoch;
    private final List<String> topics;
    private final List<TopicPartition> partitions;
    private final int repartitions;
    private final List<StreamsMembership> threads = new ArrayList<>();
    private boolean known;

    /// A Streams task, which reads the source partitions with its partition number.
    record Task(String subtopology, int partition) implements Comparable<Task> {
        @Override
        public int compareTo(Task other) {
            int bySubtopology = subtopology.compareTo(other.subtopology);
            return bySubtopology != 0 ? bySubtopology : Integer.compare(partition, other.partition);
        }
    }

    /// @param epoch the topology epoch, at least 1
    /// @param topics the source topics of the first subtopology
    /// @param partitions the partitions of all topics that clients know of; the list may grow
    /// @param repartitions the partition count of the repartition topic, or 0 for a single
    ///   subtopology
    StreamsApplication(
            String groupId,
            int epoch,
            List<String> topics,
            List<TopicPartition> partitions,
            int repartitions) {
        this.name = groupId + "-" + epoch;
        this.epoch = epoch;
        this.topics = List.copyOf(topics);
        this.partitions = partitions;
        this.repartitions = repartitions;
    }

    /// Where a thread runs.
    ///
    /// @param instanceId null for a dynamic member
    record Identity(String processId, @Nullable String instanceId) {}

    /// Adds a thread. A static thread restarts a stopped static thread if there is one.
    Identity add(StreamsMembership thread, boolean isStatic) {
        Optional<Identity> released =
                threads.stream()
                        .map(StreamsMembership::identity)
                        .filter(identity -> isStatic && identity.instanceId() != null)
                        .filter(identity ->
                                threads.stream()
                                        .noneMatch(other ->
                                                !other.isStopped()
                                                        && other.identity().equals(identity)))
                        .findFirst();
        threads.add(thread);
        return released.orElse(
                new Identity(
                        name + "-process" + threads.size() % PROCESSES,
                        isStatic ? name + "-instance" + threads.size() : null));
    }

    /// Returns the topology epoch for a thread whose process may not have been upgraded yet. The
    /// first thread to join always has the newest topology, so the group's topology never changes.
    int epoch(boolean upgraded) {
        return upgraded || !known ? epoch : epoch - 1;
    }

    /// Records that the coordinator has accepted a thread, and with it the topology.
    void known() {
        known = true;
    }

    Topology topology(int ofEpoch) {
        var first = new Subtopology().subtopologyId(FIRST).sourceTopics(topics);
        if (repartitions == 0) {
            return new Topology().epoch(ofEpoch).subtopologies(List.of(first));
        }
        var repartition = new TopicInfo().name(repartitionTopic()).partitions(repartitions);
        var changelog = new TopicInfo().name(name + "-counts-changelog");
        var second =
                new Subtopology()
                        .subtopologyId(SECOND)
                        .repartitionSourceTopics(List.of(repartition))
                        .stateChangelogTopics(List.of(changelog));
        first.repartitionSinkTopics(List.of(repartitionTopic()));
        return new Topology().epoch(ofEpoch).subtopologies(List.of(first, second));
    }

    private String repartitionTopic() {
        return name + "-counts-repartition";
    }

    /// Returns all partitions that the application reads.
    Set<TopicPartition> partitions() {
        Set<TopicPartition> all = new TreeSet<>();
        partitions.stream().filter(each -> topics.contains(each.topic())).forEach(all::add);
        for (int i = 0; i < repartitions; i++) {
            all.add(new TopicPartition(repartitionTopic(), i));
        }
        return all;
    }

    /// Returns the partitions that a task reads.
    List<TopicPartition> partitions(Task task) {
        return partitions().stream()
                .filter(each ->
                        each.partition() == task.partition()
                                && each.topic().equals(repartitionTopic())
                                        == task.subtopology().equals(SECOND))
                .toList();
    }

    /// Checks the tasks newly assigned to a thread. No other thread of its process may own any of
    /// them in any role, because the threads of a process share a state directory.
    ///
    /// @param tasks the tasks that the thread does not yet own in that role
    void onAssigned(StreamsMembership thread, Map<Task, Role> tasks) {
        for (StreamsMembership other : threads) {
            if (other.equals(thread) || !other.processId().equals(thread.processId())) {
                continue;
            }
            tasks.forEach((task, role) ->
                    ViolationException.check(
                            !other.tasks().containsKey(task)
                                    || Exemption.MEMBER_MAY_HAVE_EXPIRED.appliesIf(
                                            !other.isCertainlyMember()
                                                    || !thread.isCertainlyMember()),
                            ONCE_IN_A_PROCESS,
                            "%s is assigned to %s as %s, but %s in the same process owns it as"
                                    + " %s",
                            task,
                            thread,
                            role,
                            other,
                            other.tasks().get(task)));
        }
    }

    /// Whether each stateful task has the configured number of standbys, as far as there are other
    /// processes for them.
    boolean hasStandbys(int configured) {
        List<StreamsMembership> running =
                threads.stream().filter(thread -> !thread.isStopped()).toList();
        long processes = running.stream().map(StreamsMembership::processId).distinct().count();
        if (processes < 2) {
            return true;
        }
        for (int i = 0; i < repartitions; i++) {
            var task = new Task(SECOND, i);
            if (running.stream().filter(thread -> thread.tasks().get(task) == Role.STANDBY).count()
                    != Math.min(configured, processes - 1)) {
                return false;
            }
        }
        return true;
    }
}
