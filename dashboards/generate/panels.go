package main

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/grafana/grafana-foundation-sdk/go/cog"
	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/prometheus"
	"github.com/grafana/grafana-foundation-sdk/go/stat"
	"github.com/grafana/grafana-foundation-sdk/go/statetimeline"
	"github.com/grafana/grafana-foundation-sdk/go/table"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"
)

const (
	green  = "green"
	yellow = "yellow"
	orange = "orange"
	red    = "red"
	blue   = "blue"
	purple = "purple"
	grey   = "#808080"
	plain  = "transparent"
)

var source = common.DataSourceRef{Type: new("prometheus"), Uid: new("${datasource}")}

// newBoard returns a dashboard with what all of them have. Each of its queries uses the variables
// job and kafka_cluster, see query.
func newBoard(name, title, description string, severalClusters bool) *dashboard.DashboardBuilder {
	return dashboard.NewDashboardBuilder(title).Uid("evenkeel-"+name).Description(description).Tags([]string{"evenkeel", "kafka"}).
		Time("now-1h", "now").Refresh("30s").Tooltip(dashboard.DashboardCursorSyncCrosshair).
		WithVariable(dashboard.NewDatasourceVariableBuilder("datasource").Label("Data source").Type("prometheus")).
		WithVariable(variable("job", "Job", "label_values(evenkeel_build_info, job)", true)).
		WithVariable(variable("kafka_cluster", "Cluster", `label_values(evenkeel_poll_timestamp_seconds{job=~"$job"}, kafka_cluster)`, severalClusters)).
		WithVariable(runbooksVariable()).
		Link(dashboard.NewDashboardLinkBuilder("Kafka").Type(dashboard.DashboardLinkTypeDashboards).Tags([]string{"evenkeel"}).IncludeVars(true).KeepTime(true)).
		Annotation(problemEvent("Critical problems", red, ofCluster+`,severity="critical"`)).
		Annotation(problemEvent("Warnings", orange, ofCluster+`,severity!="critical"`)).
		// Only the start is marked: the shades of thirty late groups would cover the chart.
		Annotation(problemEvent("Problems of groups and topics", purple, `consumergroup!=""`, `topic!=""`).UseValueForTime(true)).
		Annotation(event("Maintenance", grey, "in {{kafka_cluster}}", inMaintenance).TagKeys("node,reason")).
		Annotation(event("Broker registered", green, "Broker {{broker}} of {{kafka_cluster}} registered",
			`1000 * max by (kafka_cluster, broker) (kafka_broker_registered_timestamp_seconds{})`).UseValueForTime(true)).
		// The range holds two samples even if Prometheus scrapes only once a minute, which is its default.
		Annotation(event("Preferred leader election", blue, "evenkeel: election in {{kafka_cluster}}, {{result}}",
			`max by (kafka_cluster, result) (increase(evenkeel_rebalance_runs_total{}[150s])) > 0`))
}

func variable(name, label, query string, multi bool) *dashboard.QueryVariableBuilder {
	v := dashboard.NewQueryVariableBuilder(name).Label(label).Datasource(source).Definition(query).
		Query(dashboard.StringOrMap{Map: map[string]any{"query": query, "refId": name}}).
		Refresh(dashboard.VariableRefreshOnTimeRangeChanged).Sort(dashboard.VariableSortAlphabeticalAsc)
	if multi {
		v.Multi(true).IncludeAll(true).AllValue(".*").Current(dashboard.VariableOption{
			Text:  dashboard.StringOrArrayOfString{ArrayOfString: []string{"All"}},
			Value: dashboard.StringOrArrayOfString{ArrayOfString: []string{"$__all"}},
		})
	}
	return v
}

func event(name, color, text, expr string) *dashboard.AnnotationQueryBuilder {
	return dashboard.NewAnnotationQueryBuilder().Name(name).Datasource(source).IconColor(color).Expr(query(expr)).Step("60s").TitleFormat(name).TextFormat(text)
}

// query adds the variables that all dashboards have to each selector of an expression.
func query(expr string) string {
	// A team's groups also read the topics of other teams.
	owned := "topic"
	if strings.Contains(expr, "$consumergroup") {
		owned = "consumergroup"
	}
	expr = withOwner(expr, owned)
	const variables = `{job=~"$job",kafka_cluster=~"$kafka_cluster"`
	return strings.NewReplacer("{}", variables+"}", "{", variables+",").Replace(expr)
}

// withOwner drops the groups or topics of other owners wherever an expression selects by that label's variable. Without
// configured owners, it drops nothing.
func withOwner(expr, label string) string {
	selector := fmt.Sprintf(`\w+\{[^}]*%[1]s=~"\$%[1]s"[^}]*\}`, label)
	vector := regexp.MustCompile(`\w+\(` + selector + `(\[[^]]*\](?: @ end\(\))?)\)|` + selector)
	return vector.ReplaceAllStringFunc(expr, func(selected string) string {
		others := fmt.Sprintf(`kafka_%s_owner_info{kafka_owner!~"$owner"}`, label)
		// A range may include groups or topics that have been deleted since.
		if period := vector.FindStringSubmatch(selected)[1]; period != "" {
			others = "last_over_time(" + others + period + ")"
		}
		return fmt.Sprintf("(%s unless on (%s) %s)", selected, label, others)
	})
}

