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
  if [ -s "$1/accepted-secret" ]; then export NEO4J_server_cluster_accepted__secret_FILE=$1/accepted-secret; fi
  if [ -s "$1/ldap-password" ]; then export NEO4J_dbms_security_ldap_authorization_system__password_FILE=$1/ldap-password; fi
  if [ -s "$1/provider-ca.crt" ]; then export NEO4J_dbms_security_provider__ca__file=$1/provider-ca.crt; fi
  if [ -s "$1/backup-identity" ]; then export NEO4J_dbms_backup_identity__file=$1/backup-identity; fi
  NEO4J_AUTH_FILE=$1/auth NEO4J_server_cluster_secret_FILE=$1/secret \
    nohup "$BINARY" server --config "$1/graticule.conf" --data "$1/data" < /dev/null >> "$1/server.log" 2>&1 &
  echo $! > "$1/pid"
  cp "$1/revision" "$1/revision.running"
  cp "$1/http" "$1/http.running"
  secrets "$1" > "$1/secrets.running"
)

secrets() { grep -hs . "$1/secret" "$1/accepted-secret" || true; }

stop() {
  local deadline=$((SECONDS + 60))
  if running "$1"; then kill "$(< "$1/pid")"; fi
  while running "$1"; do
    if ((SECONDS > deadline)); then kill -KILL "$(< "$1/pid")"; fi
    sleep 0.1
  done
}

delete() {
  stop "$1"
  rm -rf "${1:?}"
  rmdir "$(dirname "$1")" 2> /dev/null || true # succeeds for the last server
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

outdated() { ! cmp -s "$1/revision" "$1/revision.running"; }

# The mark stays until the cluster has been healthy again.
restart() {
  echo "restarting ${1##*/}"
  touch "$1/unsettled"
  stop "$1"
  start "$1"
}

# decommission deletes the servers in LEAVING, once the cluster has dropped them.
decommission() {
  local name names entry=$DIRECTORY/$ENTRY
  read -ra names <<< "$LEAVING"
  await_health --quorum
  "$BINARY" decommission --address "$(< "$entry/http.running")" --auth-file "$entry/auth" --wait 5m --missing-ok \
    --max-primaries "$MAX_PRIMARIES" --max-secondaries "$MAX_SECONDARIES" "${names[@]}"
  for name in $LEAVING; do delete "$DIRECTORY/$name"; done
}

converge() {
  local name server bootstrap=true
  touch "$DIRECTORY/$ENTRY/entry"
  for name in $NAMES $LEAVING; do
    server=$DIRECTORY/$name
    if [ -d "$server/data" ]; then bootstrap=false; fi
    if ! running "$server"; then
      if [ -f "$server/revision" ]; then start "$server"; fi
    elif [ -f "$server/unsettled" ] && outdated "$server"; then
      restart "$server" # a health check would include the fault that this revision may repair
    fi
  done
  if $bootstrap; then NAMES=$PRIMARIES await_health --database "$DATABASE"; fi
  if [ -n "$LEAVING" ]; then decommission; fi
  for name in $NAMES; do
    server=$DIRECTORY/$name
    outdated "$server" || continue
    if [ "$NAMES" != "$name" ] && [ -f "$server/secrets.running" ] && ! grep -qxFf "$server/secrets.running" <(secrets "$server"); then
      fail "$name would have no cluster secret in common with the others: set accepted_secret to the one in $server/secrets.running"
    fi
    settle
    restart "$server"
  done
  settle
}

settle() {
  local name
  await_health --replicated
  for name in $NAMES; do rm -f "$DIRECTORY/$name/unsettled"; done
}

case $1 in
  create) mkdir -p "$SERVER" ;;
  configure)
    printf %s "$OWNER" > "$SERVER/owner"
    printf %s "$AUTH" > "$SERVER/auth"
    printf %s "$SECRET" > "$SERVER/secret"
    printf %s "$ACCEPTED_SECRET" > "$SERVER/accepted-secret"
    printf %s "$LDAP_PASSWORD" > "$SERVER/ldap-password"
    printf %s "$PROVIDER_CA" > "$SERVER/provider-ca.crt"
    printf %s "$BACKUP_IDENTITY" > "$SERVER/backup-identity"
    printf %s "$CONFIG" > "$SERVER/graticule.conf"
    printf %s "$ENVIRONMENT" > "$SERVER/environment"
    printf %s "$HTTP" > "$SERVER/http"
    printf '%s\n' "$BINARY_HASH" "$CONFIG" "$ENVIRONMENT" "$SECRET" "$ACCEPTED_SECRET" > "$SERVER/revision"
    printf %s "$LDAP_PASSWORD" "$PROVIDER_CA" "$BACKUP_IDENTITY" >> "$SERVER/revision"
    ;;
  converge) converge ;;
  release) [ -f "$SERVER/owner" ] || delete "$SERVER" ;; # a folder of 0.2.0, which `destroy` would not find
  destroy)
    for owner in "$DIRECTORY"/*/owner; do
      if [ -f "$owner" ] && [ "$(< "$owner")" = "$OWNER" ]; then delete "$(dirname "$owner")"; fi
    done
    ;;
esac
