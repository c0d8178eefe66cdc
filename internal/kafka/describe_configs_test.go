package kafka

import (
	"errors"
	"reflect"
	"testing"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/fakekafka"
)

func TestConfigs(t *testing.T) {
	setting := func(m *message, code int16, kind int8, name, value string) {
		m.int16(code).int8(0).int8(kind).compact(name)
		if code != 0 {
			m.int8(1).int8(0)
			return
		}
		m.int8(2).compact("min.insync.replicas").compact(value).int8(0).int8(1).int8(0).int8(1).int8(3).int8(0).int8(0).int8(0)
	}
	f := newKRaftBroker(t, func(r fakekafka.Request) fakekafka.Response {
		m := new(message).int8(0).int32(0)
		if r.Body[2] == 4 { // a broker
			setting(m.int8(2), 0, 4, "3", "1")
		} else {
			m.int8(4)
			setting(m, 0, 2, "orders", "2")
			setting(m, 3, 2, "deleted", "")
			setting(m, 29, 2, "secret", "")
		}
		return m.int8(0).response()
	})
	c := newTestClient(t)
	values, errs, err := c.TopicConfigs(testContext(t), f.node(0), []string{"orders", "deleted", "secret", "missing"}, "min.insync.replicas")
	if err != nil || !reflect.DeepEqual(values, map[string]map[string]string{"orders": {"min.insync.replicas": "2"}}) || len(errs) != 3 {
		t.Fatalf("TopicConfigs = %v, %v, %v", values, errs, err)
	}
	if !errors.Is(errs["deleted"], ErrUnknownTopic) || Reason(errs["secret"]) != cluster.ReasonPermission || !errors.Is(errs["missing"], errNotInResponse) {
		t.Errorf("errors: %v", errs)
	}
	if got, err := c.BrokerConfigs(testContext(t), f.node(0), "min.insync.replicas"); got["min.insync.replicas"] != "1" || err != nil {
		t.Errorf("BrokerConfigs = %q, %v; want 1", got, err)
	}
	if got, err := c.BrokerConfigs(testContext(t), f.node(0), "no.such.setting"); len(got) > 0 || err != nil {
		t.Errorf("BrokerConfigs of a missing key = %q, %v", got, err)
	}
	before := len(f.received())
	if values, errs, err := c.TopicConfigs(testContext(t), f.node(0), nil, "min.insync.replicas"); len(values)+len(errs) > 0 || err != nil || len(f.received()) != before {
		t.Errorf("TopicConfigs of no topics = %v, %v, %v", values, errs, err)
	}
}

// Kafka sends null for a sensitive value, but other implementations may only set the flag.
func TestSensitiveConfig(t *testing.T) {
	f := newKRaftBroker(t, func(fakekafka.Request) fakekafka.Response {
		const isSensitive = 1
		m := new(message).int8(0).int32(0).int8(2).int16(0).int8(0).int8(2).compact("orders")
		m.int8(2).compact("key").compact("hunter2").int8(0).int8(1).int8(isSensitive).int8(1).int8(3).int8(0).int8(0).int8(0)
		return m.int8(0).response()
	})
	values, _, err := newTestClient(t).TopicConfigs(testContext(t), f.node(0), []string{"orders"}, "key")
	if err != nil || !reflect.DeepEqual(values, map[string]map[string]string{"orders": {"key": ""}}) {
		t.Errorf("TopicConfigs = %v, %v", values, err)
	}
}
