# shellcheck shell=bash
# Completes tusk, hdfs, hadoop, yarn and mapred in bash. Commands and options are read off the programs' own help.

# Prints what may follow the words of a command line, one a line. The last word is the one being typed.
_tusk_candidates() {
  local program=("$1") current=${!#} names command
  # The command may be Hadoop's, or the yarn of Node.js.
  [ -x "$(dirname "$(readlink -f "$(command -v "$1")")")/tusk" ] || return 0
  shift
  if [ "$1" = --config ]; then
    [ $# -gt 2 ] || return 0
    program+=("$1" "$2")
    shift 2
  fi
  names=$("${program[@]}" help | awk '/^daemons/ { daemons = 1 } !/^  / { next }
    daemons { for (i = 1; i <= NF; i++) print $i; next } { $0 = substr($0, 3, 24); $1 = $1; print }')
  if [ $# = 1 ]; then
    printf '%s\n' "$names" help version --config | cut -d ' ' -f 1
  elif [[ $1 =~ ^d?fs$ && $current = /* && ! $2 =~ ^-(put|copyFromLocal|moveFromLocal|appendToFile)$ ]]; then
    timeout 2 "${program[@]}" dfs -stat '%F %n' "$current*" 2>/dev/null |
      folder=${current%/*}/ awk '{ end = /^directory/ ? "/" : ""; sub(/^(directory|regular file) /, "")
                                   print ENVIRON["folder"] $0 end }'
  elif [[ $current = -* ]]; then
    read -ra command < <(grep -xF -e "$1" -e "$1 $2" <<<"$names") || return 0
    "${program[@]}" "${command[@]}" -help 2>&1 | grep -oE '(^|[][ |	])--?[A-Za-z][A-Za-z-]*' | sed 's/^[^-]//'
  elif [[ $# = 2 && $1 =~ ^(cluster|chaos)$ ]]; then
    "${program[@]}" "$1" -help | sed -nE "s/^(usage:)? +[a-z]+ $1 ([a-z]+).*/\2/p"
  elif [ $# = 2 ]; then
    group=$1 awk '$1 == ENVIRON["group"] && NF == 2 { print $2 }' <<<"$names"
  fi | sort -u
}

_tusk_complete() {
  local word
  COMPREPLY=()
  # Not by compgen -W, which would expand what stands in the names of files.
  while IFS= read -r word; do
    if [[ $word = "${COMP_WORDS[COMP_CWORD]}"* ]]; then
      printf -v word %q "$word"
      COMPREPLY+=("$word")
    fi
  done < <(_tusk_candidates "${COMP_WORDS[@]:0:COMP_CWORD+1}")
  if [[ ${COMPREPLY[0]:-} = */ ]]; then compopt -o nospace 2>/dev/null || true; fi
}

complete -o default -F _tusk_complete tusk hdfs hadoop yarn mapred
