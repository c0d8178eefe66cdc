#!/bin/bash
# test.sh: runs the tests that every change must pass. It prints a line every half minute.
set -uo pipefail
cd "$(dirname "$0")/.."

acceptance=./test/acceptance
# One set of flags, so that everything is compiled once.
flags="-race -tags cluster"
# The race detector makes these simulations five times as slow, so it checks them only in make verify.
simulations='Test(AlertScenes|Weeks|Cases|Seeds|Model|DisksThat[A-Za-z]*|RandomDisks)'
# The race detector would sleep for a second at each exit.
export GORACE=atexit_sleep_ms=0

# Without data for debuggers, the builds with the race detector take less time. Tests pass this on to their own builds.
lean="$(go env GOFLAGS 2>/dev/null) -gcflags=all=-dwarf=false"

# run leaves go vet to make lint.
run() {
	go test -json -vet off -timeout 30m "$@" || status=1
}

tests() {
	status=0
	GOFLAGS=$lean run $flags -skip "^$simulations\$" $packages
	run -tags cluster -run "^$simulations\$" $(grep -rlE --include '*_test.go' "^func $simulations\(" . | xargs -n 1 dirname | sort -u)
	# Real clusters come last and alone. Go would cache their result, because it does not know that they build the binary.
	GOFLAGS=$lean run $flags -count 1 -parallel 3 $acceptance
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
./scripts/setup.sh test || exit
echo "Compiling, and fetching missing jars ..."
# Tests would fetch the jars, too, but then nothing would compile during the download.
GOFLAGS=$lean go run $flags ./test/testbed/cmd fetch kafka-0.9.0.1 kafka-3.9.2 kafka-4.4.0 kafka-tools-4.4.0 zookeeper-3.4.6 zookeeper-3.8.6 >/dev/null &
fetch=$!
GOFLAGS=$lean go build $flags ./...
built=$?
wait $fetch && [ $built = 0 ] || exit 1
packages=$(go list ./... | grep -vx "$(go list $acceptance)") || exit
export -f run tests
export acceptance flags lean packages simulations
go run gotest.tools/gotestsum@v1.13.0 --format pkgname --format-hide-empty-pkg --raw-command -- "$BASH" -c tests || {
	echo "The tests have failed; see above." >&2
	exit 1
}
