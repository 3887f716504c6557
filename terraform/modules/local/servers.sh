#!/usr/bin/env bash
# Manages the processes of the local module. The argument names the step; its inputs are environment variables.
# shellcheck disable=SC2153
set -euo pipefail
umask 077

# After a reboot the pid may belong to another program, so the command line must match too.
running() { [ -f "$1/pid" ] && [[ $(ps -ww -o args= -p "$(< "$1/pid")") == *"$1/graticule.conf"* ]]; }

start() (
  set -m # its own process group, so that interrupting Terraform does not stop it
  # shellcheck source=/dev/null
  . "$1/environment"
  NEO4J_AUTH_FILE=$1/auth NEO4J_server_cluster_secret_FILE=$1/secret \
    nohup "$BINARY" server --config "$1/graticule.conf" --data "$1/data" < /dev/null >> "$1/server.log" 2>&1 &
  echo $! > "$1/pid"
  cp "$1/revision" "$1/revision.running"
  cp "$1/http" "$1/http.running"
)

stop() {
  local deadline=$((SECONDS + 60))
  if running "$1"; then kill "$(< "$1/pid")"; fi
  while running "$1"; do
    if ((SECONDS > deadline)); then kill -KILL "$(< "$1/pid")"; fi
    sleep 0.1
  done
}

# await_health FLAG...: waits for all servers, and gives up at once if one has exited.
await_health() {
  local name reason addresses=() deadline=$((SECONDS + 300))
  for name in $NAMES; do addresses+=("$(< "$DIRECTORY/$name/http.running")"); done
  until reason=$("$BINARY" health --wait 3s "$@" "${addresses[@]}" 2>&1); do
    for name in $NAMES; do
      running "$DIRECTORY/$name" || fail "$name has exited: $(tail -n 5 "$DIRECTORY/$name/server.log")"
    done
    ((SECONDS < deadline)) || fail "$reason"
  done
}

fail() {
  echo "$1" >&2
  exit 1
}

converge() {
  local name server bootstrap=true
  for name in $NAMES; do
    server=$DIRECTORY/$name
    if [ -d "$server/data" ]; then bootstrap=false; fi
    running "$server" || start "$server"
  done
  if $bootstrap; then NAMES=$PRIMARIES await_health --database "$DATABASE"; fi
  for name in $NAMES; do
    server=$DIRECTORY/$name
    if cmp -s "$server/revision" "$server/revision.running"; then continue; fi
    await_health --replicated
    echo "restarting $name"
    stop "$server"
    start "$server"
  done
  await_health --replicated
}

case $1 in
  create)
    mkdir -p "$SERVER"
    printf %s "$AUTH" > "$SERVER/auth"
    printf %s "$SECRET" > "$SERVER/secret"
    ;;
  configure)
    printf %s "$CONFIG" > "$SERVER/graticule.conf"
    printf %s "$ENVIRONMENT" > "$SERVER/environment"
    printf %s "$HTTP" > "$SERVER/http"
    printf '%s\n' "$BINARY_HASH" "$CONFIG" "$ENVIRONMENT" > "$SERVER/revision"
    ;;
  converge) converge ;;
  destroy)
    stop "$SERVER"
    rm -rf "${SERVER:?}"
    rmdir "$(dirname "$SERVER")" 2> /dev/null || true # succeeds for the last server
    ;;
esac
