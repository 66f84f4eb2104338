package dev.odradek.controller.balance;

import dev.odradek.balance.Move;
import dev.odradek.balance.PlanInput;
import dev.odradek.balance.StuckMoves;
import dev.odradek.balance.planner.MoveSlots;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.controller.balance.directory.DirectoryMoveOrders;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.wire.PartitionId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The moves of one plan that have not started.
///
/// A small partition is copied in far less time than it takes to plan a large cluster. So the
/// plan's later moves start as soon as slots are free, without waiting for the next plan, if their
/// targets have room to spare. This goes on while the next plan is computed, which cannot foresee
/// those moves; its backlog makes up for them.
@OwnedBy("the controller's queue")
final class Backlog {
    /// Bounds the moves that one search for a free slot examines.
    private static final int WAITING_MAX = 500;

    /// With more reassignments than this, which only an operator can start, counting slots would
    /// take too long. Only the ready moves start then, whose slots the planner has counted.
    private static final int COUNTED_MAX = 1_000;

    private final PlanInput input;
    private final BrokerChanges brokerChanges;

    /// The partitions that may be occupying slots.
    private final Set<PartitionId> reassigning = new LinkedHashSet<>();

    /// The bytes, by target broker, of the moves that started while this plan was computed.
    private final Map<Integer, Long> unforeseenBytes = new HashMap<>();

    /// See [Survey#spareBytes()].
    private final Map<Integer, Long> spareBytes = new HashMap<>();

    /// The first of the ready and later moves.
    private final Map<PartitionId, Move> waiting = new LinkedHashMap<>();

    /// The partitions of the ready moves, for which the plan has reserved room.
    private final Set<PartitionId> reserved = new HashSet<>();

    private Iterator<Move> ready = Collections.emptyIterator();
    private Iterator<Move> later = Collections.emptyIterator();
    private StuckMoves stuck = StuckMoves.NONE;
    private boolean countsSlots;
    private boolean isDiscarded;

    Backlog(PlanInput input) {
        this.input = input;
        brokerChanges = new BrokerChanges(input);
    }

    PlanInput input() {
        return input;
    }

    /// Makes [#fill] ignore the plan.
    void discard() {
        isDiscarded = true;
    }

    void onBrokersChange(ClusterImage image) {
        brokerChanges.update(image.brokers());
    }

    /// Notes moves of the previous plan that started after [#input()] was taken.
    void onUnforeseen(List<Move> started) {
        for (Move move : started) {
            reassigning.add(move.partition());
            for (int id : move.change().receivers()) {
                unforeseenBytes.merge(id, Math.max(0, move.bytes()), Long::sum);
            }
        }
    }

    /// Adds the moves of the plan for [#input()].
    void fill(Survey survey) {
        countsSlots = survey.running().size() <= COUNTED_MAX;
        if (isDiscarded || (!countsSlots && !reassigning.isEmpty())) {
            return;
        }
        ready = survey.plan().ready().iterator();
        stuck = survey.stuck();
        spareBytes.putAll(survey.spareBytes());
        unforeseenBytes.forEach(this::spend);
        if (countsSlots) {
            survey.running().forEach(move -> reassigning.add(move.partition()));
            later = survey.plan().later().iterator();
        }
    }

    /// Removes and returns up to `max` moves that have slots and room, in the [StartOrder]. A move
    /// that a broker's change has outdated is left to the next plan.
    List<Move> take(ClusterImage image, DirectoryMoveOrders directoryMoves, int max) {
        if (brokerChanges.isSuspended()) {
            return List.of();
        }
        refill();
        MoveSlots slots = countsSlots ? slots(image, directoryMoves) : null;
        var order = new StartOrder(image, countsSlots ? reassigning : Set.of(), waiting.values());
        var taken = new ArrayList<Move>();
        for (Move move = order.poll(); move != null && taken.size() < max; move = order.poll()) {
            if (brokerChanges.outdates(move, image)) {
                waiting.remove(move.partition());
            } else if (tryOccupy(move, slots)) {
                waiting.remove(move.partition());
                reassigning.add(move.partition());
                order.onStart(move);
                taken.add(move);
            }
        }
        return taken;
    }

    private void refill() {
        while (waiting.size() < WAITING_MAX && ready.hasNext()) {
            Move move = ready.next();
            reserved.add(move.partition());
            waiting.put(move.partition(), move);
        }
        while (waiting.size() < WAITING_MAX && later.hasNext()) {
            Move move = later.next();
            if (move.change() instanceof Move.Replicas) {
                waiting.put(move.partition(), move);
            }
        }
    }

    /// Takes the room and the slots for `move` if it gets all of them.
    private boolean tryOccupy(Move move, @Nullable MoveSlots slots) {
        boolean isReserved = reserved.contains(move.partition());
        // Only the planner can estimate a replica of unknown size.
        long bytes = isReserved ? 0 : move.bytes() < 0 ? Long.MAX_VALUE : move.bytes();
        List<Integer> receivers = move.change().receivers();
        for (int id : receivers) {
            // Only unforeseen moves can have used up the room that the plan has reserved.
            if ((!isReserved || unforeseenBytes.containsKey(id)) && !hasRoom(id, bytes)) {
                return false;
            }
        }
        if (slots != null && !slots.tryOccupy(move)) {
            return false;
        }
        for (int id : receivers) {
            spend(id, bytes);
        }
        return true;
    }

    private MoveSlots slots(ClusterImage image, DirectoryMoveOrders directoryMoves) {
        var slots = new MoveSlots(image, input.conditions().paced(), stuck);
        directoryMoves.running(image).forEach(slots::occupy);
        for (var ids = reassigning.iterator(); ids.hasNext(); ) {
            PartitionId id = ids.next();
            var partition = image.topics().partition(id);
            if (partition != null && partition.isReassigning()) {
                slots.occupy(id, partition);
            } else {
                ids.remove();
            }
        }
        return slots;
    }

    private boolean hasRoom(int brokerId, long bytes) {
        return spareBytes.getOrDefault(brokerId, Long.MAX_VALUE) >= bytes;
    }

    private void spend(int brokerId, long bytes) {
        spareBytes.computeIfPresent(brokerId, (_, spare) -> spare - bytes);
    }
}
