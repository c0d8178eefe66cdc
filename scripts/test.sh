#!/bin/bash
# test.sh: runs the tests that every change must pass. It prints a line every half minute.
set -uo pipefail
cd "$(dirname "$0")/.."

# The race detector makes tests five times as slow. Here it checks the packages with the most concurrency,
# and the binary on real clusters. make verify checks everything with it.
concurrent="./alerts/notify ./collectors/poll ./exporter ./exporter/alerting ./exporter/report ./exporter/state ./exporter/watch
	./internal/kafka ./internal/probe ./internal/rebalance ./internal/zookeeper"
# These tests of the same packages run without it.
simulations='Test(AlertScenes|Weeks|Model|ShortLivedGroups)'
# The race detector would sleep for a second at each exit.
export GORACE=atexit_sleep_ms=0
# Git refuses to read the repository of another user.
export GOFLAGS="$(go env GOFLAGS 2>/dev/null) -buildvcs=false"

# Builds with the race detector leave out data for debuggers, and do not optimize the largest libraries. The other
# builds keep Go's defaults, so that they share the cache with make demo and go test.
lean="$GOFLAGS -ldflags=-w -gcflags=all=-dwarf=false"
for library in github.com/{aws,IBM,jcmturner,twmb,yuin} go.opentelemetry.io google.golang.org; do
	lean="$lean '-gcflags=$library/...=-dwarf=false -N -l'"
done
# The compiler and the linker are a third faster with less garbage collection. Tests keep the default.
export GOGC=400

# run leaves go vet to make lint.
run() {
	go test -json -tags cluster -exec 'env GOGC=100' -vet off -timeout 30m "$@" || status=1
}

tests() {
	status=0
	run $others
	run -run "^$simulations\$" $(grep -rlE --include '*_test.go' "^func $simulations\(" . | xargs -n 1 dirname | sort -u)
	GOFLAGS=$lean run -race -skip "^$simulations\$" $concurrent
	# Real clusters come last and alone. They inherit GOFLAGS to build the binary with the race detector.
	GOFLAGS=$lean run -gcflags=all= -gcflags='github.com/chromedp/...=-N -l' -count 1 -parallel 3 ./test/acceptance
	return $status
}

heartbeat() {
	while sleep 30 >/dev/null 2>&1 && kill -0 $$ 2>/dev/null; do
		printf 'Still running after %d:%02d ...\n' $((SECONDS / 60)) $((SECONDS % 60))
	done
}

echo "On 2 cores, this takes about 6 minutes, or 12 the first time."
heartbeat &
trap "kill $!" EXIT
# Compile while packages and jars are downloaded. Errors are left to the later builds, since gcc may still be missing.
go build ./test/testbed 2>/dev/null &
build=$!
./scripts/setup.sh test || { kill $build 2>/dev/null; exit 1; }
echo "Compiling, and fetching missing jars ..."
wait $build
go run ./test/testbed/cmd fetch kafka-0.9.0.1 kafka-4.4.0 kafka-tools-4.4.0 zookeeper-3.4.6 zookeeper-3.8.6 >/dev/null &
fetch=$!
GOFLAGS=$lean go build -race ./internal/cli
built=$?
wait $fetch && [ $built = 0 ] || exit 1
others=$(go list ./... | grep -vxF "$(go list $concurrent ./test/acceptance)") || exit
export -f run tests
export concurrent lean others simulations
go run gotest.tools/gotestsum@v1.13.0 --format pkgname --format-hide-empty-pkg --raw-command -- "$BASH" -c tests || {
	echo "The tests have failed; see above." >&2
	exit 1
}
