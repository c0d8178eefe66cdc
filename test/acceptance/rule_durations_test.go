//go:build cluster

package acceptance

import (
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/promql/parser"
	"go.yaml.in/yaml/v3"
)

// scaleDurations divides all durations in rules by a factor: for, keep_firing_for, ranges, steps,
// offsets, and ages in expressions and templates. It makes alerts fire within seconds instead of
// half an hour.
func scaleDurations(content []byte, factor int64) ([]byte, error) {
	var file struct {
		Groups []struct {
			Name  string           `yaml:"name"`
			Rules []map[string]any `yaml:"rules"`
		} `yaml:"groups"`
	}
	if err := yaml.Unmarshal(content, &file); err != nil {
		return nil, err
	}
	for _, g := range file.Groups {
		for _, rule := range g.Rules {
			for _, key := range []string{"for", "keep_firing_for"} {
				if text, ok := rule[key].(string); ok {
					rule[key] = divideDurations(text, factor)
				}
			}
			expr, err := scaleExpr(fmt.Sprint(rule["expr"]), factor)
			if err != nil {
				return nil, fmt.Errorf("%v: %w", rule["alert"], err)
			}
			rule["expr"] = expr
			if annotations, ok := rule["annotations"].(map[string]any); ok {
				for name, text := range annotations {
					annotations[name] = windows.ReplaceAllStringFunc(fmt.Sprint(text), func(w string) string {
						return "[" + divideDurations(w[1:len(w)-1], factor) + "]"
					})
				}
			}
		}
	}
	return yaml.Marshal(file)
}

var windows = regexp.MustCompile(`\[\d+[smhd]\]`)

func divideDurations(text string, factor int64) string {
	d, err := model.ParseDuration(text)
	if err != nil {
		panic(err) // the rules have been checked by promtool
	}
	return (d / model.Duration(factor)).String()
}

func scaleExpr(text string, factor int64) (string, error) {
	tree, err := parser.NewParser(parser.Options{}).ParseExpr(text)
	if err != nil {
		return "", err
	}
	parser.Inspect(tree, func(node parser.Node, _ []parser.Node) error {
		switch n := node.(type) {
		case *parser.MatrixSelector:
			n.Range /= time.Duration(factor)
		case *parser.VectorSelector:
			n.OriginalOffset /= time.Duration(factor)
		case *parser.SubqueryExpr:
			n.Range /= time.Duration(factor)
			n.Step /= time.Duration(factor)
			n.OriginalOffset /= time.Duration(factor)
		case *parser.BinaryExpr:
			// A delay is written as minutes * 60.
			if product, ok := n.RHS.(*parser.BinaryExpr); ok && product.Op == parser.MUL && product.RHS.String() == "60" {
				n.RHS = &parser.NumberLiteral{Val: 60 * product.LHS.(*parser.NumberLiteral).Val}
			}
			age, ok := n.RHS.(*parser.NumberLiteral)
			isAge := n.Op.IsComparisonOperator() && strings.HasPrefix(n.LHS.String(), "time() - ")
			isStart := n.Op == parser.SUB && strings.Contains(n.LHS.String(), "timestamp(")
			if ok && (isAge || isStart) {
				age.Val /= float64(factor)
			}
		}
		return nil
	})
	return tree.String(), nil
}
