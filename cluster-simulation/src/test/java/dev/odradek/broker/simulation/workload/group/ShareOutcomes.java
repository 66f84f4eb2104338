package dev.odradek.broker.simulation.workload.group;

import dev.odradek.broker.share.DeadLetterHistory;
import dev.odradek.sim.Exemption;
import dev.odradek.sim.ViolationException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Tracks how the delivered records of one share-partition ended, as far as clients can know. In a
/// group with a dead-letter topic, each of them must be accepted, be deleted from the log, or
/// appear in that topic. This covers both rejections and the delivery limit.
final class ShareOutcomes {
    private final String name;
    private final int deliveriesMax;

    /// The number of accepts by offset that were sent and are not known to have failed.
    private final Map<Long, Integer> accepts = new HashMap<>();

    private final Set<Long> rejected = new HashSet<>();
    private final Set<Long> markers = new HashSet<>();
    private final Set<Long> deadLetters = new HashSet<>();

    /// The delivered records that have neither a possible accept nor a dead-letter record.
    private final TreeSet<Long> open = new TreeSet<>();

    private long deletedBefore;

    /// @param name the group and the partition, for messages
    ShareOutcomes(String name, int deliveriesMax) {
        this.name = name;
        this.deliveriesMax = deliveriesMax;
    }

    void delivered(long first, long last) {
        countAccepts(first, last, 0);
    }

    void markerAt(long offset) {
        markers.add(offset);
    }

    boolean isMarker(long offset) {
        return markers.contains(offset);
    }

    void acceptSent(long first, long last) {
        countAccepts(first, last, 1);
    }

    /// Records that the leader certainly did not apply an accept.
    void acceptFailed(long first, long last) {
        countAccepts(first, last, -1);
    }

    private void countAccepts(long first, long last, int change) {
        for (long offset = first; offset <= last; offset++) {
            if (accepts.merge(offset, change, Integer::sum) > 0
                    || deadLetters.contains(offset)
                    || isMarker(offset)) {
                open.remove(offset);
            } else {
                open.add(offset);
            }
        }
    }

    void rejectSent(long first, long last) {
        for (long offset = first; offset <= last; offset++) {
            rejected.add(offset);
        }
    }

    /// Records that offsets before `offset` may have been deleted from the log.
    void deletedBefore(long offset) {
        deletedBefore = Math.max(deletedBefore, offset);
    }

    boolean mayBeDeleted(long offset) {
        return offset < deletedBefore;
    }

    /// @param deliveries the delivery count in the dead-letter record
    void deadLetterRead(long offset, int deliveries) {
        ViolationException.check(
                rejected.contains(offset) || deliveries >= deliveriesMax,
                DeadLetterHistory.NOT_ACCEPTED,
                "%s: record %d is in the dead-letter topic after %d deliveries and no rejection",
                name,
                offset,
                deliveries);
        ViolationException.check(
                !isMarker(offset)
                        || Exemption.DELETED_BEFORE_DEAD_LETTER.appliesIf(mayBeDeleted(offset)),
                DeadLetterHistory.NO_GAP,
                "%s: the transaction marker at offset %d is in the dead-letter topic",
                name,
                offset);
        deadLetters.add(offset);
        open.remove(offset);
    }

    boolean isComplete() {
        return open.ceiling(deletedBefore) == null;
    }

    int deadLetterCount() {
        return deadLetters.size();
    }

    @Override
    public String toString() {
        return name + " " + open.tailSet(deletedBefore);
    }
}
