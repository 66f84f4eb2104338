package dev.odradek.balance.planner;

/// A broker's projected part of one kind of load, and the part that would be fair.
final class Share {
    /// The deviation at which balancing starts.
    static final double START = 0.15;

    /// The deviation at which balancing stops.
    static final double STOP = 0.05;

    /// The deviation from which [#penalty] rises. It is a little below [#STOP], because the penalty
    /// starts too flat to pay for a move.
    private static final double AIM = 0.047;

    private final int brokerId;
    private final String measure;
    double load;
    private double fair;
    private double scale = 1;
    private double unit = 1;
    private double grain;
    private double low;
    private double high;
    private double aimLow;
    private double aimHigh;

    /// The amounts by which [Pressure] raises the lower aim and lowers the upper one.
    private double upward;

    private double downward;

    /// @param measure the name of the load in messages
    Share(int brokerId, String measure) {
        this.brokerId = brokerId;
        this.measure = measure;
    }

    /// Sets the fair load.
    ///
    /// @param mean the mean over all brokers, which differs from `fair` if their disks differ
    /// @param floor deviations are relative to at least this load, so that noise moves nothing
    /// @param grain the smallest step by which the load can change, or 0 if there is none
    void aimAt(double fair, double mean, double floor, double grain) {
        this.fair = fair;
        this.grain = grain;
        scale = Math.max(fair, floor);
        unit = Math.max(mean, floor);
        low = lowest(STOP);
        high = highest(STOP);
        aimLow = lowest(AIM);
        aimHigh = highest(AIM);
    }

    private double lowest(double tolerance) {
        double limit = fair - tolerance * scale;
        return grain == 0 ? limit : Math.min(limit, Math.floor(fair / grain) * grain);
    }

    /// Returns the highest load within `tolerance`.
    double highest(double tolerance) {
        double limit = fair + tolerance * scale;
        return grain == 0 ? limit : Math.max(limit, Math.ceil(fair / grain) * grain);
    }

    boolean isWithin(double tolerance) {
        return load >= lowest(tolerance) && load <= highest(tolerance);
    }

    /// Whether the load is above the stopping tolerance after a change by `delta`.
    boolean isHigh(double delta) {
        return load + delta > high;
    }

    /// Whether the load is below the stopping tolerance after a change by `delta`.
    boolean isLow(double delta) {
        return load + delta < low;
    }

    /// Returns the signed distance from the fair load, as a fraction of it.
    double deviation() {
        return (load - fair) / scale;
    }

    /// Returns `amount` as a fraction of a broker's mean load.
    double fraction(double amount) {
        return amount / unit;
    }

    /// Rates the load after a change by `delta`. The penalty is zero near the fair load, so no byte
    /// is moved for more evenness than required. It is quadratic outside, so the worst broker comes
    /// first.
    double penalty(double delta) {
        double above = Math.max(0, load + delta - aimHigh + downward);
        double below = Math.max(0, aimLow - load - delta + upward);
        return (above * above + below * below) / (unit * scale);
    }

    void adjustPressure() {
        downward = Pressure.next(downward, load - aimHigh);
        upward = Pressure.next(upward, aimLow - load);
    }

    void scalePressure(double factor) {
        downward *= factor;
        upward *= factor;
    }

    /// Returns the cost of adding `amount`, which is lowest on the relatively emptiest broker.
    double costOf(double amount) {
        return amount / unit * (load + amount / 2) / scale;
    }

    /// Returns a sentence about the deviation.
    String describe() {
        return "Broker "
                + brokerId
                + " is "
                + Math.round(Math.abs(deviation()) * 100)
                + "% "
                + (load > fair ? "above" : "below")
                + " its share of "
                + measure
                + ".";
    }
}
