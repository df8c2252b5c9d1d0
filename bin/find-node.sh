# Sourced with $root set. It sets $node to Node 24 or later, or exits with instructions.

# npm puts the Node of this package in the first place, or in the second if it hoists it.
for node in "$root/node_modules/.bin/node" "$root/../.bin/node" node; do
  case $("$node" --version 2>/dev/null) in
    v2[4-9].* | v[3-9][0-9].*) break ;;
    *) node= ;;
  esac
done
if [ -z "$node" ]; then
  echo "error: ${program:-${0##*/}} needs Node 24, and found it neither in $root/node_modules nor on PATH." >&2
  echo "On Linux (x64 or arm64, glibc), reinstall without --omit=optional; in a checkout, run npm ci." >&2
  echo "On any other system, install Node 24 or newer." >&2
  exit 1
fi
