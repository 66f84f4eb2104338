package dev.odradek.raft.simulation;

import static java.util.Objects.requireNonNull;

import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.SimDisk;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.BatchScanner;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// Flips bits in the committed segments and the snapshots of one replica at a time, which is either
/// killed then or left to its scrub.
final class FileDamage {
    /// A voter that has lost flushed records does not vote.
    static final NamedInvariant DAMAGED_VOTERS_ABSTAIN = NamedInvariant.of("DamagedVotersAbstain");

    static final NamedInvariant DAMAGE_IS_REPAIRED = NamedInvariant.of("DamageIsRepaired");

    /// Only a replica that was damaged gives up records.
    static final NamedInvariant NO_FALSE_DAMAGE = NamedInvariant.of("NoFalseDamage");

    private final SplittableRandom random;
    // The end of the committed records that each replica had when it was last damaged.
    private final Map<Replica, Long> heldOffsets = new HashMap<>();
    private @Nullable Flip latest;

    private record Place(Path file, int from, int until) {}

    private record Flip(Replica replica, Path file, int position, byte value) {}

    FileDamage(SplittableRandom random) {
        this.random = random;
    }

    void maybeDamage(Replica replica) {
        List<Place> places =
                replica.isRunning() && isRepaired() && hasLoadedSnapshot(replica)
                        ? placesOf(replica)
                        : List.of();
        if (places.isEmpty()) {
            return;
        }
        Place place = places.get(random.nextInt(places.size()));
        boolean isKilled = random.nextBoolean();
        // A leader stops if it cannot read a header.
        int position =
                random.nextInt(
                        place.from() + (isKilled ? BatchLayout.MAGIC_AT : BatchLayout.HEADER_BYTES),
                        place.until());
        SimDisk disk = replica.machine.disk();
        // After a power failure, damage in the last flushed records looks like a torn write.
        disk.syncFromOtherProcess();
        try {
            disk.flipBit(place.file(), 8L * position + random.nextInt(8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        latest =
                new Flip(
                        replica,
                        place.file(),
                        position,
                        requireNonNull(disk.peek(place.file()))[position]);
        // A leader may commit records before it has flushed them.
        heldOffsets.put(replica, replica.state.leads() ? 0 : replica.state.endOffset());
        if (isKilled) {
            replica.machine.kill();
            replica.start();
        }
    }

    /// A node stops if it cannot read the metadata that it has yet to apply.
    private static boolean hasLoadedSnapshot(Replica replica) {
        OffsetAndEpoch latest = requireNonNull(replica.store).latestSnapshot();
        return latest == null || latest.offset() <= replica.state.endOffset();
    }

    private List<Place> placesOf(Replica replica) {
        var places = new ArrayList<Place>();
        String suffix = random.nextInt(3) == 0 ? ".checkpoint" : ".log";
        for (String name : replica.machine.disk().peekNames(Replica.DIRECTORY)) {
            Path file = Replica.DIRECTORY.resolve(name);
            if (name.endsWith(suffix)
                    && replica.machine.disk().peek(file) instanceof byte[] content) {
                var scanner = new BatchScanner().over(Unpooled.wrappedBuffer(content));
                while (scanner.next()
                        && (!suffix.equals(".log")
                                || scanner.batch().nextOffset() <= replica.state.endOffset())) {
                    places.add(new Place(file, scanner.batch().at(), scanner.batch().endAt()));
                }
            }
        }
        return places;
    }

    boolean isRepaired() {
        Flip flip = latest;
        return flip == null
                || (flip.replica().isRunning()
                        && !requireNonNull(flip.replica().store).isIncomplete()
                        && !(flip.replica().machine.disk().peek(flip.file())
                                        instanceof byte[] content
                                && content.length > flip.position()
                                && content[flip.position()] == flip.value()));
    }

    void check(Replica replica) {
        ViolationException.check(
                !requireNonNull(replica.store).isIncomplete() || heldOffsets.containsKey(replica),
                NO_FALSE_DAMAGE,
                "%s has given up records without damage",
                replica);
    }

    void checkVote(Replica voter) {
        long endOffset = requireNonNull(voter.store).end().offset();
        long heldOffset = heldOffsets.getOrDefault(voter, 0L);
        ViolationException.check(
                endOffset >= heldOffset,
                DAMAGED_VOTERS_ABSTAIN,
                "%s votes with a log that ends at %d, but has had %d committed records",
                voter,
                endOffset,
                heldOffset);
    }

    void checkRepaired() {
        ViolationException.check(isRepaired(), DAMAGE_IS_REPAIRED, "%s remains", latest);
    }
}
