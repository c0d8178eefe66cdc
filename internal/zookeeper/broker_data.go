package zookeeper

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// registrationJSON is the data of /brokers/ids/ID. Kafka 0.10.0 added the rack, and 0.10.2
// listener names and their protocols.
type registrationJSON struct {
	Version   int               `json:"version"`
	Endpoints []string          `json:"endpoints"`
	Protocols map[string]string `json:"listener_security_protocol_map"`
	Rack      string            `json:"rack"`
}

// parseRegistration returns what it can read of a registration. The error says what is wrong with it.
func parseRegistration(id int32, data []byte) (*cluster.Registration, error) {
	r := &cluster.Registration{ID: id}
	var raw registrationJSON
	if err := json.Unmarshal(data, &raw); err != nil {
		return r, err
	}
	r.Version = raw.Version
	r.Rack = raw.Rack
	// Kafka 0.8 is not supported, but its registration is not damaged.
	if raw.Version == 1 {
		return r, nil
	}
	if raw.Version < 2 {
		return r, fmt.Errorf("unsupported registration version %d", raw.Version)
	}
	if len(raw.Endpoints) == 0 {
		return r, errors.New("registration without an endpoint")
	}
	var damage error
	for _, text := range raw.Endpoints {
		e, err := parseEndpoint(text, raw.Protocols)
		if err != nil {
			damage = cmp.Or(damage, err)
			continue
		}
		r.Endpoints = append(r.Endpoints, e)
	}
	return r, damage
}

// parseEndpoint parses LISTENER://host:port. The host may be empty or an IPv6 address in
// brackets. Without a protocol map, the listener is named after its protocol.
func parseEndpoint(text string, protocols map[string]string) (cluster.Endpoint, error) {
	listener, address, found := strings.Cut(text, "://")
	host, portText, hasPort := strings.CutLast(address, ":")
	if !found || listener == "" || !hasPort {
		return cluster.Endpoint{}, fmt.Errorf("endpoint %.80q is not LISTENER://host:port", text)
	}
	port, err := strconv.ParseUint(portText, 10, 16)
	if err != nil || port == 0 {
		return cluster.Endpoint{}, fmt.Errorf("endpoint %.80q has no valid port", text)
	}
	host = strings.TrimSuffix(strings.TrimPrefix(host, "["), "]")
	protocol := listener
	if len(protocols) > 0 {
		protocol = protocols[listener]
		if protocol == "" {
			return cluster.Endpoint{}, fmt.Errorf("endpoint %.80q has no security protocol", text)
		}
	}
	if protocol == "PLAINTEXTSASL" { // Hortonworks' name
		protocol = "SASL_PLAINTEXT"
	}
	return cluster.Endpoint{Listener: listener, Protocol: protocol, Host: host, Port: int(port)}, nil
}

// parseController parses /controller. The epoch exists since Kafka 3.4, and is -1 for brokers.
func parseController(data []byte) (c cluster.Controller, kraft bool, err error) {
	var raw struct {
		Broker *int32 `json:"brokerid"`
		Epoch  *int32 `json:"kraftControllerEpoch"`
	}
	if err := json.Unmarshal(data, &raw); err != nil {
		return c, false, err
	}
	if raw.Broker == nil || *raw.Broker < 0 {
		return c, false, errors.New("no broker id")
	}
	return cluster.Controller{ID: *raw.Broker, Exists: true, Named: true}, raw.Epoch != nil && *raw.Epoch >= 0, nil
}

// parseMigration parses /migration. The epoch is -1 until a KRaft controller has taken over.
func parseMigration(data []byte) (kraft bool, err error) {
	var raw struct {
		Epoch *int32 `json:"kraft_controller_epoch"`
	}
	err = json.Unmarshal(data, &raw)
	return err == nil && raw.Epoch != nil && *raw.Epoch >= 0, err
}

// parseClusterID parses /cluster/id.
func parseClusterID(data []byte) (string, error) {
	var raw struct {
		ID string `json:"id"`
	}
	if err := json.Unmarshal(data, &raw); err != nil {
		return "", err
	}
	if raw.ID == "" {
		return "", errors.New("no cluster id")
	}
	return raw.ID, nil
}

// parseID parses a broker or partition id. It rejects other spellings of a number, such as 00,
// since they would duplicate an id.
func parseID(name string) (int32, error) {
	id, err := strconv.ParseInt(name, 10, 32)
	if err != nil || id < 0 || strconv.FormatInt(id, 10) != name {
		return 0, fmt.Errorf("invalid id %.40q", name)
	}
	return int32(id), nil
}
