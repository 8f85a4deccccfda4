# run_tool COMMAND…   kiln's wrappers come first. A node without them reads the southbound as its chassis does.
run_tool() {
  PATH=/usr/local/bin:$PATH
  own=/etc/kiln/pki/ovn-controller
  [ -e /etc/kiln/ovn.env ] || case $1 in
    ovn-sbctl | ovn-trace)
      tool=$1
      shift
      remote=$(ovs-vsctl --timeout=10 get Open_vSwitch . external_ids:ovn-remote | tr -d '"')
      case $remote in *:16643*) set -- --no-leader-only "$@" ;; esac # a relay is never the leader
      set -- "$tool" "--db=$remote" \
        "--private-key=$own/key.pem" "--certificate=$own/cert.pem" --ca-cert=/etc/kiln/pki/ca.pem "$@"
      ;;
    ovn-nbctl)
      echo "this node has no access to the northbound database: choose a central node, or give this node a client certificate" >&2
      return 1
      ;;
  esac
  "$@"
}

# last_writer DATABASE-FILE WORD   the comment of the last transaction in its log that has the word: the tools put their
# command line there.
last_writer() { tail -c 20000000 -- "$1" | grep -aoE '"_comment":"([^"\\]|\\.)*' | grep -wF -- "$2" | tail -n 1 | cut -c 13-300; }
