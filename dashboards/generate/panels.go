package main

import (
	"cmp"
	"fmt"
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

// minStep is the shortest step of all queries. Grafana derives $__interval and $__rate_interval from it instead of from
// the data source's setting, which is 15 seconds by default. So they contain samples at Prometheus' default scrape
// interval.
const minStep = "1m"

// newBoard returns a dashboard with what all of them have. Each of its queries uses the variables
// job and kafka_cluster, see query.
func newBoard(name, title, description string, severalClusters bool) *dashboard.DashboardBuilder {
	return dashboard.NewDashboardBuilder(title).Uid("evenkeel-"+name).Description(description).Tags([]string{"evenkeel", "kafka"}).
		Time("now-1h", "now").Refresh("30s").Tooltip(dashboard.DashboardCursorSyncCrosshair).
		WithVariable(dashboard.NewDatasourceVariableBuilder("datasource").Label("Data source").Type("prometheus")).
		WithVariable(variable("job", "Job", "label_values(evenkeel_build_info, job)", true)).
		WithVariable(variable("kafka_cluster", "Cluster", `label_values(evenkeel_poll_timestamp_seconds{job=~"$job"}, kafka_cluster)`, severalClusters)).
		WithVariable(runbooksVariable()).
		Links(boardLinks(severalClusters)).
		Annotation(problemEvent("Critical problems", red, ofCluster+`,severity="critical"`)).
		Annotation(problemEvent("Warnings", orange, ofCluster+`,severity!="critical"`)).
		// Only the start is marked: the shades of thirty late groups would cover the chart.
		Annotation(problemEvent("Problems of groups and topics", purple, `consumergroup!=""`, `topic!=""`).UseValueForTime(true)).
		Annotation(event("Maintenance", grey, "in {{kafka_cluster}}",
			`max by (kafka_cluster, node, reason) (max_over_time(kafka_maintenance_deadline_timestamp_seconds{}[$__interval])) > time()`).TagKeys("node,reason")).
		Annotation(event("Broker started", green, "Broker {{broker}} of {{kafka_cluster}} started",
			`1000 * max by (kafka_cluster, broker) (kafka_broker_start_timestamp_seconds{})`).UseValueForTime(true)).
		Annotation(event("Preferred leader election", blue, "evenkeel: election in {{kafka_cluster}}, {{result}}",
			`max by (kafka_cluster, result) (increase(evenkeel_rebalance_runs_total{}[$__rate_interval])) > 0`))
}

// boardURL opens a dashboard with the selected data source and job.
func boardURL(board string) string {
	return "/d/evenkeel-" + board + "?${datasource:queryparam}&${job:queryparam}"
}

// boardLinks lead to the other dashboards. These do not accept several clusters, or All.
func boardLinks(severalClusters bool) (links []cog.Builder[dashboard.DashboardLink]) {
	if !severalClusters {
		byTag := dashboard.NewDashboardLinkBuilder("Kafka").Type(dashboard.DashboardLinkTypeDashboards).Tags([]string{"evenkeel"})
		return append(links, byTag.IncludeVars(true).KeepTime(true))
	}
	for _, board := range []string{"cluster", "topics", "groups", "controllers"} {
		links = append(links, dashboard.NewDashboardLinkBuilder("Kafka: "+board).Type(dashboard.DashboardLinkTypeLink).Url(boardURL(board)).KeepTime(true))
	}
	return links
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
	return dashboard.NewAnnotationQueryBuilder().Name(name).Datasource(source).IconColor(color).Expr(query(expr)).Step(minStep).TitleFormat(name).TextFormat(text)
}

// query adds the variables that all dashboards have to each selector with braces. A selector that only filters needs
// none, because it is matched by cluster or instance. It has no braces, or double ones around its matchers.
func query(expr string) string {
	const variables = `{job=~"$job",kafka_cluster=~"$kafka_cluster"`
	return strings.NewReplacer("{{", "{", "}}", "}", "{}", variables+"}", "{", variables+",").Replace(expr)
}

// These follow a selector, and drop the groups or topics of other owners. Without configured owners, they drop nothing.
const (
	ofGroupOwner = "\n" + `unless on (kafka_cluster, consumergroup) kafka_consumergroup_owner_info{{kafka_owner!~"$owner"}}`
	ofTopicOwner = "\n" + `unless on (kafka_cluster, topic) kafka_topic_owner_info{{kafka_owner!~"$owner"}}`
)

// peak returns the highest value within each step of a graph, so that a short outage shows in a long time range.
func peak(selector string) string { return "max_over_time(" + selector + "[$__interval])" }

// trough is peak for values that are worse if they are lower.
func trough(selector string) string { return "min_over_time(" + selector + "[$__interval])" }

func ownerVariable(label string) *dashboard.QueryVariableBuilder {
	return variable("owner", "Owner", query("label_values(kafka_"+label+"_owner_info{}, kafka_owner)"), true)
}

// currentState returns one series for each subject, with its state in a label. If instances disagree, the states that
// are not usual win. The filter is an operator with its right side, and may be empty.
func currentState(selector, subject, label, usual, filter string) string {
	unusual := strings.TrimSuffix(selector, "}") + fmt.Sprintf(`,%s!~"%s|unknown"}`, label, usual)
	unusual = strings.Replace(unusual, "{,", "{", 1)
	return fmt.Sprintf("topk by (%[1]s) (1, max by (%[1]s, %[2]s) ((2 * %[3]s or %[4]s) > 0%[5]s))", subject, label, unusual, selector, filter)
}

// state is what to show for a value of a metric.
type state struct{ text, color string }

// mappings shows the values 0, 1, 2 and so on as states.
func mappings(states ...state) []dashboard.ValueMapping {
	texts := map[string]dashboard.ValueMappingResult{}
	for i, s := range states {
		texts[fmt.Sprint(i)] = dashboard.ValueMappingResult{Text: &s.text, Color: &s.color, Index: new(int32(i))}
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
	return prometheus.NewDataqueryBuilder().Datasource(source).Expr(query(expr)).Interval(minStep).Instant().RefId("A")
}

// overTime returns a query for series with a name.
func overTime(name, expr string) *prometheus.DataqueryBuilder {
	return prometheus.NewDataqueryBuilder().Datasource(source).Expr(query(expr)).LegendFormat(name).Interval(minStep).Range().RefId("A")
}

// graph shows a line for each series. The legend names the last values, the highest first. A line with a single point
// is only visible if points are shown.
func graph(title, description, unit, name, expr string) *timeseries.PanelBuilder {
	return timeseries.NewPanelBuilder().Title(title).Description(description).Datasource(source).Span(12).Height(8).
		Unit(unit).Min(0).NoValue("unknown").
		ColorScheme(dashboard.NewFieldColorBuilder().Mode(dashboard.FieldColorModeIdPaletteClassic)).
		LineWidth(2).FillOpacity(0).ShowPoints(common.VisibilityModeAuto).PointSize(3).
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

// ranked is for a graph of the highest lines at each step. Lines come and go, so their last values would mislead.
func ranked(p *timeseries.PanelBuilder, placement common.LegendPlacement) *timeseries.PanelBuilder {
	return p.Legend(legend(placement).Calcs([]string{"max"}).SortBy("Max"))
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
// returns.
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

// link opens a dashboard with a variable set to the cell's value. Grafana would leave characters such as & as they are.
func link(board, variable string, others ...map[string]any) []dashboard.DynamicConfigValue {
	url := boardURL(board) + "&${__url_time_range}"
	if variable != "kafka_cluster" {
		url += "&${kafka_cluster:queryparam}"
	}
	url += "&var-" + variable + "=${__value.raw:percentencode}"
	return []dashboard.DynamicConfigValue{{Id: "links", Value: append([]map[string]any{{"title": "Open", "url": url}}, others...)}}
}

// statusPageVariable is the address of an instance that monitors the selected cluster.
func statusPageVariable() *dashboard.QueryVariableBuilder {
	return variable("status_page", "Status page", query("label_values(evenkeel_web_info{}, external_url)"), false).
		Hide(dashboard.VariableHideHideVariable)
}

// partitionsLink opens the topic or group of a cell on the status page, because partitions have no series by default.
func partitionsLink(list string) map[string]any {
	return map[string]any{
		"title":       "Partitions on the status page",
		"url":         "${status_page:raw}/clusters/${kafka_cluster:percentencode}/" + list + "/${__value.raw:percentencode}",
		"targetBlank": true,
	}
}

// whenEmpty sets the text for a table without rows, which must not appear in its empty cells.
func whenEmpty(p *table.PanelBuilder, text string) *table.PanelBuilder {
	return p.NoValue(text).OverrideByRegexp(".*", []dashboard.DynamicConfigValue{{Id: "noValue", Value: "–"}})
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
	return tableOf(title, description, dashboard.DataTransformerConfig{Id: "merge", Options: map[string]any{}}, columns).
		SortBy([]cog.Builder[common.TableSortByFieldState]{common.NewTableSortByFieldStateBuilder().DisplayName(sortBy).Desc(true)})
}

// tableOf shows some columns of what a transformation makes of their queries. It drops all other labels.
func tableOf(title, description string, first dashboard.DataTransformerConfig, columns []column) *table.PanelBuilder {
	p := table.NewPanelBuilder().Title(title).Description(description).Datasource(source).Span(24).Height(8).Unit("short").NoValue("–")
	var fields []string
	order := map[string]int{}
	names := map[string]string{}
	refID := 'A'
	for i, c := range columns {
		field := c.label
		if c.expr != "" {
			field = cmp.Or(field, valueField(columns, refID))
			p.WithTarget(instant(c.expr).Format(prometheus.PromQueryFormatTable).RefId(string(refID)))
			refID++
		}
		fields = append(fields, field)
		order[field] = i
		names[field] = c.header
		if len(c.config) > 0 {
			p.OverrideByName(c.header, c.config)
		}
	}
	return p.WithTransformation(first).
		WithTransformation(dashboard.DataTransformerConfig{Id: "filterFieldsByName", Options: map[string]any{"include": map[string]any{"names": fields}}}).
		WithTransformation(dashboard.DataTransformerConfig{Id: "organize", Options: map[string]any{"indexByName": order, "renameByName": names}})
}
