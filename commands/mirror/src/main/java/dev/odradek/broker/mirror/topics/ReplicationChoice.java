package dev.odradek.broker.mirror.topics;

import java.util.ArrayList;
import java.util.List;

/// The replication factor and `min.insync.replicas` that a request for a new mirror names. Either
/// may be [#DEFAULT].
record ReplicationChoice(int factor, int minIsr) {
    /// Leaves a value to the target.
    static final int DEFAULT = -1;

    static final ReplicationChoice DEFAULTS = new ReplicationChoice(DEFAULT, DEFAULT);

    /// Returns the choices for a range of factors, from the strongest to the weakest. Each is tried
    /// only if the target's policy rejects those before it.
    ///
    /// @param defaults the replication that the target gives a topic by itself
    static List<ReplicationChoice> between(
            int highest, int lowest, NewMirror mirror, Defaults defaults) {
        var choices = new ArrayList<ReplicationChoice>();
        for (int factor = highest; factor >= lowest; factor--) {
            int minIsr = minIsr(factor, mirror, defaults);
            if (minIsr != DEFAULT) {
                choices.add(new ReplicationChoice(factor, minIsr));
            }
            choices.add(new ReplicationChoice(factor, DEFAULT));
        }
        return choices;
    }

    /// The target's `default.replication.factor` and `min.insync.replicas`. The latter may exceed
    /// the former.
    record Defaults(int factor, int minIsr) {
        /// Stands for defaults that the target rejects. They set no lower limit, and imply no
        /// minimum ISR.
        static final Defaults UNKNOWN = new Defaults(1, 0);
    }

    /// Returns the source's minimum ISR, or the target's if that is higher. A value that is set on
    /// the source topic itself is a deliberate choice, so it is not raised at the same factor.
    private static int minIsr(int factor, NewMirror mirror, Defaults defaults) {
        TopicReplication original = mirror.originalReplication();
        int copied = original.withFactor(factor).minIsr();
        // The target's minimum ISR may equal the factor only where its own defaults have it so.
        int local = Math.min(defaults.minIsr, factor == defaults.factor ? factor : factor - 1);
        boolean isDeliberate = mirror.hasOwnMinIsr() && factor == original.factor();
        int chosen = isDeliberate ? copied : Math.max(copied, local);
        boolean isImplied = chosen == Math.min(defaults.minIsr, factor);
        // Set a copied value above 1 even if it is implied. The defaults are the controller's, and
        // those of a broker can be lower.
        return isImplied && (chosen == 1 || chosen > copied) ? DEFAULT : chosen;
    }
}
