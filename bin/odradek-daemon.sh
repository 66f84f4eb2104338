# shellcheck shell=bash
# Sourced by kafka-run-class.sh for -daemon: starts a process in the background.
#
#   odradek_daemon <output file> <marker file or ''> <command>...
#
# A node deletes the marker file once it holds its directories and ports. If it exits before that, this function prints its
# output and returns its status. The output of a process that is still running is never overwritten.

# Maximum wait, in steps of 50 ms. After that the node is probably recovering its logs, and the start counts as successful, as
# in Kafka.
odradek_daemon_steps=300

# Sets `writer` to the ID of a process whose standard output is the file, or to nothing.
odradek_find_writer() {
  local descriptor
  writer=
  if [ -d "/proc/$$/fd" ]; then
    for descriptor in /proc/[0-9]*/fd/1; do
      [ "$descriptor" -ef "$1" ] || continue
      writer=${descriptor#/proc/} writer=${writer%%/*}
      # The caller may have redirected this script to the same file.
      [ "$writer" != $$ ] && return
      writer=
    done
  elif command -v lsof >/dev/null; then
    writer=$(lsof -t -a -d 1 -- "$1" 2>/dev/null | grep -vx $$ | head -n 1)
  fi
}

odradek_daemon() {
  local out=$1 marker=$2 target_file=$1 writer='' pid step=0 status=0
  shift 2
  [ -f "$out" ] && odradek_find_writer "$out"
  [ -z "$writer" ] || target_file=$out.$$
  [ -z "$marker" ] || : >"$marker"
  # Equivalent to nohup, which is not installed everywhere.
  { trap '' HUP; exec "$@"; } >"$target_file" 2>&1 </dev/null &
  pid=$!

  while [ -e "$marker" ] && [ $((step += 1)) -le $odradek_daemon_steps ]; do
    if ! kill -0 "$pid" 2>/dev/null; then
      wait "$pid" || status=$?
      [ -f "$target_file" ] && tail -n 20 "$target_file" >&2
      [ -z "$writer" ] || rm -f "$target_file"
      rm -f "$marker"
      return "$status"
    fi
    sleep 0.05
  done
  [ -z "$marker" ] || rm -f "$marker"

  # Two processes share LOG_DIR. As in Kafka, the usual name belongs to the newer one.
  if [ -n "$writer" ]; then
    mv "$out" "$out.$writer" && mv "$target_file" "$out"
    echo "Process $writer was writing to $out; its output continues in $out.$writer"
  fi
}
