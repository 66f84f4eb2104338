package dev.odradek.log.node;

import dev.odradek.log.Batches;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.SimClock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// Runs appends, truncations, restarts and replica moves between directories in random order. The
/// log is also written in the middle of a move's steps, as another thread would do.
final class MoveSchedule {
    private static final int STEPS = 40;
    private static final List<Path> DIRECTORIES = List.of(MovingNode.A, MovingNode.B, MovingNode.C);

    private final SplittableRandom random;
    private final MovingNode node;
    private final List<String> model = new ArrayList<>();
    private int epoch;
    private boolean isInBackgroundTask;

    MoveSchedule(long seed) {
        random = new SplittableRandom(seed);
        node = new MovingNode(seed);
    }

    void run() throws IOException {
        node.start();
        node.disk.onCall(this::maybeWriteConcurrently);
        for (int i = 0; i < STEPS; i++) {
            step();
            check();
        }
        node.tasks.runUntil(() -> node.directories.moves().count() == 0, 60_000);
        check();
    }

    private void step() {
        switch (random.nextInt(8)) {
            case 0, 1, 2 -> append();
            case 3 -> truncate();
            case 4 -> node.move(DIRECTORIES.get(random.nextInt(DIRECTORIES.size())));
            case 5, 6 -> {
                isInBackgroundTask = true;
                node.tasks.runForMs(random.nextInt(200));
                isInBackgroundTask = false;
            }
            default -> restart();
        }
    }

    private void maybeWriteConcurrently(DiskCall call, Path path) {
        if (isInBackgroundTask
                && !node.isSwapping
                && call == DiskCall.READ
                && path.startsWith(node.log().directory())
                && random.nextInt(3) == 0) {
            isInBackgroundTask = false;
            if (random.nextBoolean()) {
                truncate();
            }
            append();
            isInBackgroundTask = true;
        }
    }

    private void append() {
        PartitionLog log = node.log();
        for (int i = random.nextInt(6); i >= 0; i--) {
            String value = "value " + model.size() + " of epoch " + epoch;
            log.appendAsLeader(
                    Batches.batch().at(SimClock.WALL_START_MS + model.size()).of(value),
                    epoch,
                    AppendOrigin.CLIENT);
            log.highWatermark(log.logEndOffset());
            model.add(value);
        }
    }

    private void truncate() {
        int kept = random.nextInt(model.size() + 1);
        node.log().truncateTo(kept);
        model.subList(kept, model.size()).clear();
        epoch++;
    }

    private void restart() {
        if (random.nextBoolean()) {
            node.directories.close(1);
        } else {
            node.disk.kill();
        }
        node.start();
        epoch++;
    }

    private void check() throws IOException {
        List<String> values = TestNode.values(node.log());
        LogInvariant.CONTENT_MATCHES.check(
                values.equals(model),
                "the log in %s has %s instead of %s",
                node.logDirectory(),
                values,
                model);
    }
}
