package dev.odradek.compat.check;

import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.odradek.compat.harness.Certificates;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.example.StartupPlugins;
import org.jspecify.annotations.Nullable;

/// A change to a working node, and the reason why it then fails to start.
///
/// @param cause text that both the check and the start print; null if the node starts
record Scenario(String name, @Nullable String cause, Change change) {
    static final String PLUGINS = StartupPlugins.class.getName() + "$";

    private static final String METADATA = "__cluster_metadata-0";
    private static final String SECOND = "version=1 node.id=1 cluster.id=" + Node.CLUSTER_ID;
    private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule";
    private static final String PLAIN_ENTRY =
            PLAIN + " required username=\"a\" password=\"b\" user_a=\"b\";";
    private static final Path UNPRIVILEGED_PORT_START =
            Path.of("/proc/sys/net/ipv4/ip_unprivileged_port_start");

    static final String JMX =
            "-Dcom.sun.management.jmxremote.authenticate=false -Dcom.sun.management.jmxremote.ssl=false"
                    + " -Dcom.sun.management.jmxremote.host=127.0.0.1";

    interface Change {
        void apply(Setup setup) throws IOException;
    }

    static List<Scenario> all() {
        return Stream.of(
                        jvm(),
                        settings(),
                        security(),
                        plugins(),
                        ports(),
                        storage(),
                        TieringScenarios.all())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Scenario> jvm() {
        return List.of(
                broken(
                        "unknown JVM flag",
                        "NoSuchFlag",
                        s -> s.export("KAFKA_OPTS", "-XX:+NoSuchFlag")),
                broken(
                        "unknown flag in JAVA_TOOL_OPTIONS",
                        "NoSuchFlag",
                        s -> s.export("JAVA_TOOL_OPTIONS", "-XX:+NoSuchFlag")),
                broken(
                        "unknown flag in an options file",
                        "NoSuchFlag",
                        s ->
                                s.export(
                                        "KAFKA_OPTS",
                                        "@"
                                                + s.write(
                                                        s.file("options"),
                                                        "# tuning\n-XX:+NoSuchFlag\n"))),
                broken(
                        "missing options file",
                        "could not open",
                        s -> s.export("KAFKA_OPTS", "@/missing/options")),
                broken(
                        "word that is no option",
                        "main class",
                        s -> s.export("KAFKA_OPTS", "-Da=b stray")),
                broken(
                        "malformed heap size",
                        "Invalid maximum heap size",
                        s -> s.export("KAFKA_HEAP_OPTS", "-Xmx1Z")),
                broken(
                        "initial heap above the maximum",
                        "Initial heap size",
                        s -> s.export("KAFKA_HEAP_OPTS", "-Xms512m -Xmx256m")),
                broken(
                        "heap too small for the node",
                        "OutOfMemoryError",
                        // With an AOT cache, the JVM would fail earlier and with another message.
                        s -> s.export("KAFKA_HEAP_OPTS", "-Xmx4m -XX:AOTMode=off")),
                broken(
                        "two collectors",
                        "Multiple garbage collectors",
                        s ->
                                s.export(
                                        "KAFKA_JVM_PERFORMANCE_OPTS",
                                        "-XX:+UseG1GC -XX:+UseParallelGC")),
                broken(
                        "GC log in a missing directory",
                        "Error opening log file",
                        s -> s.export("KAFKA_GC_LOG_OPTS", "-Xlog:gc:file=/missing/gc.log")),
                broken(
                        "unknown GC log tag",
                        "Invalid tag",
                        s ->
                                s.export(
                                        "KAFKA_GC_LOG_OPTS",
                                        "-Xlog:nonsense:file=" + s.file("gc.log"))),
                broken(
                        "malformed size of the GC log",
                        "filesize",
                        s ->
                                s.export(
                                        "KAFKA_GC_LOG_OPTS",
                                        "-Xlog:gc:file=" + s.file("gc.log") + "::filesize=many")),
                broken(
                        "missing Java agent",
                        "/missing/agent.jar",
                        s -> s.export("KAFKA_OPTS", "-javaagent:/missing/agent.jar")),
                broken(
                        "missing native agent",
                        "Could not find agent library",
                        s -> s.export("KAFKA_OPTS", "-agentlib:missing")),
                broken(
                        "JMX port in use",
                        "already in use",
                        s ->
                                s.export("JMX_PORT", s.occupy(Ports.free()))
                                        .export("KAFKA_JMX_OPTS", JMX)),
                broken("malformed JMX port", "jmx", s -> s.export("JMX_PORT", "many")),
                broken(
                        "missing JMX password file",
                        "password file",
                        s ->
                                s.export("JMX_PORT", Ports.free())
                                        .export(
                                                "KAFKA_JMX_OPTS",
                                                "-Dcom.sun.management.jmxremote.ssl=false")),
                broken(
                        "debug port in use",
                        "already in use",
                        s ->
                                s.export("KAFKA_DEBUG", "y")
                                        .export(
                                                "JAVA_DEBUG_PORT",
                                                "127.0.0.1:" + s.occupy(Ports.free()))),
                broken(
                        "daemon without a log directory",
                        "Cannot write logs to",
                        s ->
                                s.asDaemon()
                                        .export(
                                                "LOG_DIR",
                                                s.write(s.file("plain"), "").resolve("logs"))),
                valid(
                        "JMX, a debugger and a GC log",
                        s ->
                                s.export("JMX_PORT", Ports.free())
                                        .export("KAFKA_JMX_OPTS", JMX)
                                        .export("KAFKA_DEBUG", "y")
                                        .export("JAVA_DEBUG_PORT", "127.0.0.1:" + Ports.free())
                                        .export(
                                                "KAFKA_GC_LOG_OPTS",
                                                "-Xlog:gc*:file="
                                                        + s.file("gc.log")
                                                        + ":time,tags:filecount=2,filesize=1M")),
                valid(
                        "options of Java 8 and a pretouched heap",
                        s ->
                                s.export(
                                        "KAFKA_HEAP_OPTS",
                                        "-Xms128m -Xmx128m -XX:+AlwaysPreTouch -XX:MaxPermSize=64m")),
                valid(
                        "invalid logging configuration",
                        s ->
                                s.export(
                                        "KAFKA_LOG4J_OPTS",
                                        "-Dlog4j2.configurationFile="
                                                + s.write(s.file("log4j2.yaml"), "{"))));
    }

    private static List<Scenario> settings() {
        return List.of(
                broken("malformed number", "num.io.threads", s -> s.set("num.io.threads=many")),
                broken("unknown role", "process.roles", s -> s.set("process.roles=broker,cook")),
                broken(
                        "conflicting settings",
                        "replica.fetch.wait.max.ms",
                        s -> s.set("replica.fetch.wait.max.ms=60000")),
                broken(
                        "group timeout out of bounds",
                        "group.consumer.session.timeout.ms",
                        s -> s.set("group.consumer.session.timeout.ms=10")),
                broken(
                        "node missing from the voters",
                        "controller.quorum.voters",
                        s -> s.set("controller.quorum.voters=2@127.0.0.1:1")),
                broken(
                        "malformed super user",
                        "super.users",
                        s ->
                                s.set(
                                        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                                        "super.users=alice")),
                broken(
                        "provider without a class",
                        "config.providers.vault.class",
                        s -> s.set("config.providers=vault")),
                broken(
                        "provider with a missing file",
                        "/missing/secrets",
                        s ->
                                s.set(
                                        "config.providers=file",
                                        "config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider",
                                        "broker.rack=${file:/missing/secrets:rack}")),
                valid("unchanged node", _ -> {}),
                valid("newly formatted node", Setup::reformat),
                valid(
                        "unknown and ineffective settings",
                        s -> s.set("zookeeper.connect=zk:2181", "background.threads=5")));
    }

    private static List<Scenario> security() {
        return List.of(
                broken("TLS without a key", "ssl.keystore.location", s -> s.secure("SSL")),
                broken(
                        "missing key store",
                        "/missing.p12",
                        s -> tls(s).set("ssl.keystore.location=/missing.p12")),
                broken(
                        "wrong key store password",
                        "ssl.keystore",
                        s -> tls(s).set("ssl.keystore.password=wrong")),
                broken(
                        "corrupt trust store",
                        "ssl.truststore",
                        s ->
                                tls(s).set(
                                                "ssl.truststore.location="
                                                        + s.write(s.file("trust.p12"), "text"))),
                broken("SASL without JAAS", "sasl.jaas.config", s -> s.secure("SASL_PLAINTEXT")),
                broken(
                        "malformed JAAS entry",
                        "sasl.jaas.config",
                        s -> s.sasl("PLAIN", PLAIN + " required username=")),
                broken(
                        "missing JAAS file",
                        "/missing/jaas.conf",
                        s ->
                                s.secure("SASL_PLAINTEXT")
                                        .export(
                                                "KAFKA_OPTS",
                                                "-Djava.security.auth.login.config=/missing/jaas.conf")),
                broken(
                        "inter-broker mechanism that is not enabled",
                        "sasl.mechanism.inter.broker.protocol",
                        s ->
                                s.sasl("PLAIN", PLAIN_ENTRY)
                                        .set("sasl.mechanism.inter.broker.protocol=SCRAM-SHA-256")),
                broken(
                        "missing keytab",
                        "/missing.keytab",
                        s ->
                                s.sasl(
                                                "GSSAPI",
                                                "com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true"
                                                        + " keyTab=\"/missing.keytab\" principal=\"kafka/localhost@EXAMPLE.ORG\";")
                                        .set("sasl.kerberos.service.name=kafka")),
                broken(
                        "OAuth without token validation",
                        "sasl.oauthbearer",
                        s ->
                                s.sasl(
                                        "OAUTHBEARER",
                                        "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule"
                                                + " required unsecuredLoginStringClaim_sub=\"a\";")),
                valid("SASL over TLS", s -> tls(s).sasl("PLAIN", PLAIN_ENTRY).secure("SASL_SSL")));
    }

    private static List<Scenario> plugins() {
        return List.of(
                broken(
                        "missing class in authorizer.class.name",
                        "org.example.Missing",
                        s -> s.set("authorizer.class.name=org.example.Missing")),
                broken(
                        "missing class in create.topic.policy.class.name",
                        "org.example.Missing",
                        s -> s.set("create.topic.policy.class.name=org.example.Missing")),
                broken(
                        "missing class in alter.config.policy.class.name",
                        "org.example.Missing",
                        s -> s.set("alter.config.policy.class.name=org.example.Missing")),
                broken(
                        "missing class in principal.builder.class",
                        "org.example.Missing",
                        s -> s.set("principal.builder.class=org.example.Missing")),
                broken(
                        "missing class in client.quota.callback.class",
                        "org.example.Missing",
                        s -> s.set("client.quota.callback.class=org.example.Missing")),
                broken(
                        "missing class in metric.reporters",
                        "org.example.Missing",
                        s -> s.set("metric.reporters=org.example.Missing")),
                broken(
                        "missing class in kafka.metrics.reporters",
                        "org.example.Missing",
                        s -> s.set("kafka.metrics.reporters=org.example.Missing")),
                broken(
                        "missing class in security.providers",
                        "org.example.Missing",
                        s -> s.set("security.providers=org.example.Missing")),
                broken(
                        "missing class in group.consumer.assignors",
                        "org.example.Missing",
                        s -> s.set("group.consumer.assignors=org.example.Missing")),
                broken(
                        "missing class in group.share.assignors",
                        "org.example.Missing",
                        s -> s.set("group.share.assignors=org.example.Missing")),
                broken(
                        "missing class in group.streams.assignors",
                        "org.example.Missing",
                        s -> s.set("group.streams.assignors=org.example.Missing")),
                broken(
                        "missing class in group.streams.topology.description.plugin.class",
                        "org.example.Missing",
                        s ->
                                s.set(
                                        "group.streams.topology.description.plugin.class=org.example.Missing")),
                broken(
                        "two task assignors with one name",
                        "group.streams.assignors",
                        s ->
                                s.set(
                                        "group.streams.assignors=sticky,"
                                                + "org.apache.kafka.coordinator.group.streams.assignor.StickyTaskAssignor")),
                valid(
                        "missing replica selector, which only causes a warning",
                        s -> s.set("replica.selector.class=org.example.Missing")),
                broken(
                        "missing config provider class",
                        "org.example.Missing",
                        s ->
                                s.set(
                                        "config.providers=a",
                                        "config.providers.a.class=org.example.Missing")),
                broken(
                        "missing SSL engine factory",
                        "org.example.Missing",
                        s -> s.secure("SSL").set("ssl.engine.factory.class=org.example.Missing")),
                broken(
                        "missing SASL callback handler",
                        "org.example.Missing",
                        s ->
                                s.sasl("PLAIN", PLAIN_ENTRY)
                                        .set(
                                                "listener.name.plaintext.plain.sasl.server.callback.handler.class=org.example.Missing")),
                broken(
                        "class of the wrong kind",
                        "must implement",
                        s -> s.set("authorizer.class.name=java.lang.String")),
                broken(
                        "policy that rejects its settings",
                        "its configure() failed",
                        s ->
                                s.set(
                                        "create.topic.policy.class.name="
                                                + PLUGINS
                                                + "DemandingPolicy")),
                broken(
                        "policy that exits",
                        "status 7",
                        s -> s.set("create.topic.policy.class.name=" + PLUGINS + "ExitingPolicy")),
                broken(
                        "authorizer that fails to start",
                        "the policy server is unreachable",
                        s -> s.set("authorizer.class.name=" + PLUGINS + "FailingAuthorizer")),
                valid(
                        "policy with valid settings",
                        s ->
                                s.set(
                                        "create.topic.policy.class.name="
                                                + PLUGINS
                                                + "DemandingPolicy",
                                        "policy.token=valid")),
                valid(
                        "policy that calls log4j, with a large heap",
                        s ->
                                s.set("create.topic.policy.class.name=" + PLUGINS + "LoggingPolicy")
                                        .export("KAFKA_HEAP_OPTS", "-Xmx2g -Xmn256m")),
                valid(
                        "policy that allows one instance, beside a skipped reporter",
                        s ->
                                s.set(
                                        "create.topic.policy.class.name="
                                                + PLUGINS
                                                + "ExclusivePolicy",
                                        "metric.reporters=" + PLUGINS + "ListeningReporter",
                                        "reporter.port=" + Ports.free())),
                valid(
                        "reporter that listens on a port",
                        s ->
                                s.set(
                                        "metric.reporters=" + PLUGINS + "ListeningReporter",
                                        "reporter.port=" + Ports.free())));
    }

    private static List<Scenario> ports() {
        return List.of(
                broken("port in use", "the port is already in use", s -> s.occupy(s.node.port())),
                broken(
                        "port of the JMX agent",
                        "the port is already in use",
                        s -> s.export("JMX_PORT", s.node.port()).export("KAFKA_JMX_OPTS", JMX)),
                broken(
                        "two listeners on one port",
                        "a different port",
                        s -> s.listenOn(s.node.bootstrap("CONTROLLER"))),
                broken(
                        "unresolvable host",
                        "could not be resolved",
                        s ->
                                s.listenOn("missing.example:" + s.node.port())
                                        .export(
                                                "KAFKA_OPTS",
                                                "-Djdk.net.hosts.file="
                                                        + s.write(
                                                                s.file("hosts"),
                                                                "127.0.0.1 localhost\n"))),
                broken(
                        "address of another machine",
                        "does not belong to this machine",
                        s -> s.listenOn("203.0.113.7:" + s.node.port())),
                broken(
                        "privileged port",
                        "require privileges",
                        s -> {
                            assumeFalse(
                                    Files.readString(UNPRIVILEGED_PORT_START).strip().equals("0"));
                            s.unprivileged().listenOn("127.0.0.1:1");
                        }),
                broken(
                        "broker without a controller",
                        "register with the controller",
                        s ->
                                s.set(
                                        "process.roles=broker",
                                        "listeners=PLAINTEXT://" + s.node.bootstrap(),
                                        "advertised.listeners=PLAINTEXT://" + s.node.bootstrap(),
                                        "initial.broker.registration.timeout.ms=500")),
                valid(
                        "HTTP port in use",
                        s -> s.set("odradek.http.port=" + s.occupy(Ports.free()))));
    }

    private static List<Scenario> storage() {
        return List.of(
                broken(
                        "missing directory",
                        "is not formatted",
                        s -> s.set("log.dirs=" + s.file("missing"))),
                broken(
                        "file as directory",
                        "not a directory",
                        s -> s.set("log.dirs=" + s.write(s.file("plain"), ""))),
                broken("other node ID", "node.id=7", s -> s.set("node.id=7")),
                broken(
                        "directory of another cluster",
                        "Invalid cluster.id",
                        s -> s.secondDirectory("version=1 node.id=1 cluster.id=other")),
                broken(
                        "copied directory",
                        "the same directory.id",
                        s ->
                                s.secondDirectory(
                                        Files.readString(s.data.resolve("meta.properties")))),
                broken(
                        "directory of ZooKeeper mode",
                        "ZooKeeper",
                        s -> s.secondDirectory("version=0 broker.id=1")),
                broken(
                        "corrupt meta.properties",
                        "meta.properties",
                        s -> s.write(s.data.resolve("meta.properties"), "version=9")),
                broken(
                        "metadata log in another directory",
                        "metadata.log.dir",
                        s -> s.set("metadata.log.dir=" + s.secondDirectory(SECOND))),
                broken(
                        "partition in two directories",
                        "duplicate log directory",
                        s -> {
                            Files.createDirectory(s.secondDirectory(SECOND).resolve("orders-0"));
                            Files.createDirectory(s.data.resolve("orders-0"));
                        }),
                broken("locked directory", "is locked by another process", Setup::lock),
                broken(
                        "read-only directory",
                        "AccessDeniedException",
                        s -> s.unprivileged().restrict(s.data.resolve(METADATA), "r-xr-xr-x")),
                broken(
                        "read-only lock file",
                        "failed to acquire the lock",
                        s -> s.unprivileged().restrict(s.data.resolve(".lock"), "r--r--r--")),
                broken(
                        "unreadable meta.properties",
                        "permission denied",
                        s ->
                                s.unprivileged()
                                        .restrict(s.data.resolve("meta.properties"), "---------")),
                broken(
                        "corrupt quorum state",
                        "invalid quorum state",
                        s -> s.write(s.data.resolve(METADATA + "/quorum-state"), "{")),
                broken(
                        "corrupt snapshot",
                        ".checkpoint",
                        s ->
                                s.write(
                                        s.data.resolve(
                                                METADATA
                                                        + "/00000000000000000000-0000000000.checkpoint"),
                                        "text ".repeat(40))),
                broken(
                        "metadata log without its beginning",
                        "no snapshot covers",
                        s -> {
                            s.reformat();
                            s.write(s.data.resolve(METADATA + "/00000000000000000100.log"), "");
                        }),
                broken(
                        "unsupported feature level",
                        "metadata.version=",
                        s -> s.reformat("4.5-IV0")),
                broken(
                        "unknown metadata record",
                        "type 99",
                        s -> s.reformat().writeMetadataLog("01 63 00 00")),
                broken(
                        "unfinished migration from ZooKeeper",
                        "migration from ZooKeeper is still in progress",
                        // A ZkMigrationStateRecord with the state MIGRATION.
                        s -> s.reformat("3.9").writeMetadataLog("01 15 00 01 00")),
                valid("directory without an ID", s -> s.secondDirectory(SECOND)),
                valid("second directory that is unusable", s -> s.secondDirectory("version=9")),
                valid(
                        "torn end of the metadata log",
                        s ->
                                Files.writeString(
                                        s.data.resolve(METADATA + "/00000000000000000000.log"),
                                        "torn",
                                        StandardOpenOption.APPEND)));
    }

    private static Setup tls(Setup setup) {
        return setup.secure("SSL")
                .set(Certificates.make(setup.file("tls"), "node").settings("node"));
    }

    static Scenario broken(String name, String cause, Change change) {
        return new Scenario(name, cause, change);
    }

    static Scenario valid(String name, Change change) {
        return new Scenario(name, null, change);
    }

    @Override
    public String toString() {
        return name;
    }
}
