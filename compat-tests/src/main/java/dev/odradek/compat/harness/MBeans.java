package dev.odradek.compat.harness;

import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import javax.management.InstanceNotFoundException;
import javax.management.JMException;
import javax.management.MBeanServerConnection;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/// Reads the MBeans of a local JVM. Attaching adds memory and threads to that process.
public final class MBeans implements AutoCloseable {
    private final JMXConnector connector;
    private final MBeanServerConnection server;

    @SuppressWarnings("BanJNDI") // the address comes from the local JVM that was just attached to
    public MBeans(long pid) {
        try {
            VirtualMachine machine = VirtualMachine.attach(Long.toString(pid));
            String address = machine.startLocalManagementAgent();
            machine.detach();
            connector = JMXConnectorFactory.connect(new JMXServiceURL(address));
            server = connector.getMBeanServerConnection();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (AttachNotSupportedException e) {
            throw new IllegalStateException(
                    "cannot attach to process " + pid + ": not a compatible JVM", e);
        }
    }

    /// Returns a numeric attribute, or 0 if the MBean is not registered. Kafka registers some
    /// meters at their first event.
    public long number(String name, String attribute) {
        try {
            return ((Number) server.getAttribute(new ObjectName(name), attribute)).longValue();
        } catch (InstanceNotFoundException _) {
            return 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (JMException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        try {
            connector.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
