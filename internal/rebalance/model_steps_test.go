//go:build !verify

package rebalance

const modelClusters = 10
