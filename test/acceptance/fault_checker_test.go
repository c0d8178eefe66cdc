//go:build cluster && verify

package acceptance

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"
)

// check compares all samples and logs of a fault with the expectations.
func (s *faultTest) check(f *fault, e *observations) {
	s.t.Helper()
	slowest := s.checkScrapes(e)
	for _, c := range e.expectations {
		delay, err := c.check(e)
		if err != nil {
			s.t.Error(err)
		}
		if c.kind != mustNotAppear {
			s.t.Logf("%s: after %v", c.want, delay.Round(time.Millisecond))
		}
	}
	s.checkState(f, e)
	s.checkResolved()
	s.checkLog(f, e.log)
	s.t.Logf("started %v, duration %v; healthy metrics %v after the recovery of the cluster, which took %v; slowest scrape %v of %d",
		e.started.Format(time.TimeOnly), e.ended.Sub(e.started).Round(time.Millisecond), e.recovered.Sub(e.healthySince).Round(time.Millisecond),
		e.healthySince.Sub(e.ended).Round(time.Millisecond), slowest.Round(time.Millisecond), len(e.sampler.samples))
}

// checkScrapes checks every scrape and returns the duration of the slowest one.
func (s *faultTest) checkScrapes(e *observations) (slowest time.Duration) {
	s.t.Helper()
	for _, err := range e.sampler.failed {
		s.t.Errorf("a scrape failed: %v", err)
	}
	for _, sample := range e.sampler.samples {
		slowest = max(slowest, sample.took)
		for series, value := range sample.values {
			if value < 0 && !strings.HasPrefix(series, "kafka_topic_partition_leader{") {
				s.t.Errorf("%v: %s is %v", sample.at, series, value)
			}
		}
	}
	return slowest
}

// check returns how long it took until the expectation was met, and an error if a sample violates
// it.
func (c expectation) check(e *observations) (time.Duration, error) {
	last := e.ended
	if c.kind == mustNotAppear {
		last = e.recovered
	}
	seen := between(e.sampler.samples, e.started, last)
	if len(seen) == 0 {
		return 0, errors.New("no scrape during the fault")
	}
	at := seen[0].at
	for i, sample := range seen {
		if c.allows(sample) || sample.match(c.want) == seriesAbsent && e.tolerates(sample) {
			continue
		}
		late := e.sampler.cpuWait(e.started, sample.at)
		switch {
		case sample.at.After(e.started.Add(c.within + late)):
			return sample.at.Sub(e.started), fmt.Errorf("%s: %v after the fault began, want %v at most (the machine stalled for %v): %s",
				c.want, sample.at.Sub(e.started), c.within, late, sample.describe(c.want))
		case i+1 == len(seen):
			return last.Sub(e.started), fmt.Errorf(
				"%s: not met during the fault, which lasted %v: %s",
				c.want,
				last.Sub(e.started),
				sample.describe(c.want),
			)
		}
		at = seen[i+1].at
	}
	return at.Sub(e.started), nil
}

// tolerates reports whether missing series are acceptable because of a second event during the
// fault.
func (e *observations) tolerates(s samples) bool {
	return !e.during.IsZero() && s.at.After(e.during) && s.at.Before(e.during.Add(2*nextPollTimeout()))
}

// describe returns the difference between the samples and a wanted one.
func (s samples) describe(want string) string {
	if err := s.missing(want); err != nil {
		return err.Error()
	}
	return want + " is shown"
}

// checkState compares every sample with the state of the cluster during the sample's poll, and
// checks that the poll is recent.
func (s *faultTest) checkState(f *fault, e *observations) {
	s.t.Helper()
	compared := map[string]int{}
	lag := s.metadataLag()
	var possible map[string][]float64
	var poll float64
	for i, sample := range e.sampler.samples {
		oldest := sample.at.Add(-nextPollTimeout() - lag)
		oldest = oldest.Add(-e.sampler.cpuWait(oldest, sample.at))
		if mismatched := sample.mismatches(s.comparable(f, e.recorder.possible(oldest, sample.at.Add(lag))), compared); len(mismatched) > 0 {
			s.t.Errorf("sample %d, %v after the fault began, shows what has not been true for %v: %s",
				i, sample.at.Sub(e.started), sample.at.Sub(oldest), strings.Join(mismatched, "; "))
			return // report only the first error
		}
		finished, found := sample.values["evenkeel_poll_timestamp_seconds"]
		if !found {
			continue
		}
		if possible == nil || finished != poll {
			from, to := pollTime(sample)
			possible = s.comparable(f, e.recorder.possible(from.Add(-clockSlack-lag), to.Add(clockSlack+lag)))
			poll = finished
		}
		if mismatched := sample.mismatches(possible, compared); len(mismatched) > 0 {
			s.t.Errorf("sample %d, %v after the fault began, shows what was not true during its poll: %s", i, sample.at.Sub(e.started), strings.Join(mismatched, "; "))
			return
		}
	}
	if len(compared) == 0 {
		s.t.Error("no sample could be compared")
	}
}

