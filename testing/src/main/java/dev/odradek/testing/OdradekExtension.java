package dev.odradek.testing;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.AnnotatedElement;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;
import org.junit.platform.commons.support.AnnotationSupport;

/// Implements [WithOdradek]. Supports JUnit 5.9 and later, and therefore calls APIs that are
/// deprecated in JUnit 6.
///
/// Clusters are kept in the store of JUnit's extension context. The store closes them when the test
/// class or method ends, and makes the cluster of an outer class visible to nested classes.
@SuppressWarnings("deprecation")
final class OdradekExtension
        implements BeforeAllCallback,
                BeforeEachCallback,
                TestInstancePreConstructCallback,
                ParameterResolver {
    private static final Namespace NAMESPACE = Namespace.create(OdradekExtension.class);

    /// The cluster of a test class or method while it runs.
    private static final class ClusterScope implements Store.CloseableResource, AutoCloseable {
        final AnnotatedElement annotated;
        final TestCluster cluster;
        private final SpringProperties properties;
        private final boolean isShared;

        ClusterScope(AnnotatedElement annotated, TestCluster cluster, boolean isShared) {
            this.annotated = annotated;
            this.cluster = cluster;
            this.isShared = isShared;
            this.properties = new SpringProperties(cluster);
        }

        @Override
        public void close() {
            properties.close();
            if (!isShared) {
                cluster.close();
            }
        }
    }

    /// A shared cluster, which is closed at the end of the test run.
    private record Shared(TestCluster cluster) implements Store.CloseableResource, AutoCloseable {
        @Override
        public void close() {
            cluster.close();
        }
    }

    /// Starts the cluster before the test instance is created. With the `PER_CLASS` test instance
    /// lifecycle, [#beforeAll] would be too late, because Spring creates its context before that.
    @Override
    public void preConstructTestInstance(
            TestInstanceFactoryContext factoryContext, ExtensionContext context) {
        begin(context.getRequiredTestClass(), context);
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        begin(context.getRequiredTestClass(), context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        begin(context.getRequiredTestMethod(), context);
    }

    private static void begin(AnnotatedElement element, ExtensionContext context) {
        Optional<WithOdradek> annotation =
                AnnotationSupport.findAnnotation(element, WithOdradek.class);
        Store store = context.getStore(NAMESPACE);
        ClusterScope known = store.get(ClusterScope.class, ClusterScope.class);
        if (annotation.isPresent() && (known == null || !known.annotated.equals(element))) {
            store.put(ClusterScope.class, scope(element, annotation.get(), context));
        }
    }

    private static ClusterScope scope(
            AnnotatedElement element, WithOdradek annotation, ExtensionContext context) {
        var plan =
                new ClusterPlan(
                        annotation.nodes(),
                        SettingsParser.parse("@WithOdradek", annotation.properties()),
                        annotation.storage(),
                        annotation.schemaRegistry());
        TestCluster cluster =
                annotation.shared() ? shared(plan, context).cluster() : TestCluster.start(plan);
        try {
            for (Topic topic : annotation.topics()) {
                Map<String, String> configs =
                        SettingsParser.parse("@Topic " + topic.name(), topic.configs());
                cluster.ensureTopic(topic.name(), topic.partitions(), configs);
            }
            return new ClusterScope(element, cluster, annotation.shared());
        } catch (RuntimeException e) {
            if (!annotation.shared()) {
                cluster.close();
            }
            throw e;
        }
    }

    private static Shared shared(ClusterPlan plan, ExtensionContext context) {
        Store store = context.getRoot().getStore(NAMESPACE);
        return requireNonNull(
                store.getOrComputeIfAbsent(
                        plan, each -> new Shared(TestCluster.start(each)), Shared.class));
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == TestCluster.class
                || (type == String.class
                        && (parameter.isAnnotated(BootstrapServers.class)
                                || parameter.isAnnotated(SchemaRegistryUrl.class)));
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        ClusterScope scope =
                context.getStore(NAMESPACE).get(ClusterScope.class, ClusterScope.class);
        if (scope == null) {
            throw new ParameterResolutionException(
                    "No broker is running yet for "
                            + parameter.getParameter()
                            + ": to inject one into a constructor or @BeforeAll method, put"
                            + " @WithOdradek on the class");
        }
        if (parameter.isAnnotated(SchemaRegistryUrl.class)) {
            return scope.cluster.schemaRegistryUrl();
        }
        return parameter.isAnnotated(BootstrapServers.class)
                ? scope.cluster.bootstrapServers()
                : scope.cluster;
    }
}
