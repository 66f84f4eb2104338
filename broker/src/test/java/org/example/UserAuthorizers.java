package org.example;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;

/// Custom authorizers for tests.
public final class UserAuthorizers {
    private UserAuthorizers() {}

    /// Also denies `CREATE` on the cluster, which would allow creating a secret topic.
    private static boolean isRefused(Action action) {
        return action.resourcePattern().name().startsWith("secret")
                || (action.operation() == AclOperation.CREATE
                        && action.resourcePattern().resourceType() == ResourceType.CLUSTER);
    }

    /// Allows everything except resources whose names start with `secret`, and throws for names
    /// that start with `broken`.
    public static class ByName implements Authorizer {
        private static final AtomicInteger LISTS = new AtomicInteger();

        @Override
        public void configure(Map<String, ?> configs) {}

        @Override
        public Map<Endpoint, ? extends CompletionStage<Void>> start(AuthorizerServerInfo info) {
            Map<Endpoint, CompletionStage<Void>> ready = new HashMap<>();
            info.endpoints()
                    .forEach(each -> ready.put(each, CompletableFuture.completedFuture(null)));
            return ready;
        }

        @Override
        public List<AuthorizationResult> authorize(
                AuthorizableRequestContext context, List<Action> actions) {
            String thread = Thread.currentThread().getName();
            if (!thread.contains("-authorizer-")) {
                throw new IllegalStateException("on " + thread);
            }
            System.setProperty("org.example.lists", "" + LISTS.addAndGet(actions.size() / 2));
            List<AuthorizationResult> results = new ArrayList<>();
            for (Action action : actions) {
                String name = action.resourcePattern().name();
                if (name.startsWith("broken")) {
                    throw new IllegalStateException("no idea");
                }
                results.add(
                        isRefused(action)
                                ? AuthorizationResult.DENIED
                                : AuthorizationResult.ALLOWED);
            }
            return results;
        }

        @Override
        public List<? extends CompletionStage<AclCreateResult>> createAcls(
                AuthorizableRequestContext context, List<AclBinding> bindings) {
            throw new UnsupportedOperationException("no lists");
        }

        @Override
        public List<? extends CompletionStage<AclDeleteResult>> deleteAcls(
                AuthorizableRequestContext context, List<AclBindingFilter> filters) {
            throw new UnsupportedOperationException("no lists");
        }

        @Override
        public Iterable<AclBinding> acls(AclBindingFilter filter) {
            return List.of();
        }

        @Override
        public void close() {}
    }

    /// Never becomes ready for the client listeners.
    public static class NeverReady extends ByName {
        @Override
        public Map<Endpoint, ? extends CompletionStage<Void>> start(AuthorizerServerInfo info) {
            Map<Endpoint, CompletionStage<Void>> ready = new HashMap<>();
            for (Endpoint each : info.endpoints()) {
                if (!info.earlyStartListeners().contains(each.listener())) {
                    ready.put(
                            each,
                            CompletableFuture.failedFuture(
                                    new IllegalStateException("no rules found")));
                }
            }
            return ready;
        }
    }

    /// Returns null instead of a future for each listener.
    public static class ReturnsNull extends ByName {
        @Override
        public Map<Endpoint, ? extends CompletionStage<Void>> start(AuthorizerServerInfo info) {
            Map<Endpoint, CompletionStage<Void>> ready = new HashMap<>();
            info.endpoints().forEach(each -> ready.put(each, null));
            return ready;
        }
    }

    /// Returns futures that throw as soon as a callback is attached.
    public static class ReturnsBrokenFutures extends ByName {
        private static final class Broken extends CompletableFuture<Void> {
            @Override
            public CompletableFuture<Void> thenRun(Runnable action) {
                throw new AssertionError("not\nfinished");
            }
        }

        @Override
        public Map<Endpoint, ? extends CompletionStage<Void>> start(AuthorizerServerInfo info) {
            Map<Endpoint, CompletionStage<Void>> ready = new HashMap<>();
            info.endpoints().forEach(each -> ready.put(each, new Broken()));
            return ready;
        }
    }

    /// Becomes ready for the controller listener when the test completes a future.
    public static class Late extends ByName {
        /// System property with the future that the test completes.
        public static final String RULES = "org.example.rules";

        @Override
        @SuppressWarnings("unchecked") // set by the test
        public Map<Endpoint, ? extends CompletionStage<Void>> start(AuthorizerServerInfo info) {
            Map<Endpoint, CompletionStage<Void>> ready = new HashMap<>();
            for (Endpoint each : info.endpoints()) {
                if (each.listener().equals("CONTROLLER")) {
                    ready.put(each, (CompletionStage<Void>) System.getProperties().get(RULES));
                }
            }
            return ready;
        }
    }

    /// Blocks calls for topics whose names start with `hanging` until the test releases them.
    public static class Hanging extends ByName {
        /// System property with a semaphore that counts the blocked calls.
        public static final String QUESTIONS = "org.example.questions";

        /// System property with the latch that releases the blocked calls.
        public static final String END = "org.example.end";

        @Override
        public List<AuthorizationResult> authorize(
                AuthorizableRequestContext context, List<Action> actions) {
            if (actions.getFirst().resourcePattern().name().startsWith("hanging")) {
                ((Semaphore) System.getProperties().get(QUESTIONS)).release();
                try {
                    ((CountDownLatch) System.getProperties().get(END)).await();
                } catch (InterruptedException e) {
                    throw new IllegalStateException(e);
                }
            }
            return super.authorize(context, actions);
        }
    }

    /// Kafka's `StandardAuthorizer` with an additional rule that takes precedence.
    public static class Stricter extends StandardAuthorizer {
        @Override
        public List<AuthorizationResult> authorize(
                AuthorizableRequestContext context, List<Action> actions) {
            List<AuthorizationResult> results = super.authorize(context, actions);
            for (int i = 0; i < actions.size(); i++) {
                if (isRefused(actions.get(i))) {
                    results.set(i, AuthorizationResult.DENIED);
                }
            }
            return results;
        }
    }
}
