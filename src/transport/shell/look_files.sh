# look_at_files MOST COUNT PATH…   what they are, and at most MOST bytes of each of the first COUNT
#
#     a letter for each: f, - where there is none, and ? for what is no regular file, as that could be endless
#     stat(1) of those that are there, a NUL, and head(1) -v
#
# The shell's own tests say that a file is not there, which most are not, without a process.
look_at_files() {
  most=$1
  count=$2
  shift 2
  for file; do
    if [ -f "$file" ]; then
      printf f
    elif [ -e "$file" ]; then
      printf '?'
    else
      printf -
    fi
  done
  echo
  stat -L --printf '%n\0%a\0%U\0%G\0%s\0' -- "$@" 2>/dev/null
  printf '\0'
  for file; do
    shift
    [ "$count" -gt 0 ] || continue
    count=$((count - 1))
    [ ! -f "$file" ] || set -- "$@" "$file"
  done
  [ $# = 0 ] || head -v -c "$most" -- "$@" 2>/dev/null
  true
}

# look_at_made_up_file PATH BYTES   stat(1) tells no size of what the kernel makes up while it is read (proc(5))
look_at_made_up_file() {
  [ -e "$1" ] || return 44
  head -c "$2" -- "$1"
}

# look_at_folder PATH
look_at_folder() {
  [ ! -e "$1" ] || { [ -r "$1" ] && [ -x "$1" ]; } || { echo "cannot list $1" >&2; return 1; }
  for file in "$1"/*; do [ ! -e "$file" ] || printf '%s\n' "${file##*/}"; done
}

# look_at_digests MARK PATH…   a line "SHA-256 MODE yes|no PATH" for each file, and each file in a directory
look_at_digests() {
  mark=$1
  shift
  for path; do
    [ ! -d "$path" ] || { [ -r "$path" ] && [ -x "$path" ]; } || { echo "cannot list $path" >&2; return 1; }
    for file in "$path" "$path"/*; do
      [ -f "$file" ] || continue
      digest=$(sha256sum <"$file") && mode=$(stat -L -c %a -- "$file") || return 1
      marked=no
      if [ -n "$mark" ] && grep -qIF -e "$mark" -- "$file"; then marked=yes; fi
      printf '%s %s %s %s\n' "${digest%% *}" "$mode" "$marked" "$file"
    done
  done
}
