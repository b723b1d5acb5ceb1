# shellcheck shell=bash
# Sourced. Puts the compiler and libraries from conda-forge on the PATH, if install_deps.sh has installed them.
#
# Sets $toolchain to their folder. It is outside the sources, because programs that were built with it load their
# libraries from there, also after pip has removed its clone. Each version of environment.yml has its own folder.
toolchain_version=$(sha256sum <"$(dirname "${BASH_SOURCE[0]}")/../environment.yml" | cut -c 1-8)
toolchain=${XDG_DATA_HOME:-$HOME/.local/share}/tusk/toolchain-$toolchain_version
uses_conda() { [ "${TUSK_TOOLCHAIN:-conda}" = conda ] && [ -e "$toolchain/complete" ]; }
if uses_conda; then export PATH=$toolchain/bin:$PATH; fi
