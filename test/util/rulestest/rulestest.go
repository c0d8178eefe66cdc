// Package rulestest lets tests run the rules for Prometheus in evenkeel's own evaluator.
package rulestest

import "regexp"

var recordingRule = regexp.MustCompile(`(?ms)^  - record: .*?^(  - alert: )| or on \([a-z_, ]*\) evenkeel:alerts_unconfirmed\{[^}]*\}`)

// WithoutRecording removes the recording rule and its uses, because the evaluator supports none.
func WithoutRecording(rules []byte) []byte { return recordingRule.ReplaceAll(rules, []byte("$1")) }
