package dev.odradek.broker.check;

import dev.odradek.broker.check.Finding.Area;
import dev.odradek.broker.config.file.ServerProperties;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Checks the JVM's agents without starting them, because they bind ports that the running node
/// holds: JMX, the debugger, and Java agents such as Prometheus' JMX exporter.
final class AgentCheck {
    private static final String JMX = "com.sun.management.jmxremote";
    private static final Pattern AGENT =
            Pattern.compile("-(javaagent:|agentlib:|agentpath:|Xrun|Dcom\\.sun\\.management\\.).*");

    /// The argument of the JMX exporter: `[[host:]port:]file`.
    private static final Pattern EXPORTER_ARGUMENT =
            Pattern.compile("(?:(?:(\\[.+]|[\\w.-]+):)?(\\d+):)?(.+)");

    private static final Set<PosixFilePermission> OF_OTHERS =
            PosixFilePermissions.fromString("---rw-rw-");

    private final Findings findings;
    private final List<String> jars = new ArrayList<>();
    private final List<AgentPort> ports = new ArrayList<>();

    AgentCheck(Findings findings) {
        this.findings = findings;
    }

    static boolean isAgent(String option) {
        return AGENT.matcher(option).matches();
    }

    /// Returns the options that take the place of the checked agents: their jars remain on the
    /// class path, and their ports are checked together with those of the listeners.
    List<String> replacements(JvmOptions original) {
        List<String> classPath = new ArrayList<>(jars);
        classPath.addFirst(Objects.requireNonNullElse(original.last(JvmOptions.CLASS_PATH), ""));
        return List.of(
                JvmOptions.CLASS_PATH + String.join(File.pathSeparator, classPath),
                AgentPort.option(ports));
    }

    /// @param option one for which [#isAgent] is true
    void check(String option) {
        String[] parts = option.replaceFirst("^-Xrun(\\w+):?", "-agentlib:$1=").split("[:=]", 3);
        String name = parts.length > 1 ? parts[1] : "";
        String argument = parts.length > 2 ? parts[2] : "";
        switch (parts[0]) {
            case "-javaagent" -> checkJavaAgent(name, argument);
            case "-agentpath" -> checkNativeAgent(name, Files.isReadable(Path.of(name)));
            case "-agentlib" -> {
                if (name.equals("jdwp")) {
                    checkDebugger(argument);
                } else {
                    checkNativeAgent(name, hasLibrary(name));
                }
            }
            default -> {} // checkJmx has seen the system properties.
        }
    }

    private void checkJavaAgent(String jar, String argument) {
        String agentClass;
        try (var file = new JarFile(jar)) {
            Manifest manifest = file.getManifest();
            agentClass =
                    manifest == null
                            ? null
                            : manifest.getMainAttributes().getValue("Premain-Class");
        } catch (IOException e) {
            problem("Cannot open the Java agent " + jar + " (" + e + "); correct -javaagent");
            return;
        }
        if (agentClass == null) {
            problem("The Java agent " + jar + " has no Premain-Class; correct -javaagent");
            return;
        }
        jars.add(jar);
        findings.unchecked(Area.JVM, "The Java agent " + jar + " was found, but not started");
        if (!agentClass.startsWith("io.prometheus.jmx.")) {
            return;
        }
        Matcher parts = EXPORTER_ARGUMENT.matcher(argument);
        if (!parts.matches()) {
            problem("The JMX exporter " + jar + " has no argument; append =<port>:<file>");
            return;
        }
        if (parts.group(2) != null) {
            addPort(
                    "the JMX exporter",
                    Objects.requireNonNullElse(parts.group(1), ""),
                    parts.group(2));
        }
        var _ = isReadable("the configuration of the JMX exporter", Path.of(parts.group(3)));
    }

    private void checkNativeAgent(String name, boolean exists) {
        if (exists) {
            findings.unchecked(
                    Area.JVM, "The agent library " + name + " was found, but not started");
        } else {
            problem("Could not find agent library " + name + "; install it, or remove its option");
        }
    }