func ownerVariable(label string) *dashboard.QueryVariableBuilder {
	return variable("owner", "Owner", query("label_values(kafka_"+label+"_owner_info{}, kafka_owner)"), true)
}

// currentState returns one series for each subject, with its state in a label. If instances disagree, the states that
// are not usual win.
func currentState(metric, matchers, subject, label, usual string) string {
	in := func(condition string) string {
		return fmt.Sprintf(`topk by (%[1]s) (1, max by (%[1]s, %[2]s) (%[3]s{%[4]s}) == 1)`,
			subject, label, metric, strings.TrimPrefix(matchers+","+label+condition, ","))
	}
	return strings.Join([]string{in(`!~"` + usual + `|unknown"`), in(`="` + usual + `"`), in(`="unknown"`)}, "\nor on ("+subject+") ")
}

// wholeRange makes a function return the same value at each step of a graph. If the lines were chosen at each step,
// they would have gaps, and the legend could list hundreds of them.
const wholeRange = `[$__range] @ end()`

// state is a condition and what to show while it is true.
type state struct{ text, color, expr string }

// worst returns an expression for the first state whose condition is true, as a number. The first
// state has the highest, so that tables can sort by it.
func worst(states []state) string {
	var all []string
	for i, s := range states {
		all = append(all, fmt.Sprintf("(%s) * 0 + %d", s.expr, len(states)-1-i))
	}
	return strings.Join(all, "\nor ")
}

func mappings(states []state) []dashboard.ValueMapping {
	texts := map[string]dashboard.ValueMappingResult{}
	for i, s := range states {
		texts[fmt.Sprint(len(states)-1-i)] = dashboard.ValueMappingResult{Text: &s.text, Color: &s.color, Index: new(int32(i))}
	}
	return []dashboard.ValueMapping{{ValueMap: &dashboard.ValueMap{Type: dashboard.MappingTypeValueToText, Options: texts}}}
}

// colors maps texts, such as the values of a label, to colors.
func colors(texts map[string]string) []dashboard.ValueMapping {
	options := map[string]dashboard.ValueMappingResult{}
	for text, color := range texts {
		options[text] = dashboard.ValueMappingResult{Color: &color}
	}
	return []dashboard.ValueMapping{{ValueMap: &dashboard.ValueMap{Type: dashboard.MappingTypeValueToText, Options: options}}}
}

// tile shows one number, in color if it is above zero.
func tile(title, description, color, expr string) *stat.PanelBuilder {
	thresholds := []dashboard.Threshold{{Color: plain}, {Value: new(1.0), Color: color}}
	return stat.NewPanelBuilder().Title(title).Description(description).Datasource(source).Span(4).Height(4).
		ColorMode(common.BigValueColorModeBackgroundSolid).GraphMode(common.BigValueGraphModeNone).Orientation(common.VizOrientationAuto).
		ReduceOptions(common.NewReduceDataOptionsBuilder().Calcs([]string{"lastNotNull"})).
		Unit("short").Decimals(0).NoValue("unknown").Thresholds(dashboard.NewThresholdsConfigBuilder().Mode(dashboard.ThresholdsModeAbsolute).Steps(thresholds)).
		WithTarget(instant(expr).LegendFormat("{{node}}"))
}

func instant(expr string) *prometheus.DataqueryBuilder {
	return prometheus.NewDataqueryBuilder().Datasource(source).Expr(query(expr)).Instant().RefId("A")
}

// overTime returns a query for series with a name.
func overTime(name, expr string) *prometheus.DataqueryBuilder {
	return prometheus.NewDataqueryBuilder().Datasource(source).Expr(query(expr)).LegendFormat(name).Range().RefId("A")
}

// graph shows a line for each series. The legend names the last values, the highest first.
func graph(title, description, unit, name, expr string) *timeseries.PanelBuilder {
	return timeseries.NewPanelBuilder().Title(title).Description(description).Datasource(source).Span(12).Height(8).
		Unit(unit).Min(0).NoValue("unknown").
		ColorScheme(dashboard.NewFieldColorBuilder().Mode(dashboard.FieldColorModeIdPaletteClassic)).
		LineWidth(2).FillOpacity(0).ShowPoints(common.VisibilityModeNever).
		Legend(legend(common.LegendPlacementRight)).
		Tooltip(common.NewVizTooltipOptionsBuilder().Mode(common.TooltipDisplayModeMulti).Sort(common.SortOrderDescending)).
		WithTarget(overTime(name, expr))
}

func legend(placement common.LegendPlacement) *common.VizLegendOptionsBuilder {
	return common.NewVizLegendOptionsBuilder().ShowLegend(true).DisplayMode(common.LegendDisplayModeTable).Placement(placement).
		Calcs([]string{"lastNotNull"}).SortBy("Last *").SortDesc(true)
}

