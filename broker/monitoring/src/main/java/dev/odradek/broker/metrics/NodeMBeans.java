package dev.odradek.broker.metrics;

import dev.odradek.base.measure.Metrics;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReference;
import javax.management.MBeanServer;
import javax.management.MBeanServerBuilder;
import javax.management.MBeanServerDelegate;
import javax.management.MBeanServerFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Exposes the node's metrics in the platform MBean server. The JDK creates that server on first
/// use, which may be for an agent before `main` runs. It uses the builder class named in a system
/// property, which the start script sets to this class.
///
/// JMX costs no time or memory until the server is created. Even then, no MBean is created until it
/// is read; see [MetricMBeanServer].
public final class NodeMBeans extends MBeanServerBuilder {
    private static final String BUILDER_PROPERTY = "javax.management.builder.initial";
    private static final AtomicReference<Metrics> PUBLISHED = new AtomicReference<>(new Metrics());

    /// Called by the JDK.
    public NodeMBeans() {}

    /// Publishes `metrics` as the metrics of this process.
    public static void publish(Metrics metrics) {
        PUBLISHED.set(metrics);
        String builder = System.getProperty(BUILDER_PROPERTY);
        if (builder == null && MBeanServerFactory.findMBeanServer(null).isEmpty()) {
            System.setProperty(BUILDER_PROPERTY, NodeMBeans.class.getName());
        } else if (!NodeMBeans.class.getName().equals(builder)) {
            log().warn(
                            "The node's metrics are not available over JMX because the MBean"
                                    + " server was created by another builder. Start Java with"
                                    + " -D{}={}, as bin/kafka-server-start.sh does",
                            BUILDER_PROPERTY,
                            NodeMBeans.class.getName());
        }
        letAttachedAgentsFindThisClass();
    }

    /// Looked up lazily, because an agent may load this class before `main` has configured logging.
    private static Logger log() {
        return LoggerFactory.getLogger(NodeMBeans.class);
    }

    /// Sets a context class loader on the JVM's internal threads, so that attached tools can load
    /// this class. The JDK loads the builder with the context class loader of the thread that
    /// creates the MBean server. The thread that serves `jcmd` and `jconsole` is created by a
    /// JVM-internal thread, so it would otherwise inherit no context class loader.
    private static void letAttachedAgentsFindThisClass() {
        ThreadGroup root = Thread.currentThread().getThreadGroup();
        while (root.getParent() != null) {
            root = root.getParent();
        }
        var threads = new Thread[2 * root.activeCount()];
        int count = root.enumerate(threads);
        for (Thread thread : Arrays.asList(threads).subList(0, count)) {
            if (thread.getClass() == Thread.class && thread.getContextClassLoader() == null) {
                thread.setContextClassLoader(NodeMBeans.class.getClassLoader());
            }
        }
    }

    @Override
    public MBeanServer newMBeanServer(
            String defaultDomain, MBeanServer outer, MBeanServerDelegate delegate) {
        MBeanServer own = super.newMBeanServer(defaultDomain, outer, delegate);
        return MetricMBeanServer.wrap(own, PUBLISHED::get);
    }
}
