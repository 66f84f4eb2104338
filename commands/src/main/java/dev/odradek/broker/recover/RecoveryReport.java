package dev.odradek.broker.recover;

import dev.odradek.broker.recover.Recovery.Outcome;
import dev.odradek.wire.TopicPartition;
import java.io.PrintStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Describes a [Recovery] for the operator.
record RecoveryReport(Recovery recovery, PrintStream out) {
    void printPlan() {
        Survivor survivor = recovery.survivor();
        BrokerRemoval removal = recovery.removal();
        out.printf(
                "Node %d has the metadata up to %s (epoch %d, offset %d). Later changes, such as new topics, users and ACLs, are lost.%n",
                recovery.self().key().id(),
                Instant.ofEpochMilli(survivor.lastRecordMs()),
                survivor.end().epoch(),
                survivor.end().offset());
        if (survivor.isDamaged()) {
            out.println(
                    "Its metadata log is damaged, and has lost its newest records. Prefer the log of another node, if there is one.");
        }
        out.println(
                "Controllers that leave the quorum: "
                        + list(recovery.otherVoters().stream().map(each -> each.key().id())));
        if (recovery.convertsQuorum()) {
            out.println("The quorum becomes dynamic (kraft.version 1), which cannot be undone.");
        }
        out.println(
                "Brokers that count as lost with all their disks (--lost-brokers): "
                        + list(removal.lost().stream()));
        if (!removal.absent().isEmpty()) {
            out.println(
                    "Brokers that are fenced until they return or are replaced: "
                            + list(removal.absent().stream()));
        }
        out.println(
                "Brokers that remain: "
                        + list(
                                removal.image().brokers().keySet().stream()
                                        .filter(id -> !removal.absent().contains(id))));
        recovery.outcomes().forEach(this::printOutcome);
    }

    private void printOutcome(Outcome outcome, List<TopicPartition> partitions) {
        String consequence =
                switch (outcome) {
                    case COMPLETE -> "with a remaining replica that was in sync";
                    case WAITING ->
                            "OFFLINE until a fenced broker returns with its logs. If those are lost, use --lost-brokers, or request an unclean election later";
                    case INCOMPLETE ->
                            "WILL LOSE RECORDS, because the elected replica was not in sync";
                    case UNDECIDED ->
                            "OFFLINE until you request an unclean election, which compares the remaining replicas";
                    case LOST -> "OFFLINE, because all replicas are lost";
                };
        out.printf(
                "%d partition%s %s%n",
                partitions.size(), partitions.size() == 1 ? "" : "s", consequence);
        if (outcome != Outcome.COMPLETE) {
            var byTopic = new TreeMap<String, List<Integer>>();
            partitions.forEach(each ->
                    byTopic.computeIfAbsent(each.topic(), _ -> new ArrayList<>())
                            .add(each.partition()));
            byTopic.forEach(
                    (topic, indexes) -> out.println("  " + topic + ": " + list(indexes.stream())));
        }
    }

    void printNextSteps() {
        out.printf(
                "Node %d is now the only voter. Start it, and then add empty nodes in place of the lost ones.%n",
                recovery.self().key().id());
        out.println(
                "Consumer groups, and writes with acks=all, fail until min.insync.replicas replicas are back.");
        if (!recovery.removal().absent().isEmpty()) {
            out.println(
                    "A partition whose remaining replicas restart uncleanly, as after a power loss, may also wait for the fenced brokers. odradek-health.sh lists such partitions.");
        }
        if (recovery.convertsQuorum()) {
            out.println(
                    "On every node, replace controller.quorum.voters with controller.quorum.bootstrap.servers before you format or start it.");
        }
        out.println("Never start another controller with its old metadata directory.");
    }

    private static String list(Stream<Integer> ids) {
        String text = ids.map(String::valueOf).collect(Collectors.joining(", "));
        return text.isEmpty() ? "none" : text;
    }
}
