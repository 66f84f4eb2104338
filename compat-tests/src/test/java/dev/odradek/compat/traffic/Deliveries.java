package dev.odradek.compat.traffic;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Checks what the members of a share group report against the group's guarantees: no record is
/// delivered more often than the limit, none is accepted twice, and in the end each was processed
/// by a member that was about to accept it.
///
/// Not thread-safe.
final class Deliveries {
    private static final int MAX_VIOLATIONS = 30;

    private final int limit;
    private final Map<Integer, Partition> partitions = new HashMap<>();
    private final List<String> violations = new ArrayList<>();
    private int maxDeliveryCount;
    private long redeliveries;

    /// The state of a partition's records by offset, and the times at which records were processed.
    private static final class Partition {
        final Map<Long, Boolean> isAccepted = new HashMap<>();
        final List<Long> nanos = new ArrayList<>();
        long highest = -1;
    }

    /// @param limit the maximum number of deliveries of a record
    Deliveries(int limit) {
        this.limit = limit;
    }

    /// Processes a line that [dev.odradek.compat.clients.programs.Work] printed.
    void read(String line) {
        String[] words = line.split(" ");
        int number = Integer.parseInt(words[2]);
        var partition = partitions.computeIfAbsent(number, _ -> new Partition());
        partition.nanos.add(Long.parseLong(words[1]));
        for (String word : Arrays.asList(words).subList(3, words.length)) {
            String[] delivery = word.split(":");
            long offset = Long.parseLong(delivery[0]);
            partition.highest = Math.max(partition.highest, offset);
            switch (words[0]) {
                case "accept" -> {
                    partition.isAccepted.putIfAbsent(offset, false);
                    delivered(number, offset, Integer.parseInt(delivery[1]));
                }
                case "release" -> delivered(number, offset, Integer.parseInt(delivery[1]));
                case "accepted" -> {
                    if (Boolean.TRUE.equals(partition.isAccepted.put(offset, true))) {
                        addViolation("%d: offset %d was accepted twice", number, offset);
                    }
                }
                default -> throw new AssertionError("unexpected output from a member: " + line);
            }
        }
    }

    private void delivered(int partition, long offset, int deliveries) {
        maxDeliveryCount = Math.max(maxDeliveryCount, deliveries);
        if (deliveries > 1) {
            redeliveries++;
        }
        if (deliveries < 1 || deliveries > limit) {
            addViolation("%d: offset %d has delivery count %d", partition, offset, deliveries);
        }
    }

    /// Whether a member has received a record at or after `offset`.
    boolean reached(int partition, long offset) {
        Partition known = partitions.get(partition);
        return known != null && known.highest >= offset;
    }

    /// Records a violation for each record that no member processed.
    ///
    /// @param end the end offset of the partition, which has no offset gaps
    void checkAllProcessed(int partition, long end) {
        var known = partitions.getOrDefault(partition, new Partition());
        for (long offset = 0; offset < end; offset++) {
            if (!known.isAccepted.containsKey(offset)) {
                addViolation("%d: offset %d was never processed", partition, offset);
            }
        }
    }

    List<String> violations() {
        return List.copyOf(violations);
    }

    /// Returns the highest delivery count that the broker reported.
    int maxDeliveryCount() {
        return maxDeliveryCount;
    }

    /// Returns the number of redeliveries.
    long redeliveries() {
        return redeliveries;
    }

    /// Returns the intervals in which each partition made no progress.
    Silences silences() {
        return Silences.between(
                partitions.values().stream()
                        .map(one ->
                                one.nanos.stream().mapToLong(Long::longValue).sorted().toArray())
                        .toList());
    }

    private void addViolation(String format, Object... arguments) {
        if (violations.size() < MAX_VIOLATIONS) {
            violations.add("partition " + String.format(Locale.ROOT, format, arguments));
        }
    }
}
