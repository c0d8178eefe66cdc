package alerts

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/prometheus/prometheus/model/rulefmt"
	"go.yaml.in/yaml/v3"
)

// Join returns the rules of several files as a single one.
func Join(files []File) ([]byte, error) {
	var groups []rulefmt.RuleGroup
	for _, f := range files {
		var rules rulefmt.RuleGroups
		if err := yaml.Unmarshal(f.Content, &rules); err != nil {
			return nil, fmt.Errorf("rule file %s: %w", f.Name, err)
		}
		groups = append(groups, rules.Groups...)
	}
	return marshal(groups...)
}

const header = `evenkeel decides what is wrong, and exports when each problem began. A rule fires if that was at
least its delay before the latest sample: "- 10 * 60 # delay" waits for ten minutes. Unlike "for",
this survives restarts and missed scrapes.
#
To change a delay, set alerts.overrides.NAME.for in evenkeel's configuration, so that its status page
agrees, and run "evenkeel rules --config.file=FILE". With Helm, set config.alerts.overrides.NAME.for.
#
The annotations look up evenkeel's diagnosis, and the text after "else" is the fallback. Rules share
most lookups through YAML anchors (<<), and label_replace passes the alert's name to them.`

// absentHeader is for the file that has only EvenkeelAbsent.
const absentHeader = `This rule fires if no evenkeel instance monitors a cluster, so that the other rules cannot fire.
To change its delay, set alerts.overrides.EvenkeelAbsent.for in evenkeel's configuration, and run
"evenkeel rules --config.file=FILE".`

func headerOf(groups []rulefmt.RuleGroup) string {
	text := ""
	for _, g := range groups {
		for _, r := range g.Rules {
			if strings.Contains(r.Expr, firingMetric) {
				return shortHeader
			}
			if r.Alert == absent {
				text = absentHeader
			} else if r.Alert != "" {
				return header
			}
		}
	}
	return text
}

// marshal returns a rule file for people to review.
func marshal(groups ...rulefmt.RuleGroup) ([]byte, error) {
	var root yaml.Node
	if err := root.Encode(rulefmt.RuleGroups{Groups: groups}); err != nil {
		return nil, err
	}
	shareDiagnoses(&root, map[string]string{})
	root.HeadComment = headerOf(groups)
	var content bytes.Buffer
	encoder := yaml.NewEncoder(&content)
	encoder.SetIndent(2)
	encoder.CompactSeqIndent()
	if err := encoder.Encode(&root); err != nil {
		return nil, err
	}
	err := encoder.Close()
	return content.Bytes(), err
}

// shareDiagnoses gives the annotations that look up a diagnosis an anchor, and replaces their repetitions by an
// alias. The keys of anchors are the texts of these annotations.
func shareDiagnoses(node *yaml.Node, anchors map[string]string) {
	for _, child := range node.Content {
		shareDiagnoses(child, anchors)
	}
	if node.Kind != yaml.MappingNode {
		return
	}
	var own []*yaml.Node
	var text strings.Builder
	shared := &yaml.Node{Kind: yaml.MappingNode}
	for pair := range slices.Chunk(node.Content, 2) {
		if strings.Contains(pair[1].Value, diagnosisMetric+"{alert=%q") || strings.Contains(pair[1].Value, setKey) {
			shared.Content = append(shared.Content, pair...)
			fmt.Fprintln(&text, pair[0].Value, pair[1].Value)
		} else {
			own = append(own, pair...)
		}
	}
	if shared.Content == nil {
		return
	}
	if anchor, ok := anchors[text.String()]; ok {
		shared = &yaml.Node{Kind: yaml.AliasNode, Value: anchor}
	} else {
		shared.Anchor = fmt.Sprintf("diagnosis%d", len(anchors)+1)
		anchors[text.String()] = shared.Anchor
	}
	if own == nil {
		*node = *shared
		return
	}
	node.Content = slices.Concat(own, []*yaml.Node{{Kind: yaml.ScalarNode, Value: "<<"}, shared})
}
