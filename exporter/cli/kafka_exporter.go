package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/alecthomas/kingpin/v2"
	"github.com/prometheus/exporter-toolkit/web"

	"github.com/evenkeel/evenkeel/internal/config"
)

// kafkaExporterFlags are the flags of kafka_exporter that describe a cluster, with the keys that they
// set. Together with the other flags in this file, they let evenkeel start with the command line of
// kafka_exporter. --help does not list them.
var kafkaExporterFlags = []struct {
	name string
	key  string // "": it only changes the meaning of others
	kind flagKind
}{
	{"kafka.server", "kafka.brokers", listFlag},
	{"kafka.labels", "", textFlag},
	{"zookeeper.server", "zookeeper.servers", listFlag},
	{"use.consumelag.zookeeper", "", boolFlag},
	{"refresh.metadata", "poll.interval", textFlag},
	{"topic.filter", "topics.include", textFlag},
	{"topic.exclude", "topics.exclude", textFlag},
	{"topic.config", "topics.configs", listFlag},
	{"group.filter", "groups.include", textFlag},
	{"group.exclude", "groups.exclude", textFlag},
	{"offset.show-all", "", boolFlag},
	{"tls.enabled", "kafka.tls.enabled", boolFlag},
	{"tls.ca-file", "kafka.tls.ca_file", textFlag},
	{"tls.cert-file", "kafka.tls.cert_file", textFlag},
	{"tls.key-file", "kafka.tls.key_file", textFlag},
	{"tls.server-name", "kafka.tls.server_name", textFlag},
	{"tls.insecure-skip-tls-verify", "kafka.tls.insecure_skip_verify", boolFlag},
	{"sasl.enabled", "", boolFlag},
	{"sasl.mechanism", "kafka.sasl.mechanism", textFlag},
	{"sasl.username", "kafka.sasl.username", textFlag},
	{"sasl.password", "kafka.sasl.password", textFlag},
	{"sasl.service-name", "kafka.sasl.kerberos.service_name", textFlag},
	{"sasl.realm", "kafka.sasl.kerberos.realm", textFlag},
	{"sasl.kerberos-config-path", "kafka.sasl.kerberos.config_file", textFlag},
	{"sasl.kerberos-auth-type", "", textFlag},
	{"sasl.keytab-path", "kafka.sasl.kerberos.keytab_file", textFlag},
	{"sasl.disable-PA-FX-FAST", "kafka.sasl.kerberos.disable_fast", boolFlag},
	{"sasl.aws-region", "kafka.sasl.aws.region", textFlag},
	{"sasl.oauthbearer-token-url", "kafka.sasl.oauth.token_url", textFlag},
	{"sasl.oauthbearer-token-file", "kafka.sasl.oauth.token_file", textFlag},
	{"sasl.oauthbearer-scopes", "kafka.sasl.oauth.scopes", textFlag},

	{"concurrent.enable", idle, boolFlag},
	{"group.metrics.timeout", idle, textFlag},
	{"group.workers", idle, textFlag},
	{"kafka.allow-auto-topic-creation", idle, boolFlag},
	{"kafka.version", idle, textFlag},
	{"log.enable-sarama", idle, boolFlag},
	{"sasl.handshake", idle, boolFlag},
	{"topic.workers", idle, textFlag},
	{"verbosity", idle, textFlag},
}

// idle is the key of flags that have no effect here.
const idle = "-"

const kafkaExporterHelp = "For compatibility with kafka_exporter command lines."

// kafkaExporterVariables are the environment variables that kafka_exporter reads.
var kafkaExporterVariables = map[string]string{
	"sasl.aws-region":             "AWS_REGION",
	"sasl.oauthbearer-token-file": "SASL_OAUTHBEARER_TOKEN_FILE",
	"sasl.oauthbearer-token-url":  "SASL_OAUTHBEARER_TOKEN_URL",
	"sasl.password":               "SASL_USER_PASSWORD",
	"sasl.username":               "SASL_USER_NAME",
}

// kafkaExporter has the values of kafka_exporter's flags.
type kafkaExporter struct {
	cluster     []*clusterFlag
	metricsPath string
	serverTLS   bool
	clientCerts bool // the web server requires them
	serverFiles web.TLSConfig
}

// addCluster adds the flags that describe a cluster.
func (k *kafkaExporter) addCluster(app *kingpin.Application) {
	for _, flag := range kafkaExporterFlags {
		k.cluster = append(k.cluster, newClusterFlag(app.Flag(flag.name, kafkaExporterHelp).Hidden(), flag.key, flag.kind))
	}
}

