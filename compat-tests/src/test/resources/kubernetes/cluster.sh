#!/usr/bin/env bash
# cluster.sh <image archive>: runs a Kubernetes cluster in the current directory until the file `stop` appears there. It has three
# nodes in three zones, each with its own kubelet and containerd, and local volumes.
#
# Run it as root in new network, mount and PID namespaces. It prints "ready" when the file `kubeconfig` can be used from within
# that network namespace, and "stopped" when its containers have been deleted.
set -euo pipefail
archive=$1
work=$PWD
api=10.200.0.1
dns=10.200.0.53
nodes=(1 2 3)
volumes_per_node=20
export KUBECONFIG=$work/kubeconfig PATH=$PATH:/usr/sbin

await() {
  local deadline=$((SECONDS + 300))
  until "$@" >await.log 2>&1; do
    [ $SECONDS -lt $deadline ] || { echo "Timed out: $*" && cat await.log && exit 1; }
    sleep 1
  done
}

isolate() {
  [ $$ = 1 ] || { echo "Run this script in its own namespaces" && exit 1; }
  mount -t tmpfs none /run
  # A kubelet would change these parameters for the whole machine, so it gets private copies.
  for parameter in vm/{overcommit_memory,panic_on_oom} kernel/{panic,panic_on_oops,keys/root_maxkeys,keys/root_maxbytes}; do
    cat "/proc/sys/$parameter" >"/run/${parameter##*/}"
    mount --bind "/run/${parameter##*/}" "/proc/sys/$parameter"
  done
  ip link set lo up
  for address in $api $dns 10.200.0.1{1,2,3}; do ip address add "$address/32" dev lo; done
  ip route add 10.96.0.0/16 dev lo src $api
  echo 1 >/proc/sys/net/ipv4/ip_forward
}

start_control_plane() {
  local token
  token=$(openssl rand -hex 16)
  echo "$token,admin,admin,system:masters" >tokens.csv
  openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=kubernetes -addext "subjectAltName=IP:$api,IP:10.96.0.1" \
    -keyout api.key -out api.crt 2>openssl.log
  kubectl config set-cluster test --server=https://$api:6443 --certificate-authority="$work/api.crt"
  kubectl config set-credentials admin --token="$token"
  kubectl config set-context test --cluster=test --user=admin
  kubectl config use-context test

  etcd --data-dir etcd --unsafe-no-fsync >etcd.log 2>&1 &
  kube-apiserver --etcd-servers=http://127.0.0.1:2379 --bind-address=$api --advertise-address=$api \
    --tls-cert-file=api.crt --tls-private-key-file=api.key --token-auth-file=tokens.csv --authorization-mode=RBAC \
    --service-account-issuer=https://kubernetes.default.svc --service-account-key-file=api.crt \
    --service-account-signing-key-file=api.key --service-cluster-ip-range=10.96.0.0/16 \
    --kubelet-preferred-address-types=InternalIP --feature-gates=PodTopologyLabelsAdmission=true >apiserver.log 2>&1 &
  await kubectl get --raw /readyz

  local options=(--kubeconfig="$KUBECONFIG" --leader-elect=false --secure-port=0)
  kube-controller-manager "${options[@]}" --root-ca-file=api.crt --service-account-private-key-file=api.key \
    >controller-manager.log 2>&1 &
  kube-scheduler "${options[@]}" >scheduler.log 2>&1 &
  # The connection tracking limits belong to the whole machine, so they are left alone.
  kube-proxy --kubeconfig="$KUBECONFIG" --hostname-override=node-1 --cluster-cidr=10.244.0.0/16 --conntrack-max-per-core=0 \
    --oom-score-adj=0 >proxy.log 2>&1 &
  # The times to live are those of a cluster that kubeadm sets up.
  cat >Corefile <<END
.:53 {
  bind $dns
  kubernetes cluster.local {
    kubeconfig $KUBECONFIG test
    ttl 30
  }
  cache 30
}
END
  coredns >coredns.log 2>&1 &
}

