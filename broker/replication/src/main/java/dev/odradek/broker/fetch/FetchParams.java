package dev.odradek.broker.fetch;

import dev.odradek.broker.dispatch.FetchAdmission;
import dev.odradek.broker.dispatch.FetchAuthorization;
import dev.odradek.log.ReadBound;
import org.jspecify.annotations.Nullable;

/// The parameters that apply to all partitions of one fetch.
///
/// @param bound the offset up to which the fetcher may read
/// @param bytesMax the size limit of the whole response; a first batch may exceed it
/// @param bytesMin the fetch waits while its partitions have fewer bytes than this. It is never
///   more than a response can hold
/// @param waitMsMax the maximum wait; 0 for no wait
/// @param byTopicId whether topics are identified by topic ID
/// @param isPipelined whether the fetch belongs to a [FetchPipeline]
/// @param authorization authorizes the partitions for the fetcher
/// @param admission applies the fetcher's quota
/// @param selection null unless a custom class selects the preferred read replicas
record FetchParams(
        Fetcher fetcher,
        ReadBound bound,
        int bytesMax,
        int bytesMin,
        long waitMsMax,
        boolean byTopicId,
        boolean isPipelined,
        FetchAuthorization authorization,
        FetchAdmission admission,
        @Nullable ReplicaSelection selection) {

    /// Whether the fetch waits if its partitions have no records.
    boolean mayWait() {
        return waitMsMax > 0 && bytesMin > 0;
    }
}
