package dev.odradek.compat.traffic;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// What the members of a share group say they did, held against what such a group promises: no
/// record is delivered more often than its limit, none is accepted twice, and at the end each was
/// processed by a member that was about to accept it.
///
/// Threads: one.
final class Deliveries {
    private static final int COMPLAINTS_MAX = 30;

    private final int limit;
    private final Map<Integer, Partition> partitions = new HashMap<>();
    private final List<String> complaints = new ArrayList<>();
    private int most;
    private long again;

    /// What became of a partition's records, by offset, and when some were processed.
    private static final class Partition {
        final Map<Long, Boolean> isAccepted = new HashMap<>();
        final List<Long> nanos = new ArrayList<>();
        long highest = -1;
    }

    /// @param limit deliveries of a record at most
    Deliveries(int limit) {
        this.limit = limit;
    }

    /// Takes a line that [dev.odradek.compat.clients.programs.Work] printed.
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
                        complain("%d: offset %d was accepted twice", number, offset);
                    }
                }
                default -> throw new AssertionError("a member said: " + line);
            }
        }
    }

    private void delivered(int partition, long offset, int deliveries) {
        most = Math.max(most, deliveries);
        if (deliveries > 1) {
            again++;
        }
        if (deliveries < 1 || deliveries > limit) {
            complain("%d: offset %d came as delivery %d", partition, offset, deliveries);
        }
    }

    /// Whether a record at or behind an offset came to a member.
    boolean reached(int partition, long offset) {
        Partition known = partitions.get(partition);
        return known != null && known.highest >= offset;
    }

    /// Complains of records that nobody processed.
    ///
    /// @param end of the partition, all of whose offsets are those of records
    void isWhole(int partition, long end) {
        var known = partitions.getOrDefault(partition, new Partition());
        for (long offset = 0; offset < end; offset++) {
            if (!known.isAccepted.containsKey(offset)) {
                complain("%d: offset %d was never processed", partition, offset);
            }
        }
    }

    List<String> complaints() {
        return List.copyOf(complaints);
    }

    /// Most deliveries of one record, as the broker counts them.
    int most() {
        return most;
    }

    /// How many deliveries were not a record's first.
    long again() {
        return again;
    }

    /// When each partition made progress.
    Silences silences() {
        return Silences.between(
                partitions.values().stream()
                        .map(one ->
                                one.nanos.stream().mapToLong(Long::longValue).sorted().toArray())
                        .toList());
    }

    private void complain(String format, Object... arguments) {
        if (complaints.size() < COMPLAINTS_MAX) {
            complaints.add("partition " + String.format(Locale.ROOT, format, arguments));
        }
    }
}
