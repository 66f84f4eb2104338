package dev.odradek.compat.harness;

import dev.odradek.compat.harness.Node.Kind;

/// A node of a cluster. It keeps its ID, directory and properties whether Odradek or Kafka runs it.
public final class Member {
    private final int id;
    private final Shape.Role role;
    private final Node node;
    private final int controllerPort;
    private Kind kind = Kind.underTest();

    Member(int id, Shape.Role role, Node node, int controllerPort) {
        this.id = id;
        this.role = role;
        this.node = node;
        this.controllerPort = controllerPort;
    }

    public int id() {
        return id;
    }

    public Shape.Role role() {
        return role;
    }

    /// Returns the underlying node, with its process, directory and settings.
    public Node node() {
        return node;
    }

    /// Returns the ID of the most recently started process.
    public long pid() {
        return node.process().pid();
    }

    /// Whether one of the node's listeners uses the port.
    public boolean listensOn(int port) {
        return (node.property("listeners") + ",").contains(":" + port + ",");
    }

    /// Returns the implementation that runs the node, or will run it at the next start.
    public Kind kind() {
        return kind;
    }

    /// Returns the controller port, which is unused if the node is not a controller.
    public int controllerPort() {
        return controllerPort;
    }

    /// Returns the controller address, which is unused if the node is not a controller.
    public String controllerAddress() {
        return "127.0.0.1:" + controllerPort;
    }

    /// Sets the implementation to use from the next start on.
    public Member become(Kind next) {
        kind = next;
        return this;
    }

    /// Starts the node and waits for startup to complete, which requires a quorum.
    public Member start() {
        launch();
        node.awaitStarted();
        return this;
    }

    /// Starts the node without waiting.
    public Member launch() {
        node.launch(kind);
        return this;
    }

    /// Sends SIGTERM and asserts a clean shutdown.
    public Member stop() {
        node.stop();
        return this;
    }

    /// Sends SIGKILL.
    public Member kill() {
        node.kill();
        return this;
    }

    /// Sends SIGSTOP. The node keeps its connections open but does not respond.
    public void pause() {
        node.process().pause();
    }

    /// Sends SIGCONT.
    public void resume() {
        node.process().resume();
    }

    @Override
    public String toString() {
        return kind + " node " + id;
    }
}
