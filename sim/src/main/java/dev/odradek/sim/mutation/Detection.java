package dev.odradek.sim.mutation;

/// The result of trying one kind of check, or both, on a mutant.
///
/// @param detail the check and its failure, or the number of checks that passed
record Detection(Detector detector, String detail) {
    /// A column of the report.
    enum Detector {
        TEST("test"),
        SEED("seed"),
        /// A test or a seed looped, was blocked, or ran out of memory.
        TIMEOUT("timeout"),
        /// The mutant would change nothing in any check.
        NOT_REACHED("not reached"),
        SURVIVED("survived");

        final String label;

        Detector(String label) {
            this.label = label;
        }
    }

    static Detection by(Check check, Outcome outcome) {
        Detector detector = check.kind() == Check.Kind.TEST ? Detector.TEST : Detector.SEED;
        return new Detection(
                outcome.status() == Outcome.Status.UNFINISHED ? Detector.TIMEOUT : detector,
                check + ": " + outcome.reason());
    }

    static Detection missedBy(long tests, long seeds) {
        return tests + seeds == 0
                ? new Detection(Detector.NOT_REACHED, "")
                : new Detection(Detector.SURVIVED, tests + " tests and " + seeds + " seeds");
    }

    boolean isDetected() {
        return detector != Detector.NOT_REACHED && detector != Detector.SURVIVED;
    }

    @Override
    public String toString() {
        return switch (detector) {
            case TEST, SEED -> "detected by " + detail;
            case TIMEOUT -> "timeout of " + detail;
            case NOT_REACHED -> detector.label;
            case SURVIVED -> "survived " + detail;
        };
    }
}
