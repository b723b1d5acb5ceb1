#!/usr/bin/env bash
# Installs what Tusk needs, as far as it is missing: install_deps.sh [--build|--demo|--deep] [--dry-run|--no-apt|--list]
#   (nothing)   what building and testing need
#   --build     only what building a package needs
#   --demo      that, and a quicker linker
#   --deep      also what `./check --deep` needs: clang 22 for sanitizers, analysis and fuzzers
#   --dry-run   only says what is missing; exit code 1 when something is
#   --no-apt    names the apt-get command instead of running it
#   --list      prints the names of the Debian packages
# It uses apt-get and scripts/install_tools.sh, as root or with sudo. Without them it installs environment.yml from conda-forge, and
# scripts/toolchain.sh puts that on the PATH. TUSK_TOOLCHAIN=apt or conda overrides the choice.
set -euo pipefail
die() { echo "install_deps.sh: $*" >&2; exit 1; }
[ "$(uname -s)" = Linux ] || die "Tusk runs on Linux: use WSL2, or 'docker compose up' (docs/install.md)"
cd "$(dirname "$(readlink -f "$0")")/.."
. scripts/toolchain.sh

packages=(
  # what the compiler needs, and tools
  libc6-dev binutils ninja-build python3
  # inside protocols and messages
  protobuf-compiler libprotobuf-dev libgrpc++-dev protobuf-compiler-grpc
  # storage, sums and codecs
  libleveldb-dev libisal-dev liblz4-dev libzstd-dev libsnappy-dev zlib1g-dev libbz2-dev libxxhash-dev
  # unpacking of archives
  libarchive-dev liblzma-dev
  # network and security
  libssl-dev libkrb5-dev libboost-dev libboost-filesystem-dev
  # text, logs, configuration
  libspdlog-dev libpugixml-dev nlohmann-json3-dev libre2-dev libpcre2-dev
  # the build fetches cloudpickle and PySpark's client with these
  python3-pip ca-certificates
)
tools=(gcc cmake python)
testing=(git curl libgtest-dev libgmock-dev procps zsh zstd)
# A system that does not offer these does without them.
optional=(mold clang-format-22)

action=install
for option in "$@"; do
  case $option in
    --build) testing=() optional=() tools=(gcc cmake) ;;
    --demo) testing=() optional=(mold) ;;
    --deep) packages+=(clang-22 libclang-rt-22-dev llvm-22 debootstrap buildah iproute2 nftables) ;;
    --dry-run | --no-apt | --list) action=${option#--} ;;
    *) echo "install_deps.sh: unknown option $option" >&2; exit 2 ;;
  esac
done
packages+=("${testing[@]}")
# Like the stock clients, these come only where no check may be skipped.
if [ "${TUSK_REQUIRE_COMPAT:-0}" = 1 ] && [ ${#testing[@]} -gt 0 ]; then
  packages+=(chromium clang-tidy-22 krb5-kdc krb5-admin-server faketime iproute2 nftables "${optional[@]}")
  optional=()
fi
if [ "$action" = list ]; then
  echo "${packages[@]}" "${optional[@]}"
  exit 0
fi

# Systems older than Debian 12, which has glibc 2.36, offer libraries that are too old.
has_apt() {
  command -v apt-get >/dev/null && dpkg --compare-versions "$(getconf GNU_LIBC_VERSION | cut -d ' ' -f 2)" ge 2.36
}

has_root() {
  [ "$(id -u)" != 0 ] || return 0
  command -v sudo >/dev/null && { [[ " $(id -Gn) " =~ \ (sudo|admin|wheel)\  ]] || sudo -n true 2>/dev/null; }
}

not_installed() {  # PACKAGE...
  local package
  for package in "$@"; do
    [[ $(dpkg-query -W -f='${db:Status-Status} ' "$package" 2>/dev/null) == installed* ]] || echo "$package"
  done
}

missing_optional() {
  local package
  for package in $(not_installed "${optional[@]}"); do
    if [ -n "$(apt-cache show "$package" 2>/dev/null)" ]; then echo "$package"; fi
  done
}

install_with_apt() {
  if [ ${#missing[@]} = 0 ] && { [ "$action" != install ] || ! has_root || [ -z "$(missing_optional)" ]; }; then
    echo "All ${#packages[@]} packages are installed."
    return
  fi
  [ "$action" != no-apt ] || die "the build lacks packages; as root: $apt_command"
  [ ${#missing[@]} = 0 ] || echo "Missing: ${missing[*]}"
  [ "$action" = install ] || exit 1
  local as_root=()
  [ "$(id -u)" = 0 ] || as_root=(sudo)
  "${as_root[@]}" apt-get update -qq || die "apt-get update failed; TUSK_TOOLCHAIN=conda needs neither apt nor root"
  mapfile -t -O ${#missing[@]} missing < <(missing_optional)
  echo "Installing ${#missing[@]} packages with apt-get."
  # After an installation that was interrupted, apt-get refuses to work until dpkg has finished it.
  "${as_root[@]}" env DEBIAN_FRONTEND=noninteractive dpkg --configure --pending >/dev/null
  "${as_root[@]}" env DEBIAN_FRONTEND=noninteractive \
    apt-get install -y -qq --no-install-recommends "${missing[@]}" >/dev/null
}

# A shell often has conda only as a function, and then a variable names the program.
find_conda() {
  local program
  for program in micromamba mamba "${MAMBA_EXE:-}" conda "${CONDA_EXE:-}"; do
    if command -v "$program"; then return; fi
  done
  return 1
}

install_with_conda() {
  local conda said
  if [ "$action" = dry-run ]; then
    echo "Missing: ${missing[*]:-the packages of environment.yml}"
    exit 1
  fi
  conda=$(find_conda) || die "a compiler and libraries are needed: install micromamba, mamba or conda" \
    "(https://conda-forge.org/download), and run this again${missing[*]:+; or as root: $apt_command}"
  echo "Installing environment.yml with ${conda##*/} into $toolchain (2 GB). It prints nothing for some minutes."
  rm -rf "$toolchain"  # An interrupted installation cannot be continued.
  if ! said=$(CONDA_ALWAYS_YES=true MAMBA_ALWAYS_YES=true "$conda" env create -p "$toolchain" -f environment.yml 2>&1); then
    tail -n 20 <<<"$said" >&2
    die "${conda##*/} could not install environment.yml: the lines above say why"
  fi
  touch "$toolchain/complete"
}

if uses_conda; then
  echo "The compiler and the libraries are in $toolchain."
  exit 0
fi
missing=()
choice=conda
if has_apt; then
  mapfile -t missing < <(not_installed "${packages[@]}")
  mapfile -t missing_tools < <(bash scripts/install_tools.sh --list "${tools[@]}")
  if [ $((${#missing[@]} + ${#missing_tools[@]})) = 0 ] || has_root; then choice=apt; fi
fi
apt_command="apt-get update && apt-get install -y ${missing[*]}"
case ${TUSK_TOOLCHAIN:-$choice} in
  apt)
    has_apt || die "TUSK_TOOLCHAIN=apt needs Debian 12 or a newer relative: unset it"
    install_with_apt
    if [ ${#missing_tools[@]} -gt 0 ] && [ "$action" != install ]; then
      die "the build needs newer versions of these: ${missing_tools[*]}; run scripts/install_deps.sh --build"
    fi
    bash scripts/install_tools.sh "${tools[@]}"
    ;;
  conda) install_with_conda ;;
  *) die "TUSK_TOOLCHAIN is '$TUSK_TOOLCHAIN': set it to apt or conda, or unset it" ;;
esac
