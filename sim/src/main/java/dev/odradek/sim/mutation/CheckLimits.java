package dev.odradek.sim.mutation;

/// The limits beyond which a check counts as unfinished. The load of the machine hardly affects
/// them: a check that loops exceeds a processor time, and one that is blocked uses almost none.
///
/// @param cpuMs the processor time of the whole JVM
/// @param idleMs the time during which the JVM may use almost no processor time
public record CheckLimits(long cpuMs, long idleMs) {
    /// For a check without a mutant.
    static final CheckLimits CONTROL = new CheckLimits(300_000, 300_000);

    /// The allowance that a check has with a mutant, in addition to a multiple of its control's
    /// times. It covers the loading of classes into a new JVM.
    public static final CheckLimits ALLOWANCE = new CheckLimits(10_000, 90_000);

    private static final int CONTROL_FACTOR = 5;

    CheckLimits plusMultipleOf(Outcome control) {
        return new CheckLimits(
                cpuMs + CONTROL_FACTOR * control.cpuMs(),
                idleMs + CONTROL_FACTOR * control.wallMs());
    }
}
