package dev.odradek.controller.balance;

import dev.odradek.balance.Goal;
import dev.odradek.balance.Move;
import dev.odradek.balance.PlanInput;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The changes of brokers since a plan's input was taken.
///
/// Any broker can matter to any move, if only through the brakes on rebuilding, so a plan is valid
/// only while all brokers are in the state that it assumes. It is suspended rather than discarded
/// meanwhile. Otherwise, a broker that flaps faster than a large cluster is planned would prevent
/// all moves, including its own drain.
@OwnedBy("the controller's queue")
final class BrokerChanges {
    private final PlanInput input;

    /// The brokers that have left the assumed state at some time.
    private final Set<Integer> changed = new HashSet<>();

    private boolean isSuspended;

    BrokerChanges(PlanInput input) {
        this.input = input;
    }

    /// Must be called for every change of the registrations.
    void update(Map<Integer, BrokerRegistration> brokers) {
        Map<Integer, BrokerRegistration> assumed = input.image().brokers();
        var different = new HashSet<>(assumed.keySet());
        different.addAll(brokers.keySet());
        different.removeIf(id -> isSameState(assumed.get(id), brokers.get(id)));
        isSuspended = !different.isEmpty();
        changed.addAll(different);
    }

    /// Ignores the epoch, because a fenced broker that keeps restarting is still fenced.
    private static boolean isSameState(
            @Nullable BrokerRegistration was, @Nullable BrokerRegistration now) {
        return was != null
                && now != null
                && was.fenced() == now.fenced()
                && was.inControlledShutdown() == now.inControlledShutdown()
                && Objects.equals(was.rack(), now.rack())
                && was.endpoints().keySet().equals(now.endpoints().keySet())
                && was.directories().equals(now.directories())
                && Objects.equals(was.cordonedDirectories(), now.cordonedDirectories());
    }

    /// Whether a broker is not in the assumed state at present.
    boolean isSuspended() {
        return isSuspended;
    }

    /// Whether a move is outdated even though the brokers are back in the assumed state. A broker
    /// that was unfenced in between is no longer dead, and one that has restarted may have other
    /// disks. Neither matters for a broker that is drained. Evening out can always wait.
    boolean outdates(Move move, ClusterImage image) {
        if (changed.isEmpty()) {
            return false;
        }
        var partition = image.topics().partition(move.partition());
        return partition == null
                || move.goal() == Goal.LEADERS
                || move.goal() == Goal.REPLICAS
                || move.change().receivers().stream().anyMatch(changed::contains)
                || partition.replicas().stream()
                        .anyMatch(id ->
                                changed.contains(id) && !input.settings().drain().contains(id));
    }
}
