#!/bin/bash
# apiserver.sh [FLAG...]: tests the chart and the manifests on a real Kubernetes API server, with
# Helm 3 and 4. It installs these into bin/kubernetes, and exits with 77 if it cannot run here.
set -eu
cd "$(dirname "$0")/../.."
tools=$PWD/bin/kubernetes

skip() {
	echo "$1"
	exit 77
}

# fetch DIRECTORY PACKAGE...
fetch() {
	prefix=$tools/$1
	shift
	[ ! -e "$prefix/complete" ] || return 0
	command -v micromamba >/dev/null || skip "micromamba is needed to install Kubernetes and Helm"
	micromamba create --quiet --yes --prefix "$prefix" --override-channels --channel conda-forge "$@" ||
		skip "could not install $* from conda-forge"
	touch "$prefix/complete"
}

[ "$(uname)" = Linux ] || skip "the Kubernetes API server needs Linux"
fetch server kubernetes-server=1.34 kubernetes-client=1.34 etcd
fetch helm3 kubernetes-helm=3
fetch helm4 kubernetes-helm=4
go test -C deploy/test -count 1 -timeout 1h -v -run '^TestAPIServer$' . -tools "$tools" "$@"
