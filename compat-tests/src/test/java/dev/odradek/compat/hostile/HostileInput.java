package dev.odradek.compat.hostile;

import java.util.ArrayList;
import java.util.List;

/// All hostile input cases, and the names of the resources that they need. Behavior that takes more
/// than one connection or access to the server's internals is tested elsewhere: memory and
/// deadlines of incomplete requests (FrameAssemblerTest, FrameBudgetTest, RequestMemoryTest in
/// `broker/net`), log output (LogTextTest, RateLimitedLogTest), and bounded allocation while
/// parsing (`wire`).
public final class HostileInput {
    /// A topic of one partition, into which nothing is written.
    public static final String EMPTY = "empty";

    /// A topic of one partition with a few records, into which the cases write.
    public static final String WRITTEN = "written";

    /// A compacted topic of one partition.
    public static final String COMPACTED = "compacted";

    /// A group that has committed offsets and no members.
    public static final String GROUP = "committed";

    /// The transactional ID of a producer that has not started a transaction.
    public static final String TRANSACTIONAL_ID = "begun";

    private HostileInput() {}

    /// Returns all cases. They are independent of each other as long as each runs only once.
    public static List<Case> cases() {
        var cases = new ArrayList<Case>();
        cases.addAll(FrameCases.all());
        cases.addAll(BodyCases.all());
        cases.addAll(FetchCases.all());
        cases.addAll(GroupCases.all());
        cases.addAll(TopicCases.all());
        cases.addAll(TransactionCases.all());
        cases.addAll(BatchCases.all());
        cases.addAll(RecordCases.all());
        cases.addAll(PayloadCases.all());
        cases.addAll(LaterCases.all());
        cases.addAll(StreamsCases.all());
        return cases;
    }
}
