package config

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
	"golang.org/x/text/encoding/charmap"
)

// This file translates the client.properties of Kafka's tools into keys below kafka. command_config_tls.go has the
// TLS properties, and librdkafka.go the logins of librdkafka's clients.

const (
	protocolProperty = "security.protocol"
	jaasProperty     = "sasl.jaas.config"
	handlerProperty  = "sasl.login.callback.handler.class"
	iamHandler       = "software.amazon.msk.auth.iam.IAMOAuthBearerLoginCallbackHandler"
)

// tokenHandlers are the classes that get tokens as evenkeel does: those of Kafka and of Strimzi.
var tokenHandlers = []string{"OAuthBearerLoginCallbackHandler", "JaasClientOauthLoginCallbackHandler"}

var errProviders = errors.New("config.providers are not supported; write the value itself, or remove it and configure authentication in kafka.sasl")

const useTokenFile = "let another program write tokens to kafka.sasl.oauth.token_file"

// setting is a key below kafka, and the property that it comes from. A setting without text only names the property
// in errors.
type setting struct {
	key      string
	property string
	text     string
}

type translation struct {
	properties map[string]string
	module     loginModule
	// kafka is what the configuration itself has.
	kafka    *Kafka
	settings []setting
	warnings []string
}

// applyCommandConfig adds the settings of a cluster's properties file. The path is that of its section kafka.
// Flags and a properties file that a flag names take precedence over the configuration file and its properties file.
func (s *source) applyCommandConfig(c *Cluster, path string) (warnings []error, err error) {
	k := &c.Kafka
	if k.CommandConfig == "" {
		return nil, nil
	}
	fileKey := path + ".command_config"
	// Until the file is found, its name may be the properties themselves.
	if err := validFile(fileKey, k.CommandConfig); err != nil {
		return nil, errorAt(fileKey, "must be the path of a properties file, not its content; %w", errors.Unwrap(err))
	}
	t, err := translateFile(k)
	if err != nil {
		return nil, errorAt(fileKey, "%s: %w", k.CommandConfig, err)
	}
	for _, warning := range t.warnings {
		warnings = append(warnings, errorAt(fileKey, "%s: %s", k.CommandConfig, warning))
	}
	for _, one := range t.settings {
		if s.setByFlag[fileKey] && one.text != "" {
			s.unset(c, replacedBy("kafka."+one.key)...)
		}
	}
	for _, one := range t.settings {
		origin := origin{fileKey, k.CommandConfig + ": " + one.property}
		keyPath := path + "." + one.key
		if !s.setByFlag[fileKey] && s.isReplacedByFlag("kafka."+one.key) {
			continue
		}
		if s.keysWithValue[keyPath] {
			if one.text != "" && !hasValue(k, one) {
				return nil, errorAt(keyPath, "has a different value in %s; remove one of the two", origin.name)
			}
			continue
		}
		s.origins[keyPath] = origin
		if err := setKey(k, one); err != nil {
			return nil, within(path, err)
		}
	}
	return warnings, nil
}

// origin is the property that has set a key.
type origin struct {
	// fileKey is the path of the key command_config.
	fileKey string
	name    string
}

var lastIndex = regexp.MustCompile(`\[\d+\]$`)

// atProperty replaces the key in an error by the property that has set it.
func (s *source) atProperty(err error) error {
	var e *keyError
	if !errors.As(err, &e) {
		return err
	}
	if origin, found := s.origins[lastIndex.ReplaceAllString(e.path, "")]; found {
		return errorAt(origin.fileKey, "%s: %w", origin.name, e.err)
	}
	return err
}

func setKey(k *Kafka, one setting) error {
	if one.text == "" {
		return nil
	}
	mapping := &yaml.Node{Kind: yaml.MappingNode}
	set(mapping, one.key, one.text)
	return newSource("").read(mapping, reflect.ValueOf(k).Elem(), "", "")
}

// hasValue reports whether a key already has the value of a setting.
func hasValue(k *Kafka, one setting) bool {
	if name, isExtension := strings.CutPrefix(one.key, "sasl.oauth.extensions."); isExtension {
		return k.SASL.OAuth.Extensions[name] == one.text
	}
	var other Kafka
	return setKey(&other, one) == nil && reflect.DeepEqual(field(*k, one.key).Interface(), field(other, one.key).Interface())
}

func translateFile(k *Kafka) (*translation, error) {
	data, err := readEncoded(k.CommandConfig, charmap.ISO8859_1)
	if err != nil {
		return nil, err
	}
	t := &translation{kafka: k}
	t.properties, err = parseProperties(string(data))
	if err != nil {
		return nil, err
	}
	if err := t.translate(); err != nil {
		return nil, err
	}
	return t, t.checkValues()
}