    private static boolean hasLibrary(String name) {
        String directories =
                System.getProperty("sun.boot.library.path")
                        + File.pathSeparator
                        + System.getProperty("java.library.path");
        return Stream.of(directories.split(File.pathSeparator))
                .anyMatch(
                        directory -> Files.exists(Path.of(directory, System.mapLibraryName(name))));
    }

    private void checkDebugger(String argument) {
        Map<String, String> options = new HashMap<>();
        for (String pair : argument.split(",")) {
            String[] parts = pair.split("=", 2);
            options.put(parts[0], parts.length == 2 ? parts[1] : "");
        }
        if (!"dt_socket".equals(options.get("transport"))) {
            problem("The JDWP debug agent has no valid transport; set transport=dt_socket");
        } else if (!"y".equals(options.get("server")) || !"n".equals(options.get("suspend"))) {
            problem("The node will not start without a JDWP debugger; set server=y,suspend=n");
        } else {
            String address = options.getOrDefault("address", "0");
            int colon = address.lastIndexOf(':');
            String host = colon < 0 ? "localhost" : address.substring(0, colon).replace("*", "");
            addPort("the JDWP debug agent", host, address.substring(colon + 1));
        }
    }

    /// Checks the remote JMX agent. Source: the JDK's `conf/management/management.properties`.
    void checkJmx(Map<String, String> systemProperties) {
        Map<String, String> properties = new HashMap<>();
        String file = systemProperties.get("com.sun.management.config.file");
        if (file != null && isReadable("the JMX configuration", Path.of(file))) {
            properties.putAll(ServerProperties.load(Path.of(file)));
        }
        properties.putAll(systemProperties);
        String port = properties.get(JMX + ".port");
        if (port == null) {
            return;
        }
        // The registry and the connector may share a port.
        for (String each :
                new TreeSet<>(List.of(port, properties.getOrDefault(JMX + ".rmi.port", port)))) {
            addPort("the JMX agent (JMX_PORT)", properties.getOrDefault(JMX + ".host", ""), each);
        }
        if (!Boolean.parseBoolean(properties.getOrDefault(JMX + ".authenticate", "true"))) {
            return;
        }
        var _ = isReadable("the JMX access file", jmxFile(properties, "access"));
        Path passwords = jmxFile(properties, "password");
        if (!properties.containsKey(JMX + ".login.config")
                && isReadable("the JMX password file", passwords)
                && isAccessibleToOthers(passwords)) {
            problem(
                    "Read access to the JMX password file must be restricted: run chmod 600 "
                            + passwords);
        }
    }

    private static Path jmxFile(Map<String, String> properties, String kind) {
        String standard = System.getProperty("java.home") + "/conf/management/jmxremote." + kind;
        return Path.of(properties.getOrDefault(JMX + "." + kind + ".file", standard));
    }

    private static boolean isAccessibleToOthers(Path file) {
        try {
            return !Collections.disjoint(Files.getPosixFilePermissions(file), OF_OTHERS);
        } catch (IOException _) {
            // The JMX agent cannot verify the permissions either, and then refuses to start.
            return true;
        }
    }

    private void addPort(String owner, String host, String port) {
        if (port.matches("\\d{1,5}") && Integer.parseInt(port) <= 65_535) {
            ports.add(new AgentPort(owner, host, Integer.parseInt(port)));
        } else {
            problem("Invalid port " + port + " for " + owner + ": must be between 0 and 65535");
        }
    }

    private boolean isReadable(String what, Path file) {
        boolean isReadable = Files.isRegularFile(file) && Files.isReadable(file);
        if (!isReadable) {
            problem("Cannot read " + what + ", " + file + "; correct its path or its permissions");
        }
        return isReadable;
    }

    private void problem(String message) {
        findings.problem(Area.JVM, message);
    }
}
