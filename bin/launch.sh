# Sourced by the commands here and in cli/bin, which set $entry and $root. It replaces the shell with
# Node 26, so signals and exit codes pass through, whichever Node version the host has.

. "$root/bin/find-node.sh"

# Printed hints use it when the command is not on PATH.
export RADONDB_STARTED_AS="$0"
exec "$node" --conditions=@radondb/source --disable-warning=ExperimentalWarning \
  --require="$root/bin/installed.cjs" "$root/bin/start.cjs" "$entry" "$@"
