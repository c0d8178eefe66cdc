#!/bin/bash
# node.sh runs a Kubernetes node in namespaces and cgroups of its own. See README.md.
#
#   node.sh test [FLAG...]    runs the tests. Unless the node is up, it also does all of the following
#   node.sh up                installs what is missing, starts the node, and builds the images
#   node.sh image             builds the image of the working tree again
#   node.sh in COMMAND...     runs a command inside, such as kubectl, helm, helm3 or curl
#   node.sh down              stops the node, and deletes its files
set -euo pipefail
self=$(realpath "$0")
root=${self%/test/pods/node.sh}
node=/var/tmp/evenkeel-node
tools=$root/bin/node
# This is the commit of the release from which the tests upgrade.
previous=$(sed -n 's/.*previousRelease *= "\(.*\)"/\1/p' "$root/test/acceptance/upgrade_test.go")

skip() {
	echo "$1"
	exit 77
}

check_host() {
	[ "$(uname -sm)" = "Linux x86_64" ] && [ "$(id -u)" = 0 ] || skip "needs root on Linux for x86-64"
	[ -d /sys/fs/cgroup/memory ] || skip "needs cgroup v1"
	command -v apt-get >/dev/null || skip "needs Debian"
	command -v micromamba >/dev/null || skip "needs micromamba to install Kubernetes and Helm"
	unshare --net --pid --cgroup --mount-proc --kill-child ip link add br0 type bridge || skip "needs namespaces and iproute2"
}

conda() { micromamba create --quiet --yes --override-channels --channel conda-forge --prefix "$@" >/dev/null; }

install_tools() {
	if [ -e "$tools/complete" ] && type buildah /usr/sbin/iptables >/dev/null 2>&1; then
		return
	fi
	rm -rf "$tools"
	apt-get -qq -o DPkg::Lock::Timeout=600 update
	apt-get -qq -o DPkg::Lock::Timeout=600 install -y --no-install-recommends buildah iptables >/dev/null
	conda "$tools" kubernetes-server=1.34 kubernetes-node=1.34 kubernetes-client=1.34 kubernetes-helm=4 etcd coredns
	# conda-forge lacks the latest Helm 3.
	GOBIN=$tools/helm3/bin go install helm.sh/helm/v3/cmd/helm@v3.22.2
	ln -s ../helm3/bin/helm "$tools/bin/helm3"
	# These are only unpacked, because containerd would start a service, and busybox-static would replace a package.
	(cd "$tools" && apt-get -qq -o APT::Sandbox::User=root download containerd runc containernetworking-plugins busybox-static)
	for package in "$tools"/*.deb; do
		dpkg --extract "$package" "$tools/debian"
	done
	touch "$tools/complete"
}

is_up() { [ -s $node/pid ] && grep -qs '/evenkeel-node$' "/proc/$(cat $node/pid)/cgroup"; }

# create_cgroups creates children of the caller's cgroups, so that the caller's limits still apply.
create_cgroups() {
	while IFS=: read -r _ controller path; do
		controller=${controller#name=}
		parent=/sys/fs/cgroup/${controller:-unified}${path%/}
		echo "$parent/evenkeel-node" >>$node/cgroups
		mkdir "$parent/evenkeel-node"
		if [ "$controller" = cpuset ]; then
			cp "$parent"/cpuset.{cpus,mems} "$parent/evenkeel-node"
		fi
	done </proc/self/cgroup
}

# confined COMMAND...: replaces the shell by a command in the node's cgroups, without the caller's environment.
confined() {
	while read -r cgroup; do
		echo $BASHPID >"$cgroup/cgroup.procs"
	done <$node/cgroups
	exec env -i LANG=C.UTF-8 HOME=$node/home TMPDIR=$node/tmp KUBECONFIG=$node/kubeconfig \
		TEST_NODE=$node TEST_TOOLS="$tools" PATH="$tools/bin:$tools/debian/usr/bin:$tools/debian/usr/sbin:$PATH:/usr/sbin" "$@"
}

inside() (
	is_up || { echo "The node is not running. Start it with: $0 up" >&2; exit 1; }
	confined nsenter --target "$(cat $node/pid)" --net --mount --pid --uts --ipc --cgroup env --chdir="$PWD" "$@"
)

start() {
	mkdir $node || { echo "Remove the old node with: $0 down" >&2; exit 1; }
	create_cgroups
	(confined setsid unshare --net --mount --pid --uts --ipc --cgroup --mount-proc --kill-child \
		"$root/test/pods/node/init.sh") >$node/init.log 2>&1 </dev/null &
	disown
	until [ -e $node/ready ]; do
		kill -0 $! 2>/dev/null || { tail $node/init.log $node/log/*.log >&2; exit 1; }
		sleep 1
	done
	pgrep --parent $! >$node/pid
}

# build DIRECTORY TAG: builds a Dockerfile. The node has no network, so it gets modules and packages from Go's caches.
build() (
	cd "$1"
	go mod download
	CGO_ENABLED=0 go build -trimpath -o /dev/null .
	inside "$root/test/pods/node/images.sh" evenkeel "$2" "$(go env GOROOT)" "$(go env GOMODCACHE)" "$(go env GOCACHE)"
)

up() {
	install_tools
	start
	mkdir $node/previous
	git -C "$root" archive "$previous" | tar -x -C $node/previous
	build "$root" next
	build $node/previous previous
	echo "The node is ready after $SECONDS s."
}

down() {
	[ -e $node ] || return 0
	touch $node/cgroups
	# Only the node's processes are in its cgroups. Its mounts and interfaces disappear with the last of them.
	while read -r cgroup; do
		for _ in $(seq 120); do
			[ -d "$cgroup" ] || continue 2
			xargs --no-run-if-empty kill -KILL <"$cgroup/cgroup.procs" 2>/dev/null || true
			find "$cgroup" -depth -type d -delete 2>/dev/null || sleep 1
		done
		echo "$cgroup is still in use." >&2
		return 1
	done <$node/cgroups
	rm -rf --one-file-system $node
}

run_tests() {
	cd "$root"
	if ! is_up; then
		check_host
		[ ! -e $node ] || { echo "A node is starting, or was left behind. Remove it with: $0 down" >&2; exit 1; }
		trap down EXIT
		up
	fi
	go run ./test/testbed/cmd fetch kafka-4.4.0 >/dev/null
	cache=${EVENKEEL_TESTBED_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/evenkeel/testbed}
	go test -tags verify -vet off -count 1 -timeout 2h -v -exec "'$self' in env 'EVENKEEL_TESTBED_CACHE=$cache'" ./test/pods "$@"
}

case ${1:-} in
test) run_tests "${@:2}" ;;
up) check_host && up ;;
image) build "$root" next ;;
in) inside "${@:2}" ;;
down) down ;;
*) sed -n '2,8s/^# \?//p' "$self" >&2 && exit 2 ;;
esac
