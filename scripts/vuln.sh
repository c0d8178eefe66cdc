#!/bin/sh
# vuln.sh: runs govulncheck. It exits with 77, for skipped, if the vulnerability database is unreachable.
# GOVULNDB is the URL of a mirror.
set -u

database=${GOVULNDB:-https://vuln.go.dev}

curl --silent --show-error --output /dev/null --max-time 30 "$database/index/db.json"
case $? in
5 | 6 | 7 | 28) # proxy, name resolution, connection, timeout
	echo "$database is unreachable; set GOVULNDB to the URL of a mirror"
	exit 77
	;;
esac

go run golang.org/x/vuln/cmd/govulncheck@v1.11.0 -db "$database" ./...
