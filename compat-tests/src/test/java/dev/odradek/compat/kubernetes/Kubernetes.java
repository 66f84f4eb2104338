package dev.odradek.compat.kubernetes;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.CondaTools;
import dev.odradek.compat.harness.Folders;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Machine;
import dev.odradek.compat.harness.Page;
import dev.odradek.compat.harness.Requirement;
import dev.odradek.compat.harness.StockTool;
import dev.odradek.compat.start.Image;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;

/// A shell beside the Kubernetes cluster of `cluster.sh`. In it, `kubectl` and `helm` reach the
/// cluster, `outside` runs a program on the nodes' network, `client` runs one in a pod, and
/// `$resources` is the directory of that script.
final class Kubernetes implements AutoCloseable {
    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(12);

    private final Machine shell;
    private final Path directory;

    private Kubernetes(Machine shell, Path directory) {
        this.shell = shell;
        this.directory = directory;
    }

    /// Starts the cluster, with the image of this checkout on every node.
    ///
    /// @param name names the directory that keeps the logs of the shell and of all servers and pods
    static Kubernetes start(String name) {
        if (!System.getProperty("user.name").equals("root")) {
            Requirement.skip("a kubelet needs root");
        }
        var environment =
                new HashMap<>(
                        CondaTools.KUBERNETES.require(
                                "helm", "kubelet", "kube-apiserver", "etcd", "coredns"));
        Requirement.program("containerd", "containerd");
        Requirement.program("iptables", "iptables");
        if (!Files.exists(Path.of("/usr/lib/cni/bridge"))) {
            Requirement.missing("CNI plug-ins", "apt-get install containernetworking-plugins");
        }
        environment.put("archive", Image.archive().toString());
        environment.put("checkout", Home.checkout().toString());
        Path directory = Home.work().resolve("kubernetes-" + name);
        Folders.deleteTree(directory);
        var kubernetes =
                new Kubernetes(Machine.start(directory, environment, COMMAND_TIMEOUT), directory);
        // A failed command exits the shell. Without the trap, that would kill the cluster before it
        // has deleted its containers.
        kubernetes.run(
                """
                resources=$checkout/compat-tests/src/test/resources/kubernetes
                ln -s "$checkout/package" package
                mkdir cluster
                export KUBECONFIG=$PWD/cluster/kubeconfig
                env -C cluster unshare --net --mount --pid --fork --kill-child --mount-proc \\
                  bash "$resources/cluster.sh" "$archive" >cluster.log 2>&1 &
                cluster_pid=$!
                trap 'touch cluster/stop; wait $cluster_pid' EXIT
                outside() { nsenter --target $cluster_pid --net "$@"; }
                kubectl() { outside kubectl "$@"; }
                helm() { outside helm "$@"; }
                client() { kubectl exec -i client -- "$@"; }
                until grep -qx ready cluster.log; do kill -0 $cluster_pid || { cat cluster.log; false; }; sleep 1; done
                """);
        return kubernetes;
    }

    /// Runs commands, each of which must succeed.
    void run(String commands) {
        shell.succeeds(commands);
    }

    /// Returns the output of a command that must succeed.
    String output(String command) {
        return attempt(command).succeeded().strip();
    }

    StockTool.Result attempt(String command) {
        return shell.type(command);
    }

    /// Repeats a command until it prints the text.
    void await(String command, String text) {
        Await.until(command, () -> attempt(command).output(), output -> output.contains(text));
    }

    /// Deletes pods and waits until they are gone. It compares UIDs, because a StatefulSet reuses
    /// the names, and kubectl's own wait does not always return then.
    void deletePods(String selector) {
        String list =
                "kubectl get pod %s --ignore-not-found --no-headers -o custom-columns=UID:.metadata.uid"
                        .formatted(selector);
        List<String> deleted = output(list).lines().toList();
        run("kubectl delete pod %s --ignore-not-found --wait=false".formatted(selector));
        Await.within(COMMAND_TIMEOUT)
                .until(
                        "the deletion of " + deleted,
                        () -> output(list),
                        uids -> uids.lines().noneMatch(deleted::contains));
    }

    void follow(List<String> blocks) {
        blocks.forEach(block -> Page.follow(block, shell));
    }

    /// Starts the pod for the shell's `client` function in the current namespace.
    void startClient() {
        run(
                """
                version=$(sed -n 's/^appVersion: //p' "$checkout/package/helm/odradek/Chart.yaml")
                sed "s/IMAGE/odradek:$version/" "$resources/client.yaml" | kubectl create -f -
                kubectl wait --for=condition=Ready pod/client --timeout=5m
                """);
    }

    /// Stops the cluster without the shell, which may have exited or still be running a command.
    @Override
    public void close() throws IOException {
        try (shell) {
            Files.writeString(directory.resolve("cluster/stop"), "");
            Await.until("the cluster to stop", this::log, log -> log.contains("stopped"));
        }
    }

    private List<String> log() {
        try {
            return Files.readAllLines(directory.resolve("cluster.log"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