// metadataLag returns the maximum delay until brokers receive updates from the controller.
func (s *faultTest) metadataLag() time.Duration {
	if s.release == "0.9.0.1" {
		return 0
	}
	return metadataLag
}

// comparable returns the possible values of series that can be compared during a fault, plus the
// constant values of log directories and groups.
func (s *faultTest) comparable(f *fault, possible map[string][]float64) map[string][]float64 {
	possible[`kafka_under_replicated_partitions{reason="log_dir_offline"}`] = []float64{0}
	for series, value := range s.constant {
		possible[series] = []float64{value}
	}
	maps.DeleteFunc(possible, func(series string, _ []float64) bool {
		family, _, _ := strings.Cut(series, "{")
		return slices.Contains(f.incomparable, family)
	})
	return possible
}

// message matches the level, the message and the summary of a log line.
var message = regexp.MustCompile(`level=(\w+) .*?msg=("(?:[^"\\]|\\.)*"|\S+)(?:.*? (summary=("(?:[^"\\]|\\.)*"|\S+)))?`)

// partitionAttributes are those of a message about a single partition.
var partitionAttributes = regexp.MustCompile(`topic=\S+ partition=\d+`)

// checkLog checks that each problem is logged once.
func (s *faultTest) checkLog(f *fault, log string) {
	s.t.Helper()
	for _, line := range repeatedMessages(log, max(1, f.maxLogged)) {
		s.t.Error(line)
	}
	if s.t.Failed() {
		s.t.Logf("evenkeel's log:\n%s", log)
	}
}

// checkResolved checks that the problems of a fault end. That takes a poll, also if the metrics are healthy without one.
func (s *faultTest) checkResolved() {
	s.t.Helper()
	s.until(time.Now().Add(nextPollTimeout()), func() bool { return len(s.unresolved()) == 0 })
	for _, text := range s.unresolved() {
		s.t.Errorf("never resolved: %s", text)
	}
}

// unresolved returns the current problems that a healthy cluster should not have.
func (s *faultTest) unresolved() (texts []string) {
	var current struct {
		Troubles []struct {
			Text, Alert string
			Recurring   bool
		}
	}
	s.p.getJSON("/api/v1/clusters/faults", &current)
	for _, p := range current.Troubles {
		// Several faults in a row can add up to a recurring problem.
		if !p.Recurring && !slices.Contains(lastingProblems, p.Alert) {
			texts = append(texts, p.Text)
		}
	}
	return texts
}

// lastingProblems are the alerts of problems that are reported for a while after a fault, and of the
// groups without members that exist in each cluster.
var lastingProblems = []string{
	"KafkaUncleanElection", "KafkaISRFlapping", "KafkaBrokerFlapping", "KafkaControllerFlapping", "KafkaBrokerSlow",
	"KafkaConsumerGroupLostMessages", "KafkaConsumerGroupLagging",
}

// repeatedMessages returns messages that are logged too often, and lines that are not valid log
// lines.
func repeatedMessages(log string, often int) (wrong []string) {
	found := map[string]int{}
	for line := range strings.Lines(log) {
		m := message.FindStringSubmatch(line)
		if m == nil {
			wrong = append(wrong, "not a line of the log: "+line)
		} else if m[1] == "WARN" || m[1] == "ERROR" {
			text := m[2] + m[3] + partitionAttributes.FindString(line)
			found[text]++
			if found[text] == often+1 {
				wrong = append(wrong, "logged again: "+line)
			}
		}
	}
	return wrong
}
