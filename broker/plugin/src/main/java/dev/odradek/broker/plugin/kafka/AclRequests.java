package dev.odradek.broker.plugin.kafka;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.security.acl.Client;
import dev.odradek.wire.message.CreateAclsRequest;
import dev.odradek.wire.message.CreateAclsResponse;
import dev.odradek.wire.message.CreateAclsResponse.AclCreationResult;
import dev.odradek.wire.message.DeleteAclsRequest;
import dev.odradek.wire.message.DeleteAclsResponse;
import dev.odradek.wire.message.DeleteAclsResponse.DeleteAclsFilterResult;
import dev.odradek.wire.message.DeleteAclsResponse.DeleteAclsMatchingAcl;
import dev.odradek.wire.message.DescribeAclsRequest;
import dev.odradek.wire.message.DescribeAclsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.jspecify.annotations.Nullable;

/// Serves the ACL APIs with a custom authorizer. Source: Kafka 4.3.1 AclApis.
record AclRequests(Plugin<Authorizer> plugin, BrokerConfig config) {
    DescribeAclsResponse describe(DescribeAclsRequest request) {
        AclBindingFilter filter = Acls.filter(request);
        if (filter.isUnknown()) {
            return new DescribeAclsResponse()
                    .errorCode(Errors.INVALID_REQUEST.code())
                    .errorMessage("The filter contains UNKNOWN elements.");
        }
        try {
            return plugin.call(authorizer -> Acls.description(authorizer.acls(filter)));
        } catch (RuntimeException | Error e) {
            ApiError error = error("acls()", e);
            return new DescribeAclsResponse()
                    .errorCode(error.error().code())
                    .errorMessage(error.message());
        }
    }

    void create(Client client, CreateAclsRequest request, Consumer<CreateAclsResponse> onResponse) {
        List<AclCreationResult> results = new ArrayList<>();
        List<AclCreationResult> submitted = new ArrayList<>();
        List<AclBinding> bindings = new ArrayList<>();
        for (var creation : request.creations()) {
            var result = new AclCreationResult();
            results.add(result);
            AclBinding binding = Acls.binding(creation);
            String validationError = validationError(binding);
            if (validationError == null) {
                submitted.add(result);
                bindings.add(binding);
            } else {
                result.errorCode(Errors.INVALID_REQUEST.code()).errorMessage(validationError);
            }
        }
        var context = AuthorizerRequestContext.of(client, config);
        this.<AclCreationResult, AclCreateResult>submit(
                "createAcls()",
                submitted,
                authorizer -> authorizer.createAcls(context, bindings),
                (result, created) ->
                        created.exception()
                                .ifPresent(e -> {
                                    ApiError error = ApiError.fromThrowable(e);
                                    result.errorCode(error.error().code())
                                            .errorMessage(error.message());
                                }),
                (result, error) ->
                        result.errorCode(error.error().code()).errorMessage(error.message()),
                () -> onResponse.accept(new CreateAclsResponse().results(results)));
    }

    private static @Nullable String validationError(AclBinding binding) {
        if (binding.pattern().resourceType() == ResourceType.CLUSTER
                && !binding.pattern().name().equals(Resource.CLUSTER_NAME)) {
            return "The only valid name for the CLUSTER resource is " + Resource.CLUSTER_NAME;
        }
        return binding.pattern().name().isEmpty() ? "Invalid empty resource name" : null;
    }

    void delete(Client client, DeleteAclsRequest request, Consumer<DeleteAclsResponse> onResponse) {
        List<DeleteAclsFilterResult> results = new ArrayList<>();
        request.filters().forEach(_ -> results.add(new DeleteAclsFilterResult()));
        List<AclBindingFilter> filters = request.filters().stream().map(Acls::filter).toList();
        var context = AuthorizerRequestContext.of(client, config);
        this.<DeleteAclsFilterResult, AclDeleteResult>submit(
                "deleteAcls()",
                results,
                authorizer -> authorizer.deleteAcls(context, filters),
                AclRequests::copyDeleteResult,
                (result, error) ->
                        result.errorCode(error.error().code()).errorMessage(error.message()),
                () -> onResponse.accept(new DeleteAclsResponse().filterResults(results)));
    }

    private static void copyDeleteResult(DeleteAclsFilterResult result, AclDeleteResult deleted) {
        deleted.exception()
                .ifPresent(e -> {
                    ApiError error = ApiError.fromThrowable(e);
                    result.errorCode(error.error().code()).errorMessage(error.message());
                });
        for (var each : deleted.aclBindingDeleteResults()) {
            DeleteAclsMatchingAcl matching = Acls.matching(each.aclBinding());
            each.exception()
                    .ifPresent(e -> {
                        ApiError error = ApiError.fromThrowable(e);
                        matching.errorCode(error.error().code()).errorMessage(error.message());
                    });
            result.matchingAcls().add(matching);
        }
    }

    /// Copies one outcome into its entry of the response.
    private interface ResultWriter<A, B> {
        void write(A entry, B outcome);
    }

    /// Submits changes to the authorizer, each of which may complete asynchronously, and runs
    /// `whenDone` when all have completed.
    private <A, B> void submit(
            String method,
            List<A> entries,
            Function<Authorizer, List<? extends CompletionStage<B>>> invocation,
            ResultWriter<A, B> onResult,
            ResultWriter<A, ApiError> onFailure,
            Runnable whenDone) {
        List<? extends CompletionStage<B>> stages;
        try {
            stages = plugin.call(invocation);
            if (stages.size() != entries.size()) {
                throw new IllegalStateException(
                        "it must return one result for each of the " + entries.size() + " changes");
            }
        } catch (RuntimeException | Error e) {
            ApiError error = error(method, e);
            entries.forEach(entry -> onFailure.write(entry, error));
            whenDone.run();
            return;
        }
        List<CompletableFuture<?>> pending = new ArrayList<>();
        for (int i = 0; i < stages.size(); i++) {
            A entry = entries.get(i);
            pending.add(
                    stages.get(i)
                            .handle((result, failure) -> {
                                if (failure == null) {
                                    onResult.write(entry, result);
                                } else {
                                    onFailure.write(entry, error(method, failure));
                                }
                                return true;
                            })
                            .toCompletableFuture());
        }
        var _ =
                CompletableFuture.allOf(pending.toArray(CompletableFuture[]::new))
                        .thenRun(whenDone);
    }

    /// Returns the error for the client. An unexpected plug-in failure is logged, and the client
    /// gets no details.
    private ApiError error(String method, Throwable thrown) {
        Throwable cause =
                thrown instanceof CompletionException && thrown.getCause() != null
                        ? thrown.getCause()
                        : thrown;
        ApiError error = ApiError.fromThrowable(cause);
        if (error.is(Errors.UNKNOWN_SERVER_ERROR)) {
            plugin.logFailure(method, "the client gets UNKNOWN_SERVER_ERROR", cause);
        }
        return error;
    }
}
