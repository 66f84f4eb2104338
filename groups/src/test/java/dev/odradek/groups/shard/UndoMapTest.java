package dev.odradek.groups.shard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class UndoMapTest {
    private static final int KEYS = 6;

    private record Snapshot(long position, Map<Integer, Integer> entries) {}

    private final UndoLog undo = new UndoLog();
    private final UndoMap<Integer, Integer> map = new UndoMap<>(undo);

    @Test
    void showsAReadTheEntriesAtTheLastCommit() {
        var random = new SplittableRandom(1);
        var appended = new ArrayDeque<Snapshot>();
        appended.add(new Snapshot(0, Map.of()));
        var latest = new HashMap<Integer, Integer>();
        undo.startRecording();
        for (int step = 0; step < 5_000; step++) {
            int key = random.nextInt(KEYS);
            switch (random.nextInt(10)) {
                case 0, 1 -> assertThat(map.put(key, step)).isEqualTo(latest.put(key, step));
                case 2 -> assertThat(map.replace(key, step)).isEqualTo(latest.replace(key, step));
                case 3 -> assertThat(map.remove(key)).isEqualTo(latest.remove(key));
                case 4 -> appended.add(new Snapshot(undo.appended(), Map.copyOf(latest)));
                case 5 -> {
                    undo.revertTo(0);
                    latest = new HashMap<>(appended.getLast().entries());
                }
                case 6 -> {
                    if (appended.size() > 1) {
                        appended.removeFirst();
                        undo.committed(appended.getFirst().position());
                    }
                }
                default -> undo.readCommitted(0, 0, () -> shows(appended.getFirst().entries()));
            }
            shows(latest);
        }
    }

    private void shows(Map<Integer, Integer> expected) {
        assertThat(new HashMap<>(map.view())).isEqualTo(expected);
        assertThat(map.size()).isEqualTo(expected.size());
        assertThat(map.isEmpty()).isEqualTo(expected.isEmpty());
        for (int key = 0; key < KEYS; key++) {
            assertThat(map.get(key)).isEqualTo(expected.get(key));
            assertThat(map.contains(key)).isEqualTo(expected.containsKey(key));
        }
    }
}
