package dev.odradek.sim.planted;

import static dev.odradek.sim.planted.CodeEdit.dropCall;
import static dev.odradek.sim.planted.CodeEdit.dropStore;
import static dev.odradek.sim.planted.CodeEdit.replaceCall;

import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.sim.planted.PlantedBug.Tier;
import java.util.List;

/// A suite for [PlantedBugSuiteTest]. Its `BUILD` tier passes, and each bug of the `LONG` tier
/// fails for a different reason.
final class AccountBugs extends PlantedBugSuite {
    private static final String ACCOUNT = "sim.planted.Account";
    private static final NamedInvariant DEPOSITS_KEPT = NamedInvariant.of("DepositsKept");
    private static final NamedInvariant NOT_OVERDRAWN = NamedInvariant.of("NotOverdrawn");
    private static final int SEEDS_MAX = 10;
    private static final long DEPOSIT = 4;
    private static final long ALWAYS_FAILING_SEED = 1_000;
    private static final CodeEdit NO_LIMIT = dropCall(ACCOUNT, "withdraw", "exceedsBalance");
    private static final CodeEdit NO_DEPOSIT = dropStore(ACCOUNT, "deposit", "balance");

    @Override
    protected List<Simulation> simulations() {
        List<PlantedBug> bugs =
                List.of(
                        bug("FRESH_SEED", NO_LIMIT).foundBy(NOT_OVERDRAWN, 7, Tier.BUILD),
                        bug("STALE_SEED", NO_LIMIT).foundBy(NOT_OVERDRAWN, 1, Tier.BUILD),
                        bug("NO_SEED", NO_LIMIT).foundBy(NOT_OVERDRAWN, Tier.BUILD),
                        bug("RARE", NO_LIMIT).foundBy(NOT_OVERDRAWN, -20, Tier.LONG),
                        bug("FAILS_ANYWAY", NO_LIMIT)
                                .foundBy(NOT_OVERDRAWN, ALWAYS_FAILING_SEED, Tier.LONG),
                        notFound("OTHER_INVARIANT", NO_DEPOSIT),
                        notFound("EXCEPTION", checkWith("throwException")),
                        notFound("LINKAGE_ERROR", checkWith("throwLinkageError")),
                        notFound("MISSING_REPLACEMENT", checkWith("absent")),
                        notFound(
                                "MISSING_CLASS",
                                dropCall("sim.Absent", "withdraw", "exceedsBalance")),
                        notFound("MISSING_CALL", dropCall(ACCOUNT, "withdraw", "absent")),
                        notFound("UNVERIFIABLE", dropCall(ACCOUNT, "<init>", "<init>")));
        return List.of(
                new Simulation(AccountBugs::withdrawSeed, SEEDS_MAX, bugs),
                new Simulation(
                        AccountBugs::withdrawSeed,
                        seed -> seed % 100 == 0,
                        1,
                        List.of(bug("SELECTIVE", NO_LIMIT).foundBy(NOT_OVERDRAWN, 1, Tier.BUILD))));
    }

    static boolean throwException(Account account, long amount) {
        throw new IllegalStateException(NOT_OVERDRAWN.toString());
    }

    static boolean throwLinkageError(Account account, long amount) {
        throw ViolationException.causedBy(NOT_OVERDRAWN, new NoSuchMethodError("absent"));
    }

    /// Withdraws the seed as the amount, so only seeds above [#DEPOSIT] can overdraw the account.
    private static void withdrawSeed(long seed) {
        var account = new Account();
        account.deposit(DEPOSIT);
        ViolationException.check(account.balance() == DEPOSIT, DEPOSITS_KEPT, "lost");
        account.withdraw(seed);
        ViolationException.check(
                account.balance() >= 0 && seed != ALWAYS_FAILING_SEED, NOT_OVERDRAWN, "overdrawn");
    }

    private static CodeEdit checkWith(String method) {
        return replaceCall(
                ACCOUNT, "withdraw", "exceedsBalance", "sim.planted.AccountBugs#" + method);
    }

    private static PlantedBug notFound(String name, CodeEdit edit) {
        return bug(name, edit).foundBy(NOT_OVERDRAWN, 1, Tier.LONG);
    }

    private static PlantedBug.Draft bug(String name, CodeEdit edit) {
        return PlantedBug.bug(1, name).describedAs("an example").plantedBy(edit);
    }
}
