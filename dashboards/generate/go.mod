// A module of its own, so that evenkeel does not depend on Grafana's types.
module github.com/evenkeel/evenkeel/dashboards/generate

go 1.27.0

require (
	github.com/evenkeel/evenkeel v0.0.0
	github.com/grafana/grafana-foundation-sdk/go v0.0.22
)

replace github.com/evenkeel/evenkeel => ../..
