#!/bin/bash
# stall.sh COMMAND...: runs tests as if the machine stalled. Every half minute, it suspends one of the servers
# that the command has started for five seconds. STALL_EVERY and STALL_FOR change the seconds. It requires Linux.
set -u
every=${STALL_EVERY:-30}
duration=${STALL_FOR:-5}

# servers prints the command's descendants that are servers, except for those that a test has frozen.
servers() {
	ps -eww -o pid=,ppid=,state=,args= | awk -v root=$$ '
		{ parent[$1] = $2 }
		$3 != "T" && / (kafka\.Kafka|[a-z.]*QuorumPeerMain|Ensemble) |--web\.listen-address=/ { server[$1] = $NF }
		END {
			for (pid in server) {
				for (p = pid; p in parent && p != root; p = parent[p]) {}
				if (p == root) print pid, server[pid]
			}
		}'
}

# resume leaves a server suspended if a test has frozen it meanwhile: the test's SIGSTOP is then pending.
resume() {
	pending=$(sed -n 's/^ShdPnd:\t//p' "/proc/$1/status" 2>/dev/null)
	((0x${pending:-0} >> ($(kill -l STOP) - 1) & 1)) || kill -CONT "$1" 2>/dev/null
}

stall() {
	while sleep $((every - duration)) >/dev/null 2>&1; do
		read -r pid name < <(servers | shuf -n 1) || continue
		kill -STOP "$pid" 2>/dev/null || continue
		echo "stall.sh: $(date +%T) suspended process $pid, $name"
		sleep "$duration"
		resume "$pid"
	done
}

stall >&2 &
trap "kill $!" EXIT
"$@"