// peakLegend is a legend below the graph, which also has the highest values.
func peakLegend() *common.VizLegendOptionsBuilder {
	return legend(common.LegendPlacementBottom).Calcs([]string{"max", "lastNotNull"})
}

// withLimit draws a dashed line.
func withLimit(p *timeseries.PanelBuilder, limit float64) *timeseries.PanelBuilder {
	steps := []dashboard.Threshold{{Color: plain}, {Value: &limit, Color: orange}}
	return p.AxisSoftMax(1.2 * limit).
		Thresholds(dashboard.NewThresholdsConfigBuilder().Mode(dashboard.ThresholdsModeAbsolute).Steps(steps)).
		ThresholdsStyle(common.NewGraphThresholdsStyleConfigBuilder().Mode(common.GraphThresholdsStyleModeDashed))
}

// timeline shows states over time, one lane for each series.
func timeline(title, description, none string, values []dashboard.ValueMapping, name, expr string) *statetimeline.PanelBuilder {
	return statetimeline.NewPanelBuilder().Title(title).Description(description).Datasource(source).Span(12).Height(8).
		Unit("none").NoValue(none).Mappings(values).FillOpacity(90).LineWidth(0).RowHeight(0.8).MergeValues(true).ShowValue(common.VisibilityModeAuto).
		Legend(common.NewVizLegendOptionsBuilder().ShowLegend(false)).
		WithTarget(overTime(name, expr))
}

// column is a column of a table: a label of the rows, a value, or a label of the series that expr
// returns. A column without a header is hidden.
type column struct {
	header, label, expr string
	config              []dashboard.DynamicConfigValue
}

func unit(name string) []dashboard.DynamicConfigValue {
	return []dashboard.DynamicConfigValue{{Id: "unit", Value: name}}
}

func width(pixels int) dashboard.DynamicConfigValue {
	return dashboard.DynamicConfigValue{Id: "custom.width", Value: pixels}
}

// colored is a filled column that is wide enough for any state.
func colored(values []dashboard.ValueMapping) []dashboard.DynamicConfigValue {
	return append(filled(values), width(190))
}

// filled fills the cells with the colors of the mappings.
func filled(values []dashboard.ValueMapping) []dashboard.DynamicConfigValue {
	return []dashboard.DynamicConfigValue{
		{Id: "mappings", Value: values},
		{Id: "custom.cellOptions", Value: map[string]string{"type": "color-background", "mode": "basic"}},
		{Id: "custom.align", Value: "left"},
	}
}

// link opens another dashboard for the row, with variables taken from its columns.
func link(board string, variables ...string) []dashboard.DynamicConfigValue {
	url := "/d/evenkeel-" + board + "?${datasource:queryparam}&${job:queryparam}&${__url_time_range}"
	for i := 0; i < len(variables); i += 2 {
		url += "&var-" + variables[i] + "=" + variables[i+1]
	}
	return []dashboard.DynamicConfigValue{{Id: "links", Value: []map[string]string{{"title": "Open", "url": url}}}}
}

// ascending sorts a table by a column, the lowest values first.
func ascending(header string) []cog.Builder[common.TableSortByFieldState] {
	return []cog.Builder[common.TableSortByFieldState]{common.NewTableSortByFieldStateBuilder().DisplayName(header).Desc(false)}
}

// valueField returns Grafana's name for the values of a query, which depends on whether the table has other queries.
func valueField(columns []column, refID rune) string {
	queries := 0
	for _, c := range columns {
		if c.expr != "" {
			queries++
		}
	}
	if queries == 1 {
		return "Value"
	}
	return "Value #" + string(refID)
}

// grid is a table with a row for each set of labels that the columns have in common, the highest
// values of the column sortBy first.
func grid(title, description, sortBy string, columns ...column) *table.PanelBuilder {
	p := table.NewPanelBuilder().Title(title).Description(description).Datasource(source).Span(24).Height(8).
		Unit("short").NoValue("–").SortBy([]cog.Builder[common.TableSortByFieldState]{common.NewTableSortByFieldStateBuilder().DisplayName(sortBy).Desc(true)})
	hidden := map[string]bool{"Time": true}
	order := map[string]int{}
	names := map[string]string{}
	refID := 'A'
	for i, c := range columns {
		if c.header == "" {
			hidden[c.label] = true
			continue
		}
		field := c.label
		if c.expr != "" {
			value := valueField(columns, refID)
			p.WithTarget(instant(c.expr).Format(prometheus.PromQueryFormatTable).RefId(string(refID)))
			refID++
			if field == "" {
				field = value
			} else {
				hidden[value] = true
			}
		}
		order[field] = i
		names[field] = c.header
		if len(c.config) > 0 {
			p.OverrideByName(c.header, c.config)
		}
	}
	return p.WithTransformation(dashboard.DataTransformerConfig{Id: "merge", Options: map[string]any{}}).
		WithTransformation(dashboard.DataTransformerConfig{
			Id:      "organize",
			Options: map[string]any{"excludeByName": hidden, "indexByName": order, "renameByName": names},
		})
}
