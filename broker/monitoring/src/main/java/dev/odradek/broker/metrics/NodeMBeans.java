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

/// Has the process's MBean server show the node's metrics. The JDK makes that server when somebody
/// asks for it, maybe an agent before `main`, and asks the class that a system property names,
/// which the start script sets to this one. Until then JMX costs neither time nor memory, and
/// afterwards no MBean is made before it is read: see [MetricMBeanServer].
public final class NodeMBeans extends MBeanServerBuilder {
    private static final String BUILDER_PROPERTY = "javax.management.builder.initial";
    private static final AtomicReference<Metrics> PUBLISHED = new AtomicReference<>(new Metrics());

    /// For the JDK.
    public NodeMBeans() {}

    /// Makes `metrics` those of this process.
    public static void publish(Metrics metrics) {
        PUBLISHED.set(metrics);
        String builder = System.getProperty(BUILDER_PROPERTY);
        if (builder == null && MBeanServerFactory.findMBeanServer(null).isEmpty()) {
            System.setProperty(BUILDER_PROPERTY, NodeMBeans.class.getName());
        } else if (!NodeMBeans.class.getName().equals(builder)) {
            log().warn(
                            "JMX shows no metrics of this node: the MBean server is another's. Start"
                                    + " Java with -D{}={}, as bin/kafka-server-start.sh does",
                            BUILDER_PROPERTY,
                            NodeMBeans.class.getName());
        }
        letAttachedAgentsFindThisClass();
    }

    /// Not sooner: an agent may have this class loaded before `main` has chosen how to log.
    private static Logger log() {
        return LoggerFactory.getLogger(NodeMBeans.class);
    }

    /// The JDK looks for a builder with the context class loader of the thread that makes the
    /// server. The thread on which `jcmd` and `jconsole` are served is made by one of the JVM's
    /// own, which has none to hand on.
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
        return MetricMBeanServer.around(own, PUBLISHED::get);
    }
}
