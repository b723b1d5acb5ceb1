#!/bin/bash
# libtusk and the runner's library define nothing twice, and a built-in job needs no library of ours
# but libtusk. A second copy of a function would have its own static state, such as a registry.
# TIMEOUT: 30 s
. "$(dirname "$0")/../lib/cluster.sh"

# Inline functions and templates (W, V, u) are defined wherever they are used.
exported() { nm -D --defined-only "$TUSK_BIN/../lib/$1" | awk '$2 ~ /^[TDBR]$/ && $3 ~ /4tusk/ { print $3 }' | sort; }
exported libtusk.so >"$scratch/libtusk"
[ -s "$scratch/libtusk" ] || fail "libtusk exports nothing"
expect_equal "$(exported libtusk_runner.so | comm -12 - "$scratch/libtusk" | c++filt)" "" "defined in both libraries"

for program in "$TUSK_BIN"/examples/* "$TUSK_BIN/tusk-python"; do
  needed=$(readelf -d "$program" | sed -n 's/.*(NEEDED).*\[\(.*\)\]/\1/p')
  expect_contains "$needed" libtusk.so
  expect_equal "$(grep -vE '^(lib(tusk|c|m|stdc[+][+]|gcc_s|resolv)[.]so|ld-linux)' <<<"$needed" || true)" "" "$program needs"
done

# Packages do not carry libgcc_s, and that of Debian 12 and Ubuntu 22.04 is GCC 12's.
newer=$(readelf --version-info "$TUSK_BIN"/tusk* "$TUSK_BIN"/../lib/{,native/}*.so | grep -E 'Name: GCC_(1[3-9]|[2-9][0-9])[.]' || true)
expect_equal "$newer" "" "what is needed of a newer libgcc_s"