func (t *translation) set(key, property, text string) {
	t.settings = append(t.settings, setting{key, property, text})
}

// copyFirst sets a key to the first of some properties or options of the login module that has a value.
func (t *translation) copyFirst(key string, names ...string) (text string) {
	property, text := t.first(names...)
	t.set(key, property, text)
	return text
}

func (t *translation) first(names ...string) (property, text string) {
	for _, name := range names {
		if text := t.module.options[name]; text != "" {
			return name + " in " + jaasProperty, text
		}
		if text := t.properties[name]; text != "" && strings.Contains(name, ".") {
			return name, text
		}
	}
	if strings.HasPrefix(names[0], "sasl.") {
		return names[0], ""
	}
	return names[0] + " in " + jaasProperty, ""
}

// firstProperty returns the first of some properties that has a value, or the name of the first.
func (t *translation) firstProperty(names ...string) (property, text string) {
	for _, name := range names {
		if text := t.properties[name]; text != "" {
			return name, text
		}
	}
	return names[0], ""
}

func (t *translation) translate() error {
	property, brokers := t.firstProperty("bootstrap.servers", "metadata.broker.list")
	t.set("brokers", property, withoutRepetitions(brokers))
	protocol := strings.ToUpper(t.properties[protocolProperty])
	if !slices.Contains([]string{"", "PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"}, protocol) {
		return errors.New(protocolProperty + ": must be PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL; a # after a value does not start a comment")
	}
	for _, name := range t.names() {
		// A misspelled security.protocol would leave the connection in plain text.
		if strings.HasPrefix(name, "security.") && name != protocolProperty && name != "security.providers" {
			return fmt.Errorf("%s: %w", name, errUnknownTLSProperty)
		}
	}
	hasTLS := strings.HasSuffix(protocol, "SSL")
	hasLogin := strings.HasPrefix(protocol, "SASL_")
	if protocol != "" {
		t.set("tls.enabled", protocolProperty, fmt.Sprint(hasTLS))
	}
	if hasTLS {
		if err := t.translateTLS(); err != nil {
			return err
		}
	}
	if hasLogin {
		return t.translateLogin()
	}
	if protocol != "" && t.kafka.SASL.Mechanism != "" {
		return errors.New(protocolProperty + ": does not use SASL, but kafka.sasl.mechanism is set; remove one of the two")
	}
	for _, property := range []string{jaasProperty, "sasl.username", "ssl.truststore.location", "ssl.ca.location", "ssl.keystore.location", "ssl.key.location"} {
		if t.properties[property] != "" && protocol == "" {
			t.warnings = append(t.warnings, property+" has no effect without "+protocolProperty)
		}
	}
	return nil
}

// withoutRepetitions returns a list with each element once. Java accepts an address twice, and our own keys do not.
func withoutRepetitions(list string) string {
	var elements []string
	for element := range strings.SplitSeq(list, ",") {
		element = strings.TrimSpace(element)
		if !slices.Contains(elements, element) {
			elements = append(elements, element)
		}
	}
	return strings.Join(elements, ",")
}

func (t *translation) translateLogin() (err error) {
	property, mechanism := t.firstProperty("sasl.mechanism", "sasl.mechanisms")
	mechanism = strings.ToUpper(cmp.Or(mechanism, string(GSSAPI)))
	// Other vendors use the same name in their own package. Shaded jars add a prefix.
	if strings.HasSuffix(t.properties[handlerProperty], iamHandler) {
		mechanism = string(AWSMSKIAM)
	}
	t.set("sasl.mechanism", property, mechanism)
	t.copyFirst("sasl.kerberos.service_name", "sasl.kerberos.service.name")
	if t.properties[jaasProperty] == "" {
		return t.translateLibrdkafkaLogin(Mechanism(mechanism))
	}
	if strings.HasPrefix(t.properties[jaasProperty], "${") {
		return fmt.Errorf("%s: %w", jaasProperty, errProviders)
	}
	t.module, err = parseJAAS(t.properties[jaasProperty])
	if err != nil {
		return fmt.Errorf("%s: %w", jaasProperty, err)
	}
	switch name := simpleName(t.module.class); {
	case name == "IAMLoginModule", name == "OAuthBearerLoginModule" && mechanism == string(AWSMSKIAM):
		return t.translateIAM()
	case name == "OAuthBearerLoginModule" && mechanism == string(OAuthBearer):
		return t.translateOAuth()
	case name == "Krb5LoginModule" && mechanism == string(GSSAPI):
		return t.translateKerberos("keyTab", "principal")
	case !slices.Contains([]string{"PlainLoginModule", "ScramLoginModule", "Krb5LoginModule", "OAuthBearerLoginModule"}, name):
		return fmt.Errorf("%s: evenkeel does not know the login module %s; it knows those for PLAIN, SCRAM, Kerberos, OAUTHBEARER and MSK's IAM",
			jaasProperty, t.module.class)
	case mechanism == string(GSSAPI), mechanism == string(OAuthBearer), name == "Krb5LoginModule", name == "OAuthBearerLoginModule":
		return fmt.Errorf("sasl.mechanism: is missing, or does not match the login module %s", t.module.class)
	}
	t.copyFirst("sasl.username", "username")
	t.copyFirst("sasl.password", "password")
	return t.refuse("tokenauth")
}

