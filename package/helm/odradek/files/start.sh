#!/usr/bin/env bash
# Derives the settings of this pod's node, formats new volumes, and starts the node.
set -o errexit -o nounset
run=/run/odradek
passwords=/etc/odradek/passwords
properties=$run/server.properties

fail() {
  echo "$*" >&2
  exit 1
}

ordinal=${POD_NAME##*-}
export KAFKA_NODE_ID=$((FIRST_NODE_ID + ordinal))
export KAFKA_PROCESS_ROLES='' KAFKA_LISTENERS='' KAFKA_ADVERTISED_LISTENERS=''

# listen <name> <port> [<advertised address>]
listen() {
  KAFKA_LISTENERS+=${KAFKA_LISTENERS:+,}$1://:$2
  KAFKA_ADVERTISED_LISTENERS+=${KAFKA_ADVERTISED_LISTENERS:+,}$1://${3:-$POD_NAME.$POD_DOMAIN:$2}
}

configure_roles() {
  if [ "$POOL_ROLE" = broker ]; then
    KAFKA_PROCESS_ROLES=broker
    listen CLIENT 9092
    listen REPLICATION 9091
  fi
  if [[ ,$KAFKA_CONTROLLER_QUORUM_VOTERS == *,"$KAFKA_NODE_ID"@* ]]; then
    KAFKA_PROCESS_ROLES+=${KAFKA_PROCESS_ROLES:+,}controller
    listen CONTROLLER 9093
  fi
}

configure_external_listener() {
  local host=${EXTERNAL_HOST//'{id}'/$KAFKA_NODE_ID}
  [[ $host != *:* ]] || host=[$host]
  listen EXTERNAL 9094 "$host:${EXTERNAL_PORT:-$((FIRST_EXTERNAL_PORT + 1 + ordinal))}"
}

configure_rack() {
  if [ -e $run/rack ]; then
    KAFKA_BROKER_RACK=$(<$run/rack)
    export KAFKA_BROKER_RACK
  elif [ -v POD_RACK ]; then
    [ -n "$POD_RACK" ] || fail "The pod $POD_NAME lacks the label in rack.label. Kubernetes copies it only from a labeled node," \
      "and only with the PodTopologyLabels admission plug-in: set rack.source to nodeLabel instead"
    export KAFKA_BROKER_RACK=$POD_RACK
  fi
}

# A key store is a single file, but the Secret has two. The node reloads the store when it changes.
update_key_store() {
  awk 1 /etc/odradek/tls/tls.{key,crt} >$run/keystore.new &&
    { cmp -s $run/keystore.{new,pem} || mv $run/keystore.{new,pem}; }
}

# These characters have a meaning in a JAAS entry or in --add-scram, which would silently change the password.
check_passwords() {
  local file password
  for file in "$passwords"/*; do
    IFS= read -r -d '' password <"$file" || true
    [[ -n $password && $password != *[[:cntrl:],\"\\]* ]] ||
      fail "The password of ${file##*/} is empty, or contains a line break, comma, double quote or backslash: change it in the Secret"
  done
}

# The secret settings come first, so that variables override them like all others.
write_properties() {
  local secret=/etc/odradek/secret-config/server.properties
  [ -e $secret ] || secret=/dev/null
  /etc/kafka/docker/configure $run/configured.properties
  cat $secret $run/configured.properties >$properties
}

# The image formats only if all directories are new, and creates no users. Passwords reach the tool through a pipe.
format_new_volumes() {
  local volume user
  for volume in /var/lib/odradek/*; do
    [ ! -e "$volume/log/meta.properties" ] || continue
    {
      printf '%s\n' --ignore-formatted "--config=$properties" "--cluster-id=$CLUSTER_ID"
      for user in ${SCRAM_USERS:-}; do
        printf '%s\n' --add-scram "SCRAM-SHA-512=[name=$user,password=$(<"$passwords/$user")]"
      done
    } | LOG_DIR=/tmp /opt/kafka/bin/kafka-storage.sh format @/dev/stdin
    return
  done
}

configure_roles
configure_rack
[ -z "${EXTERNAL_HOST:-}" ] || configure_external_listener
[ ! -d $passwords ] || check_passwords
if [ -d /etc/odradek/tls ]; then
  update_key_store
  while sleep 10; do update_key_store || true; done &
fi
write_properties
format_new_volumes
exec /etc/kafka/docker/launch $properties
