package dev.odradek.broker.metrics;

import dev.odradek.base.measure.Metric;
import dev.odradek.base.measure.MetricName;
import dev.odradek.base.measure.Metrics;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.management.Attribute;
import javax.management.AttributeList;
import javax.management.AttributeNotFoundException;
import javax.management.BadAttributeValueExpException;
import javax.management.BadBinaryOpValueExpException;
import javax.management.BadStringOperationException;
import javax.management.InvalidApplicationException;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanInfo;
import javax.management.MBeanServer;
import javax.management.MalformedObjectNameException;
import javax.management.ObjectInstance;
import javax.management.ObjectName;
import javax.management.QueryExp;
import org.jspecify.annotations.Nullable;

/// An MBean server that exposes the metrics alongside the regular MBeans. The metrics are not
/// registered; a name is looked up on each request. A hundred thousand partitions with a dozen
/// metrics each therefore cost nothing until they are read.
///
/// Thread-safe.
final class MetricMBeanServer implements InvocationHandler {
    private static final String CLASS_NAME = Metric.class.getName();

    private final MBeanServer delegate;
    private final Supplier<Metrics> metrics;

    private MetricMBeanServer(MBeanServer delegate, Supplier<Metrics> metrics) {
        this.delegate = delegate;
        this.metrics = metrics;
    }

    static MBeanServer wrap(MBeanServer delegate, Supplier<Metrics> metrics) {
        return (MBeanServer)
                Proxy.newProxyInstance(
                        MetricMBeanServer.class.getClassLoader(),
                        new Class<?>[] {MBeanServer.class},
                        new MetricMBeanServer(delegate, metrics));
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
            throws Throwable {
        Object[] args = arguments == null ? new Object[0] : arguments;
        switch (method.getName()) {
            case "equals" -> {
                return isSame(proxy, args[0]);
            }
            case "queryNames" -> {
                var names = new HashSet<Object>((Set<?>) call(method, args));
                query((MBeanServer) proxy, args, names::add);
                return names;
            }
            case "queryMBeans" -> {
                var found = new HashSet<Object>((Set<?>) call(method, args));
                query(
                        (MBeanServer) proxy,
                        args,
                        name -> found.add(new ObjectInstance(name, CLASS_NAME)));
                return found;
            }
            case "getMBeanCount" -> {
                return delegate.getMBeanCount() + (int) metrics.get().count();
            }
            case "getDomains" -> {
                var domains = new TreeSet<>(Arrays.asList((String[]) call(method, args)));
                metrics.get().forEach((name, _) -> domains.add(name.domain()));
                return domains.toArray(new String[0]);
            }
            default -> {
                Object resultOf = null;
                if (args.length > 0 && args[0] instanceof ObjectName name && !name.isPattern()) {
                    Metric metric = metrics.get().find(name);
                    resultOf = metric == null ? null : resultOf(name, metric, method, args);
                }
                return resultOf != null ? resultOf : call(method, args);
            }
        }
    }

    @SuppressWarnings("ReferenceEquality") // The JDK searches its list of servers with equals().
    private static boolean isSame(Object server, Object other) {
        return server == other;
    }

    private @Nullable Object call(Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(delegate, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }

    /// Performs an MBean server call on a metric. Returns null for unsupported calls, which then
    /// behave as for an unregistered MBean, since a metric can be neither modified nor listened to.
    private static @Nullable Object resultOf(
            ObjectName name, Metric metric, Method method, Object[] arguments)
            throws AttributeNotFoundException {
        return switch (method.getName()) {
            case "isRegistered" -> true;
            case "getObjectInstance" -> new ObjectInstance(name, CLASS_NAME);
            case "isInstanceOf" -> CLASS_NAME.equals(arguments[1]);
            case "getClassLoaderFor" -> MetricMBeanServer.class.getClassLoader();
            case "getMBeanInfo" -> info(metric);
            case "getAttribute" -> {
                String attribute = String.valueOf(arguments[1]);
                if (!metric.attributes().contains(attribute)) {
                    throw new AttributeNotFoundException(
                            name
                                    + " has no attribute "
                                    + attribute
                                    + "; its attributes are "
                                    + metric.attributes());
                }
                yield metric.read(attribute);
            }
            case "getAttributes" -> {
                var list = new AttributeList();
                for (String attribute : (String[]) arguments[1]) {
                    if (metric.attributes().contains(attribute)) {
                        list.add(new Attribute(attribute, metric.read(attribute)));
                    }
                }
                yield list;
            }
            default -> null;
        };
    }

    private static MBeanInfo info(Metric metric) {
        MBeanAttributeInfo[] attributes =
                metric.attributes().stream()
                        .map(name ->
                                new MBeanAttributeInfo(
                                        name, typeOf(metric, name), "", true, false, false))
                        .toArray(MBeanAttributeInfo[]::new);
        return new MBeanInfo(CLASS_NAME, "A metric", attributes, null, null, null);
    }

    private static String typeOf(Metric metric, String attribute) {
        return metric instanceof Metric.Gauge
                ? Object.class.getName()
                : metric.read(attribute).getClass().getName();
    }

    /// Passes the names of all matching metrics to `found`.
    ///
    /// @param arguments a name pattern and a query expression, each null to match everything
    private void query(MBeanServer proxy, Object[] arguments, Consumer<ObjectName> found) {
        var pattern = (ObjectName) arguments[0];
        var expression = (QueryExp) arguments[1];
        if (expression != null) {
            expression.setMBeanServer(proxy);
        }
        metrics.get()
                .forEach((kind, sources) -> {
                    if (pattern != null && !mayMatch(pattern, kind)) {
                        return;
                    }
                    sources.forEach(source ->
                            source.forEach((_, values) -> {
                                ObjectName name = objectName(kind.beanName(List.of(values)));
                                if ((pattern == null || pattern.apply(name))
                                        && applies(expression, name)) {
                                    found.accept(name);
                                }
                            }));
                });
    }

    /// A quick check that avoids building the names of all partitions when the query is for another
    /// metric.
    private static boolean mayMatch(ObjectName pattern, MetricName kind) {
        return (pattern.isDomainPattern() || pattern.getDomain().equals(kind.domain()))
                && mayMatchKey(pattern, "type", kind.type())
                && mayMatchKey(pattern, "name", kind.name());
    }

    private static boolean mayMatchKey(ObjectName pattern, String key, String value) {
        String wanted = pattern.getKeyProperty(key);
        return wanted == null || pattern.isPropertyValuePattern(key) || wanted.equals(value);
    }

    private static boolean applies(@Nullable QueryExp expression, ObjectName name) {
        try {
            return expression == null || expression.apply(name);
        } catch (BadStringOperationException
                | BadBinaryOpValueExpException
                | BadAttributeValueExpException
                | InvalidApplicationException _) {
            return false;
        }
    }

    private static ObjectName objectName(String name) {
        try {
            return new ObjectName(name);
        } catch (MalformedObjectNameException e) {
            throw new IllegalArgumentException(name, e);
        }
    }
}