// simpleName returns the name of a class without its package, which some distributions change.
func simpleName(class string) string { return class[strings.LastIndexByte(class, '.')+1:] }

// refuse returns an error if the login module has an option that would make Java log in as somebody else.
func (t *translation) refuse(options ...string) error {
	for _, option := range options {
		text := t.module.options[option]
		if strings.HasPrefix(option, "oauth.") {
			_, text = t.first(option)
		}
		if text != "" && !strings.EqualFold(text, "false") {
			return fmt.Errorf("%s: evenkeel does not support the option %s", jaasProperty, option)
		}
	}
	return nil
}

// keytabPrefix matches what Java removes from the name of a keytab.
var keytabPrefix = regexp.MustCompile(`^(?i:file):(//)?`)

func (t *translation) translateKerberos(keytabName, principalName string) error {
	property, keytab := t.first(keytabName)
	t.set("sasl.kerberos.keytab_file", property, keytabPrefix.ReplaceAllString(keytab, ""))
	if keytab == "" && len(given(t.kafka.SASL, "password", "password_file", "kerberos.keytab_file")) == 0 {
		return errors.New(property + ": required, because evenkeel cannot use a ticket cache")
	}
	property, principal := t.first(principalName)
	user, realm, _ := strings.Cut(principal, "@")
	t.set("sasl.username", property, user)
	t.set("sasl.kerberos.realm", property, realm)
	if t.properties["sasl.kerberos.service.name"] == "" {
		t.copyFirst("sasl.kerberos.service_name", "serviceName")
	}
	// Java does not negotiate FAST, which fails with Active Directory.
	t.kafka.SASL.Kerberos.DisableFAST = true
	// Java gets the file by an option of the JVM, and MIT's tools by this variable.
	if t.kafka.SASL.Kerberos.ConfigFile == defaultKerberos.ConfigFile {
		t.set("sasl.kerberos.config_file", "krb5.conf, which the variable KRB5_CONFIG names", os.Getenv("KRB5_CONFIG"))
	}
	return nil
}

// warn adds a warning for an option that evenkeel does not use.
func (t *translation) warn(option, instead string) {
	_, isOption := t.module.options[option]
	_, isProperty := t.properties[option]
	if isOption || isProperty {
		t.warnings = append(t.warnings, option+" has no effect: "+instead)
	}
}

// names returns the sorted options of the login module and properties that have a value.
func (t *translation) names() []string {
	all := slices.AppendSeq(slices.Collect(maps.Keys(t.module.options)), maps.Keys(t.properties))
	slices.Sort(all)
	return slices.DeleteFunc(all, func(name string) bool {
		_, text := t.first(name)
		return text == ""
	})
}

var (
	extensionName = regexp.MustCompile(`^(?:extension_|oauth\.sasl\.extension\.)(.+)`)
	assertionName = regexp.MustCompile(`^(?:sasl\.oauthbearer|oauth\.client)\.assertion`)
)

