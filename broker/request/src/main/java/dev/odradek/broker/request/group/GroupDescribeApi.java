package dev.odradek.broker.request.group;

import dev.odradek.wire.Api;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ConsumerGroupDescribeRequest;
import dev.odradek.wire.message.ConsumerGroupDescribeResponse;
import dev.odradek.wire.message.ShareGroupDescribeRequest;
import dev.odradek.wire.message.ShareGroupDescribeResponse;
import dev.odradek.wire.message.StreamsGroupDescribeRequest;
import dev.odradek.wire.message.StreamsGroupDescribeResponse;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;

/// Accessors for the common fields of the describe request and response of one group type.
///
/// @param ids returns the requested group IDs
/// @param request builds the part of a request that describes the given IDs
/// @param wantsOperations whether the client requests its authorized operations
/// @param errorGroup builds a described group with the given error code
/// @param operations sets the authorized operations of a described group
public record GroupDescribeApi<Q extends Message, R extends Message, G>(
        Api<Q, R> api,
        Function<Q, List<String>> ids,
        BiFunction<Q, List<String>, Q> request,
        Predicate<Q> wantsOperations,
        Function<List<G>, R> response,
        Function<R, List<G>> groups,
        Function<Short, G> errorGroup,
        Function<G, Short> errorCode,
        ObjIntConsumer<G> operations) {
    public static final GroupDescribeApi<
                    ConsumerGroupDescribeRequest,
                    ConsumerGroupDescribeResponse,
                    ConsumerGroupDescribeResponse.DescribedGroup>
            CONSUMER =
                    new GroupDescribeApi<>(
                            Apis.CONSUMER_GROUP_DESCRIBE,
                            ConsumerGroupDescribeRequest::groupIds,
                            (_, ids) -> new ConsumerGroupDescribeRequest().groupIds(ids),
                            ConsumerGroupDescribeRequest::includeAuthorizedOperations,
                            groups -> new ConsumerGroupDescribeResponse().groups(groups),
                            ConsumerGroupDescribeResponse::groups,
                            error ->
                                    new ConsumerGroupDescribeResponse.DescribedGroup()
                                            .errorCode(error),
                            ConsumerGroupDescribeResponse.DescribedGroup::errorCode,
                            ConsumerGroupDescribeResponse.DescribedGroup::authorizedOperations);

    public static final GroupDescribeApi<
                    ShareGroupDescribeRequest,
                    ShareGroupDescribeResponse,
                    ShareGroupDescribeResponse.DescribedGroup>
            SHARE =
                    new GroupDescribeApi<>(
                            Apis.SHARE_GROUP_DESCRIBE,
                            ShareGroupDescribeRequest::groupIds,
                            (_, ids) -> new ShareGroupDescribeRequest().groupIds(ids),
                            ShareGroupDescribeRequest::includeAuthorizedOperations,
                            groups -> new ShareGroupDescribeResponse().groups(groups),
                            ShareGroupDescribeResponse::groups,
                            error ->
                                    new ShareGroupDescribeResponse.DescribedGroup()
                                            .errorCode(error),
                            ShareGroupDescribeResponse.DescribedGroup::errorCode,
                            ShareGroupDescribeResponse.DescribedGroup::authorizedOperations);

    public static final GroupDescribeApi<
                    StreamsGroupDescribeRequest,
                    StreamsGroupDescribeResponse,
                    StreamsGroupDescribeResponse.DescribedGroup>
            STREAMS =
                    new GroupDescribeApi<>(
                            Apis.STREAMS_GROUP_DESCRIBE,
                            StreamsGroupDescribeRequest::groupIds,
                            (whole, ids) ->
                                    new StreamsGroupDescribeRequest()
                                            .groupIds(ids)
                                            .includeTopologyDescription(
                                                    whole.includeTopologyDescription()),
                            StreamsGroupDescribeRequest::includeAuthorizedOperations,
                            groups -> new StreamsGroupDescribeResponse().groups(groups),
                            StreamsGroupDescribeResponse::groups,
                            error ->
                                    new StreamsGroupDescribeResponse.DescribedGroup()
                                            .errorCode(error),
                            StreamsGroupDescribeResponse.DescribedGroup::errorCode,
                            StreamsGroupDescribeResponse.DescribedGroup::authorizedOperations);
}
