package dev.odradek.broker.request;

/// The authorized operations bit sets of Metadata, DescribeCluster and DescribeGroups, in which bit
/// `n` is the ACL operation with code `n`. Without an authorizer, all operations are allowed.
/// Source: Kafka AclOperation, AclEntry.supportedOperations.
public final class AuthorizedOperations {
    /// Read, Write, Create, Delete, Alter, Describe, DescribeConfigs and AlterConfigs.
    public static final int TOPIC = bits(3, 4, 5, 6, 7, 8, 10, 11);

    /// Create, Alter, Describe, ClusterAction, DescribeConfigs, AlterConfigs and IdempotentWrite.
    public static final int CLUSTER = bits(5, 7, 8, 9, 10, 11, 12);

    /// Read, Delete, Describe, DescribeConfigs and AlterConfigs.
    public static final int GROUP = bits(3, 6, 8, 10, 11);

    private AuthorizedOperations() {}

    private static int bits(int... operations) {
        int set = 0;
        for (int operation : operations) {
            set |= 1 << operation;
        }
        return set;
    }
}