// flag returns a flag that describes a cluster.
func (k *kafkaExporter) flag(name string) *clusterFlag {
	i := slices.IndexFunc(k.cluster, func(f *clusterFlag) bool { return f.Name == name })
	return k.cluster[i]
}

// addServer adds the flags of the web server.
func (k *kafkaExporter) addServer(cmd *kingpin.CmdClause) {
	flag := func(name string) *kingpin.FlagClause { return cmd.Flag(name, kafkaExporterHelp).Hidden() }
	flag("web.telemetry-path").Default("/metrics").StringVar(&k.metricsPath)
	boolVar(flag("server.tls.enabled"), &k.serverTLS)
	boolVar(flag("server.tls.mutual-auth-enabled"), &k.clientCerts)
	flag("server.tls.ca-file").StringVar(&k.serverFiles.ClientCAs)
	flag("server.tls.cert-file").StringVar(&k.serverFiles.TLSCertPath)
	flag("server.tls.key-file").StringVar(&k.serverFiles.TLSKeyPath)
}

// series returns a flag that keeps kafka_exporter's per-partition series if one of its flags has a value, because
// dashboards and rules rely on them. A configuration file and --metrics.per-partition take precedence.
func (k *kafkaExporter) series() []config.Flag {
	i := slices.IndexFunc(k.cluster, func(f *clusterFlag) bool { return f.Text != "" })
	if i < 0 {
		return nil
	}
	return []config.Flag{{
		Name:       k.cluster[i].Name,
		Key:        "metrics.per_partition",
		Text:       string(config.PerPartitionKafkaExporter),
		IsFallback: true,
	}}
}

// translate returns the flags that describe the cluster, with the values of their keys.
func (k *kafkaExporter) translate() []config.Flag {
	k.clearUnless("sasl.enabled", "sasl.", "sasl.username", "sasl.password", "sasl.mechanism")
	k.clearUnless("tls.enabled", "tls.", "tls.ca-file", "tls.cert-file", "tls.server-name")
	k.clearUnless("use.consumelag.zookeeper", "zookeeper.server", "zookeeper.server")
	if k.flag("sasl.enabled").Text == "true" {
		k.translateLogin()
	}
	// The charts of kafka_exporter always name these files. It ignores them if neither exists.
	if isMissing(k.flag("tls.cert-file").Text) && isMissing(k.flag("tls.key-file").Text) {
		if k.flag("tls.cert-file").Text != "" {
			slog.Warn("The client certificate does not exist: connecting without one", "flag", "--tls.cert-file")
		}
		k.clear("tls.cert-file")
		k.clear("tls.key-file")
	}
	// They also name a CA file that is empty, if nothing is verified.
	if k.flag("tls.insecure-skip-tls-verify").Text == "true" {
		k.clear("tls.ca-file")
	}
	// kafka_exporter reads offsets for each scrape, however rarely it refreshes metadata.
	refresh, err := config.ParseDuration(k.flag("refresh.metadata").Text)
	if err == nil && (refresh >= config.DefaultPollInterval || refresh == 0) {
		k.clear("refresh.metadata")
	}
	var flags []config.Flag
	if showAll := k.flag("offset.show-all").Text; showAll != "" {
		flags = append(flags, config.Flag{Name: "offset.show-all", Key: "groups.assigned_only", Text: strconv.FormatBool(showAll == "false")})
	}
	if url := k.flag("sasl.oauthbearer-token-url"); strings.HasPrefix(url.Text, "http:") {
		flags = append(flags, config.Flag{Name: url.Name, Key: "kafka.sasl.oauth.allow_http", Text: "true", IsFallback: url.IsFallback})
	}
	for _, f := range k.cluster {
		switch {
		case f.Key == idle && f.set:
			slog.Info("Flag of kafka_exporter has no effect", "flag", "--"+f.Name)
		case f.Key != idle && f.Key != "":
			flags = append(flags, f.Flag)
		}
	}
	return append(flags, k.labels()...)
}

// readVariables sets the flags without a value from kafka_exporter's environment variables.
func (k *kafkaExporter) readVariables() {
	hasTokenURL := k.flag("sasl.oauthbearer-token-url").Text != ""
	for name, variable := range kafkaExporterVariables {
		// A token file replaces the URL, but a variable must not override a flag.
		if name == "sasl.oauthbearer-token-file" && hasTokenURL {
			continue
		}
		f := k.flag(name)
		f.Text = cmp.Or(f.Text, os.Getenv(variable))
		f.IsFallback = !f.set
	}
}

