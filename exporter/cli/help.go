package cli

import (
	"slices"
	"text/template"

	"github.com/alecthomas/kingpin/v2"
)

// examples contains the arguments of each command's examples.
var examples = map[string][]string{
	"serve": {"--kafka.brokers=kafka1:9092", "--config.file=evenkeel.yml"},
	"check": {
		"check --kafka.brokers=kafka1:9092",
		"check --url=http://evenkeel:9308 --group=billing --wait=10m",
		"check --url=http://evenkeel:9308 --restart=1 --wait=30m",
	},
	"lag":          {"lag --kafka.brokers=kafka1:9092", "lag billing --url=http://evenkeel:9308"},
	"history":      {"history --at=03:00", "history --since=7d --group=billing", "history 20270103-025812 --url=http://evenkeel:9308"},
	"elect":        {"elect --dry-run", "elect --broker=1 --skip-settle --wait=30m --yes"},
	"maintenance":  {"maintenance 1 --for=1h --hold --wait=30m", "maintenance 1 --done --wait=30m"},
	"pause":        {"pause --for=2h --reason=upgrade"},
	"resume":       {"resume"},
	"exclude":      {"exclude 1 --for=4h", "exclude 1 --for=0s"},
	"accept":       {"accept --cluster=prod"},
	"test-alert":   {"test-alert KafkaOfflinePartitions", "test-alert KafkaConsumerGroupLagging --group=billing --for=10m"},
	"config-check": {"config-check evenkeel.yml", "config-check --kafka.brokers=kafka1:9092 --web.config.file=web.yml"},
	"rules":        {"rules --output=/etc/prometheus/rules"},
	"version":      {"version"},
}

// connectionFlags tell a command where to find the running evenkeel or the cluster.
var connectionFlags = []string{"url", "http.config.file", "config.file", "kafka.brokers", "zookeeper.servers", "command-config"}

// usageTemplate is the text of --help. Without a command, it has the flags of serve, because that is the default.
const usageTemplate = `{{define "Details" -}}
{{with Examples .Name -}}
Examples:
{{range .}}  evenkeel {{.}}
{{end}}
{{end -}}
{{with .Args -}}
Args:
{{.|ArgsToTwoColumns|FormatTwoColumns}}
{{end -}}
{{range FlagSections .Name -}}
{{.Title}}:
{{.Flags|FlagsToTwoColumns|FormatTwoColumns}}
{{end -}}
{{end -}}

{{with .Context.SelectedCommand -}}
usage: {{FormatCommandUsage $.App .}}

{{.Help|Wrap 0}}
{{template "Details" . -}}
For the flags that all commands accept, run evenkeel --help.
{{else -}}
usage: evenkeel [<command>] [<flags>] [<args> ...]

{{.App.Help|Wrap 0}}
Commands:
{{.App.Commands|CommandsToTwoColumns|FormatTwoColumns}}
{{range .App.Commands}}{{if .Default}}{{template "Details" .}}{{end}}{{end -}}
For the examples and flags of a command, run evenkeel <command> --help.
{{end -}}
`

func setUsage(app *kingpin.Application) {
	app.UsageTemplate(usageTemplate)
	app.UsageFuncs(template.FuncMap{
		"CommandsToTwoColumns": commandsToTwoColumns,
		"Examples":             func(command string) []string { return examples[command] },
		"FlagSections":         func(command string) []flagSection { return flagSections(app, command) },
	})
}

func commandsToTwoColumns(commands []*kingpin.CmdModel) (rows [][2]string) {
	for _, command := range commands {
		rows = append(rows, [2]string{command.Name, command.Help})
	}
	return rows
}

type flagSection struct {
	Title string
	Flags []*kingpin.FlagModel
}

// flagSections returns the flags that a command's help shows. Every command accepts the common flags, but most of
// them only matter to serve.
func flagSections(app *kingpin.Application, name string) []flagSection {
	command := app.GetCommand(name).Model()
	common := app.Model().Flags
	switch {
	case command.Default:
		return []flagSection{{"Flags of all commands", common}, {"Flags of " + name, command.Flags}}
	case slices.Contains(clusterCommands, name):
		isConnection := func(f *kingpin.FlagModel) bool { return slices.Contains(connectionFlags, f.Name) }
		connection := slices.DeleteFunc(slices.Concat(command.Flags, common), func(f *kingpin.FlagModel) bool { return !isConnection(f) })
		return []flagSection{{"Flags", slices.DeleteFunc(command.Flags, isConnection)}, {"Connection flags", connection}}
	case len(command.Flags) > 0:
		return []flagSection{{"Flags", command.Flags}}
	default:
		return nil
	}
}
