# shellcheck shell=bash
# Sourced after cluster.sh by the tests of the packages. They pack the build that is under test, and compile nothing.
sources=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
TUSK_BUILD_DIR=$(cd "$TUSK_BIN/.." && pwd)
export TUSK_BUILD_DIR
compares_figures || { echo "SKIPPED: a build with a sanitizer is not packaged"; exit 77; }

# Runs a command and shows its output only when it fails. The output stays in $scratch/said.
quietly() { "$@" >"$scratch/said" 2>&1 || { cat "$scratch/said" >&2; fail "$*"; }; }

# Sets $tools to a folder with pip and uv, which are fetched once for each build folder, and $wheel to a new wheel.
make_wheel() {
  local home=$TUSK_BUILD_DIR/packaging-tools
  tools=$home/bin
  (
    flock 9
    [ -e "$home/ready" ] ||
      { python3 -m venv "$home" && "$tools/pip" install -q hatchling==1.27.0 uv && touch "$home/ready"; }
  ) 9>"$home.lock" || skip_unless_required "hatchling and uv cannot be installed"
  quietly "$tools/pip" wheel --no-build-isolation --no-index -w "$scratch/dist" "$sources"
  wheel=$(echo "$scratch"/dist/*.whl)
}

# Makes a Debian with nothing but its essential packages. It fetches further ones as this machine does.
bare_debian() {  # SUITE FOLDER
  quietly unshare --mount debootstrap --variant=minbase "$1" "$2"
  cp /etc/resolv.conf /etc/hosts "$2/etc/"
  cp /etc/apt/apt.conf.d/99* "$2/etc/apt/apt.conf.d/" 2>/dev/null || true
}