// labels returns a flag for each label. The label kafka_cluster is the name of the cluster.
func (k *kafkaExporter) labels() (flags []config.Flag) {
	for label := range strings.SplitSeq(k.flag("kafka.labels").Text, ",") {
		name, value, found := strings.Cut(label, "=")
		name = strings.TrimSpace(name)
		switch {
		case found && name == "kafka_cluster":
			flags = append(flags, config.Flag{Name: "kafka.labels", Key: "name", Text: value})
		case found:
			flags = append(flags, config.Flag{Name: "kafka.labels", Key: "labels." + name, Text: value})
		case name != "":
			slog.Warn("A label without a value is ignored, as by kafka_exporter", "flag", "--kafka.labels", "label", label)
		}
	}
	return flags
}

// clearUnless clears the flags with a prefix if the one that switches them on is off. It warns about the named ones.
func (k *kafkaExporter) clearUnless(needed, prefix string, names ...string) {
	if k.flag(needed).Text == "true" {
		return
	}
	for _, name := range names {
		if k.flag(name).Text != "" {
			slog.Warn("Flag has no effect without another one", "flag", "--"+name, "needs", "--"+needed)
		}
	}
	k.clear(prefix)
}

func isMissing(file string) bool {
	_, err := os.Stat(file)
	return errors.Is(err, fs.ErrNotExist)
}

// clear removes the values of the flags whose name begins with prefix.
func (k *kafkaExporter) clear(prefix string) {
	for _, f := range k.cluster {
		if strings.HasPrefix(f.Name, prefix) {
			f.Text = ""
		}
	}
}

func (k *kafkaExporter) translateLogin() {
	mechanism := k.flag("sasl.mechanism")
	switch strings.ToLower(mechanism.Text) {
	case "":
		mechanism.Text = string(config.Plain)
		mechanism.IsFallback = true
	case "awsiam":
		mechanism.Text = string(config.AWSMSKIAM)
	case "oauthbearer":
		k.flag("sasl.username").Key = "kafka.sasl.oauth.client_id"
		k.flag("sasl.password").Key = "kafka.sasl.oauth.client_secret"
		if k.flag("sasl.oauthbearer-token-file").Text != "" {
			k.clear("sasl.oauthbearer-token-url")
			k.clear("sasl.oauthbearer-scopes")
			k.clear("sasl.username")
			k.clear("sasl.password")
		}
	case "gssapi":
		unused := "sasl.keytab-path"
		if k.flag("sasl.kerberos-auth-type").Text == "keytabAuth" {
			unused = "sasl.password"
		}
		k.clear(unused)
	}
}

// listen returns a function that serves HTTP, with TLS if these flags enable it.
func (k *kafkaExporter) listen(flags *web.FlagConfig, log *slog.Logger) (func(*http.Server) error, error) {
	if !k.serverTLS {
		if k.clientCerts || k.serverFiles.TLSCertPath != "" {
			log.Warn("Flag has no effect without another one", "flag", "--server.tls.*", "needs", "--server.tls.enabled")
		}
		return func(server *http.Server) error { return web.ListenAndServe(server, flags, log) }, nil
	}
	if *flags.WebConfigFile != "" {
		return nil, errors.New("--server.tls.enabled cannot be combined with --web.config.file, which has TLS settings of its own")
	}
	files := k.serverFiles
	if k.clientCerts {
		files.ClientAuth = requireClientCert
	} else {
		files.ClientCAs = ""
	}
	serverTLS, err := web.ConfigToTLSConfig(&files)
	if err != nil {
		return nil, fmt.Errorf("--server.tls.enabled: %w", config.WithoutSecrets(err))
	}
	return func(server *http.Server) error {
		server.TLSConfig = serverTLS
		return serveTLS(server, *flags.WebListenAddresses, log)
	}, nil
}

func serveTLS(server *http.Server, addresses []string, log *slog.Logger) error {
	errs := make(chan error, len(addresses))
	for _, address := range addresses {
		listener, err := net.Listen("tcp", address)
		if err != nil {
			return err
		}
		log.Info("Listening with TLS", "address", listener.Addr().String())
		go func() { errs <- server.ServeTLS(listener, "", "") }()
	}
	return <-errs
}
