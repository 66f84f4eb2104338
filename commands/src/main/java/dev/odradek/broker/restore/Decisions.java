package dev.odradek.broker.restore;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The outcomes that the operator has chosen for [UndecidedTransaction]s.
///
/// @param others the outcome of the transactions that are not named, or null to leave them open
record Decisions(Map<TransactionName, Outcome> named, @Nullable Outcome others) {
    private static final String ALL = "all";

    enum Outcome {
        COMMIT("--commit"),
        ABORT("--abort");

        final String option;

        Outcome(String option) {
            this.option = option;
        }
    }

    /// @throws IllegalArgumentException if an argument is malformed, or is in both lists
    static Decisions parse(List<String> commits, List<String> aborts) {
        var named = new LinkedHashMap<TransactionName, Outcome>();
        Outcome others = null;
        for (Outcome outcome : Outcome.values()) {
            for (String text : outcome == Outcome.COMMIT ? commits : aborts) {
                Outcome earlier;
                if (text.equals(ALL)) {
                    earlier = others;
                    others = outcome;
                } else {
                    earlier = named.put(name(outcome, text), outcome);
                }
                if (earlier != null && earlier != outcome) {
                    throw new IllegalArgumentException("--commit and --abort both name " + text);
                }
            }
        }
        return new Decisions(named, others);
    }

    private static TransactionName name(Outcome outcome, String text) {
        try {
            return TransactionName.parse(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "%s %s must be %s, or have the form TOPIC-PARTITION@OFFSET"
                            .formatted(outcome.option, text, ALL),
                    e);
        }
    }

    /// Returns null if the transaction must stay open.
    @Nullable Outcome of(UndecidedTransaction transaction) {
        return named.getOrDefault(transaction.name(), others);
    }
}