func (t *translation) translateOAuth() error {
	for _, name := range t.names() {
		if found := extensionName.FindStringSubmatch(name); found != nil {
			t.copyFirst("sasl.oauth.extensions."+found[1], name)
		}
	}
	if t.kafka.SASL.OAuth.TokenFile != "" {
		return nil
	}
	if handler := t.properties[handlerProperty]; handler != "" && !slices.Contains(tokenHandlers, simpleName(handler)) {
		// A continued line may have added a secret.
		if !className.MatchString(handler) {
			handler = `this value (check for a \ at the end of its line)`
		}
		return fmt.Errorf("%s: %s is not supported; %s", handlerProperty, handler, useTokenFile)
	}
	property, endpoint := t.first("sasl.oauthbearer.token.endpoint.url", "oauth.token.endpoint.uri")
	if u, err := url.Parse(endpoint); err == nil && u.Scheme == "file" {
		t.set("sasl.oauth.token_file", property, cmp.Or(u.Path, u.Opaque))
		return nil
	}
	if t.copyFirst("sasl.oauth.token_file", "oauth.access.token.location") != "" {
		return nil
	}
	t.set("sasl.oauth.token_url", property, endpoint)
	switch caProperty, ca := t.firstProperty("https.ca.location"); {
	case strings.HasPrefix(endpoint, "http:"):
		t.set("sasl.oauth.allow_http", property, "true")
	case ca != "" && ca != systemCAs:
		t.set("sasl.oauth.ca_file", caProperty, ca)
	default:
		t.copyEndpointTLS("sasl.oauth.ca_file", "ssl.truststore.location")
		t.copyEndpointTLS("sasl.oauth.ca_password", "ssl.truststore.password")
	}
	t.copyFirst("sasl.oauth.client_id", "sasl.oauthbearer.client.credentials.client.id", "clientId", "oauth.client.id", "sasl.oauthbearer.client.id")
	secret := t.copyFirst("sasl.oauth.client_secret",
		"sasl.oauthbearer.client.credentials.client.secret", "clientSecret", "oauth.client.secret", "sasl.oauthbearer.client.secret")
	hasSecret := secret != "" || len(given(t.kafka.SASL.OAuth, "client_secret", "client_secret_file")) > 0
	if !hasSecret && slices.ContainsFunc(t.names(), assertionName.MatchString) {
		return errors.New("client assertions are not supported; use a client secret, or " + useTokenFile)
	}
	if t.properties["https.ca.pem"] != "" {
		return errors.New("https.ca.pem: not supported; put the certificates in a file, and name it in https.ca.location")
	}
	t.warn("oauth.client.credentials.grant.type", "evenkeel always sends client_credentials")
	t.warn("oauth.ssl.endpoint.identification.algorithm", "evenkeel always checks the name of the token endpoint")
	t.copyFirst("sasl.oauth.scopes", "sasl.oauthbearer.scope", "scope", "oauth.scope")
	return t.refuse("oauth.username", "oauth.refresh.token", "oauth.audience",
		"ssl.truststore.certificates", "oauth.ssl.truststore.certificates", "ssl.keystore.location", "ssl.keystore.key")
}

// copyEndpointTLS sets a key for the token endpoint to an option of the login module, or to Strimzi's name for it. A
// property of the same name is for the brokers.
func (t *translation) copyEndpointTLS(key, option string) {
	if t.module.options[option] == "" {
		option = "oauth." + option
	}
	t.copyFirst(key, option)
}

// mskRegion finds the region in the address of a broker.
var mskRegion = regexp.MustCompile(`\.kafka(?:-serverless)?\.([a-z0-9-]+)\.amazonaws\.com`)

func (t *translation) translateIAM() error {
	t.copyFirst("sasl.aws.role_arn", "awsRoleArn")
	t.copyFirst("sasl.aws.profile", "awsProfileName")
	t.warn("awsRoleSessionName", "the session is named evenkeel")
	t.warn("awsStsRegion", "evenkeel asks STS in the region of the brokers")
	region := cmp.Or(os.Getenv("AWS_REGION"), os.Getenv("AWS_DEFAULT_REGION"))
	if found := mskRegion.FindStringSubmatch(t.properties["bootstrap.servers"] + strings.Join(t.kafka.Brokers, ",")); found != nil {
		region = found[1]
	}
	if t.kafka.SASL.AWS.Region == "" {
		t.set("sasl.aws.region", "the region in the brokers' names or in the variable AWS_REGION", region)
	}
	return t.refuse("awsRoleAccessKeyId", "awsRoleExternalId")
}

// doubleEncoded matches a character in UTF-8 that was read as Latin-1.
var doubleEncoded = regexp.MustCompile(`[\x{c2}-\x{f4}][\x{80}-\x{bf}]`)

// checkValues finds values that do not mean what they look like.
func (t *translation) checkValues() error {
	for _, one := range t.settings {
		if t.properties["config.providers"] != "" && strings.Contains(one.text, "${") {
			return fmt.Errorf("%s: %w", one.property, errProviders)
		}
		if doubleEncoded.MatchString(one.text) {
			t.warnings = append(t.warnings, one.property+` looks like UTF-8, but is read as Latin-1, as in Java; write such characters as \uXXXX`)
		}
	}
	return nil
}
