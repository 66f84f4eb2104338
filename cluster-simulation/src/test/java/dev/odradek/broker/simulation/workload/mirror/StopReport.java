package dev.odradek.broker.simulation.workload.mirror;

import dev.odradek.broker.mirror.cluster.Selection;
import dev.odradek.broker.mirror.cluster.StopWarning;
import dev.odradek.broker.mirror.cluster.StopWarning.Subject;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.TopicPartition;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/// Judges what a successful planned stop has printed by the true state of the source, which must
/// not change until [#check] has passed.
///
/// @param aborted the partitions in which this stop or an earlier one has listed an abort
public record StopReport(
        Selection topics,
        Selection groups,
        List<StopWarning> warnings,
        Set<TopicPartition> aborted) {
    public static final NamedInvariant NAMES_EVERY_DIFFERENCE =
            NamedInvariant.of("StopNamesEveryDifference");

    /// Fails until the client has read the offsets that the stop has left.
    ///
    /// @param mirrors the topics that are still mirrors
    void check(
            SourceCluster source,
            Set<String> mirrors,
            Function<TopicPartition, MirroredPartition> copies,
            MirrorClients clients) {
        var included = new Selection(topics.included(), List.of());
        for (SourceLog log : source.logs()) {
            String topic = log.name.topic();
            boolean isNamed = names(Subject.TOPIC, topic, log.name);
            if (included.test(topic) && !isNamed) {
                checkRecords(log, mirrors.contains(topic), copies.apply(log.name));
            }
            boolean isRead =
                    groups.test(SourceCluster.GROUP)
                            && source.offsets.containsKey(log.name)
                            && !mirrors.contains(topic);
            if ((topics.test(topic) || isRead) && !(topics.excludes(topic) && isNamed)) {
                ViolationException.check(
                        clients.hasOffsetOfSource(log.name)
                                || names(Subject.GROUP, SourceCluster.GROUP, log.name)
                                || Exemption.SOURCE_LOST_RECORDS.appliesIf(source.mayHalt(topic)),
                        NAMES_EVERY_DIFFERENCE,
                        "the group lacks %s of %s after %s",
                        source.offsets.get(log.name),
                        log.name,
                        this);
            }
        }
    }

    private void checkRecords(SourceLog log, boolean isMirror, MirroredPartition copy) {
        ViolationException.check(
                !isMirror, NAMES_EVERY_DIFFERENCE, "%s is still a mirror after %s", log, this);
        ViolationException.check(
                (copy.copiedEnd() == log.end
                                && (!copy.hasOwnMarker() || aborted.contains(log.name)))
                        || copy.hasLost(),
                NAMES_EVERY_DIFFERENCE,
                "%s is copied until %d%s after %s",
                log,
                copy.copiedEnd(),
                copy.hasOwnMarker() ? ", and a transaction was aborted" : "",
                this);
    }

    private boolean names(Subject subject, String name, TopicPartition partition) {
        return warnings.stream()
                .anyMatch(each ->
                        each.subject() == subject
                                && each.name().equals(name)
                                && (each.partitions().isEmpty()
                                        || each.partitions().contains(partition)));
    }
}
