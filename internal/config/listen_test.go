package config

import (
	"strings"
	"testing"
)

func TestDefaultExternalURL(t *testing.T) {
	for _, c := range []struct {
		addresses string
		hasTLS    bool
		web       string
		want      string
	}{
		{addresses: ":9308", want: "http://mon1:9308"},
		{addresses: "0.0.0.0:1", hasTLS: true, want: "https://mon1:1"},
		{addresses: "[::]:1", want: "http://mon1:1"},
		{addresses: "10.0.0.1:1", want: "http://10.0.0.1:1"},
		{addresses: "[fe80::1%eth0]:1", want: "http://[fe80::1%25eth0]:1"},
		{addresses: "[::1]:1 127.0.0.1:2", want: "http://[::1]:1"},
		{addresses: "localhost:1 127.0.0.1:2 :0 other:3 :4", want: "http://other:3"},
		{addresses: ":0", want: ""},
		{addresses: ":1", web: "allowed_hosts: [a.example]", want: "http://a.example:1"},
		{addresses: ":1", web: "allowed_hosts: [a.example, mon1]", want: "http://mon1:1"},
		{addresses: ":1", web: "external_url: 'https://a.example/b'", want: "https://a.example/b"},
	} {
		cfg := parse(t, minimal("")+"web: {"+c.web+"}\n")
		cfg.UseListeners(Listeners{Addresses: strings.Fields(c.addresses), HasTLS: c.hasTLS, Hostname: "mon1"})
		if cfg.Web.ExternalURL != c.want || cfg.Clusters[0].ExternalURL != c.want {
			t.Errorf("%+v: got %q, and %q in the cluster", c, cfg.Web.ExternalURL, cfg.Clusters[0].ExternalURL)
		}
	}
}

func TestExternalURLWithCredentials(t *testing.T) {
	for url, isValid := range map[string]bool{
		"https://ann:hunter2@a.example": false,
		"https://hunter2@a.example":     false,
		"https://a.example/@team":       true,
	} {
		_, ofFile := Parse("f.yml", []byte(minimal("")+"web: {external_url: '"+url+"'}\n"))
		_, ofFlag := Parse("f.yml", []byte(minimal("")), Flag{Name: "web.external-url", Key: ExternalURLKey, Text: url})
		for _, err := range []error{ofFile, ofFlag} {
			if (err == nil) != isValid || err != nil && strings.Contains(err.Error(), "hunter2") {
				t.Errorf("%s: got %v", url, err)
			}
		}
	}
}
