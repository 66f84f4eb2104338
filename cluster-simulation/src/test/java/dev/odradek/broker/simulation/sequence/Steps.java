package dev.odradek.broker.simulation.sequence;

import dev.odradek.wire.ApiKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A sequence that is being drawn.
///
/// Some effects follow their response, in Kafka too, so a request that reads them at once may or
/// may not see them. Such a request gets a pause before it: a fetch that waits in vain. Changes of
/// the metadata need none, because a broker applies them before it responds.
final class Steps {
    private final List<Step<?, ?>> steps = new ArrayList<>();
    private @Nullable LateEffect pending;

    /// An effect that a response does not wait for.
    enum LateEffect {
        /// Without `acks=all`, the high watermark advances after the response.
        HIGH_WATERMARK(ApiKey.PRODUCE),

        /// The coordinator writes the markers of a transaction after the response to EndTxn.
        MARKERS;

        @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable.
        private final Set<ApiKey> independent;

        /// @param independent the APIs whose result is the same before and after the effect
        LateEffect(ApiKey... independent) {
            this.independent = Set.of(independent);
        }
    }

    void add(Step<?, ?> step) {
        if (pending != null && !pending.independent.contains(step.api().key())) {
            steps.add(RecordRequests.pause());
            pending = null;
        }
        steps.add(step);
    }

    void add(Step<?, ?> step, LateEffect effect) {
        add(step);
        pending = effect;
    }

    int size() {
        return steps.size();
    }

    List<Step<?, ?>> toList() {
        return List.copyOf(steps);
    }
}