# run_node <number>: runs in its own mount namespace, because containerd and the kubelet use some fixed paths.
run_node() {
  local home=$work/node-$1
  mkdir -p "$home"/{cni,lib,log}
  cd "$home"
  mount --bind lib /var/lib
  mount --bind log /var/log
  mount --make-rshared /
  cat >cni/pods.conflist <<END
{"cniVersion": "1.0.0", "name": "pods", "plugins": [{"type": "bridge", "bridge": "pods$1", "isDefaultGateway": true,
  "hairpinMode": true, "ipam": {"type": "host-local", "subnet": "10.244.$1.0/24"}}]}
END
  cat >containerd.toml <<END
version = 2
state = "/run/node-$1"
disabled_plugins = ["io.containerd.internal.v1.opt"]
grpc.address = "/run/node-$1.sock"
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/sandbox:1"
restrict_oom_score_adj = true
cni = { bin_dir = "/usr/lib/cni", conf_dir = "$home/cni" }
END
  cat >kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
address: 10.200.0.1$1
healthzPort: 0
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
containerRuntimeEndpoint: unix:///run/node-$1.sock
clusterDNS: [$dns]
clusterDomain: cluster.local
resolvConf: ""
cgroupsPerQOS: false
enforceNodeAllocatable: []
failCgroupV1: false
failSwapOn: false
oomScoreAdj: 0
evictionHard: {memory.available: 1Mi}
imageGCHighThresholdPercent: 100
syncFrequency: 10s
END
  containerd --config containerd.toml >containerd.log 2>&1 &
  await ctr -a "/run/node-$1.sock" version
  for image in "$archive" "$work/sandbox.tar"; do ctr -a "/run/node-$1.sock" -n k8s.io images import "$image"; done
  exec kubelet --config kubelet.yaml --kubeconfig "$KUBECONFIG" --hostname-override "node-$1" --node-ip "10.200.0.1$1" \
    --node-labels "topology.kubernetes.io/zone=zone-$1" >kubelet.log 2>&1
}

# The sandbox image holds only a program that waits.
build_sandbox_image() {
  mkdir -p sandbox/root
  echo 'int pause(void); int main(void) { pause(); }' | cc -static -x c -o sandbox/root/pause -
  tar -C sandbox/root -cf sandbox/layer.tar pause
  printf '{"architecture":"%s","os":"linux","config":{"Entrypoint":["/pause"]},"rootfs":{"type":"layers","diff_ids":["sha256:%s"]}}' \
    "$(dpkg --print-architecture)" "$(sha256sum <sandbox/layer.tar | cut -c1-64)" >sandbox/config.json
  echo '[{"Config":"config.json","RepoTags":["localhost/sandbox:1"],"Layers":["layer.tar"]}]' >sandbox/manifest.json
  tar -C sandbox -cf sandbox.tar manifest.json config.json layer.tar
}

volumes() {
  cat <<END
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: local, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
provisioner: kubernetes.io/no-provisioner
volumeBindingMode: WaitForFirstConsumer
END
  for node in "${nodes[@]}"; do
    for volume in $(seq $volumes_per_node); do
      mkdir -p "volumes/$node-$volume"
      cat <<END
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: volume-$node-$volume}
spec:
  storageClassName: local
  capacity: {storage: 1Ti}
  accessModes: [ReadWriteOnce]
  local: {path: "$work/volumes/$node-$volume"}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [node-$node]}]}]}}
END
    done
  done
}

# The processes exit with the PID namespace, but the containers' control groups would outlive it.
delete_containers() {
  kill "${kubelets[@]}" || true
  for node in "${nodes[@]}"; do
    ctr -a "/run/node-$node.sock" -n k8s.io tasks list -q | xargs -r ctr -a "/run/node-$node.sock" -n k8s.io tasks delete -f || true
  done
  echo stopped
}

isolate
build_sandbox_image
start_control_plane
export -f await run_node
export archive work dns
kubelets=()
trap delete_containers EXIT
for node in "${nodes[@]}"; do
  unshare --mount bash -euc "run_node $node" &
  kubelets+=($!)
done
volumes | kubectl create -f -
await kubectl wait --for=condition=Ready node/node-{1,2,3}
echo ready
until [ -e stop ]; do sleep 1; done
