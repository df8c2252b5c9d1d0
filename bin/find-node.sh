# Sourced with $root set. It sets $node to Node 26 or later, or exits with instructions.

# npm puts the Node of this package in the first place, or in the second if it hoists it.
for node in "$root/node_modules/.bin/node" "$root/../.bin/node" node; do
  case $("$node" --version 2>/dev/null) in
    v2[6-9].* | v[3-9][0-9].*) break ;;
    *) node= ;;
  esac
done
if [ -z "$node" ]; then
  echo "error: ${program:-${0##*/}} needs Node 26, and found it neither in $root/node_modules nor on PATH." >&2
  echo "On Linux (x64 or arm64, with glibc and libatomic), reinstall without --omit=optional; in a checkout, run npm ci." >&2
  echo "On any other system, install Node 26 or newer." >&2
  exit 1
fi
