package fieldcases

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net"
	"path"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v4"
)

// zkAddress is what a configured address leads to: one server, or several behind a load
// balancer, which take the connections in turn.
type zkAddress []zkServer

// UnmarshalYAML accepts a single server as well.
func (a *zkAddress) UnmarshalYAML(node *yaml.Node) error {
	if node.Kind == yaml.SequenceNode {
		return node.Decode((*[]zkServer)(a))
	}
	*a = make(zkAddress, 1)
	return node.Decode(&(*a)[0])
}

// zkServer is a ZooKeeper server.
type zkServer struct {
	State    string            // "" for up; down: refuses connections; hanging: never answers; closing: closes them at once
	Mode     string            // as in the reply to srvr; "" if it does not serve requests
	ID       int               // server id in the reply to conf
	Release  string            // 3.8.4 by default
	Allow    []string          // allowed commands; srvr by default
	Replies  map[string]string // replies to commands, instead of the default ones
	Sessions string            // "" for granted; hanging: the connect request is never answered; slow: after three seconds
	Error    int32             // error code of all requests in a session

	received int // requests so far
}

const notServing = "This ZooKeeper instance is not currently serving requests\n"

// reply returns the reply to a four-letter word.
func (s zkServer) reply(word string) string {
	if reply, ok := s.Replies[word]; ok {
		return reply
	}
	allowed := word == "srvr" && s.Allow == nil
	for _, w := range s.Allow {
		allowed = allowed || w == word
	}
	release := s.Release
	if release == "" {
		release = "3.8.4"
	}
	release += "-1234567, built on 2024-02-12 22:16 UTC"
	switch {
	case !allowed:
		return word + " is not executed because it is not in the whitelist.\n"
	case word == "conf":
		return fmt.Sprintf("clientPort=2181\nserverId=%d\n", s.ID)
	case word == "ruok":
		return "imok"
	case s.Mode == "":
		return notServing
	case word == "srvr", word == "stat":
		reply := "Zookeeper version: " + release + "\n"
		if word == "stat" {
			reply += "Clients:\n /192.0.2.1:40312[0](queued=0,recved=1,sent=0)\n\n"
		}
		return reply + fmt.Sprintf(
			"Latency min/avg/max: 0/0.5/12\nReceived: %d\nSent: 99\nConnections: 3\nOutstanding: 0\nZxid: 0x100000020\nMode: %s\nNode count: 140\n",
			s.received,
			s.Mode,
		)
	case word == "mntr":
		return "zk_version\t" + release + "\nzk_server_state\t" + s.Mode + "\nzk_znode_count\t140\n"
	default:
		return ""
	}
}

// serveZooKeeper serves a connection: a four-letter word or a session.
func (c *fakeCluster) serveZooKeeper(name string, turn int, conn net.Conn) {
	c.mu.Lock()
	servers := c.ZooKeeper[name]
	index := turn % len(servers)
	server := servers[index]
	server.received = 1000*(len(servers)-index) + turn
	c.mu.Unlock()
	var head [4]byte
	if server.State == "down" || server.State == "closing" { // the former behind a load balancer
		return
	}
	if server.State == "hanging" {
		hang(conn)
		return
	}
	if _, err := io.ReadFull(conn, head[:]); err != nil {
		return
	}
	switch {
	case head[0] != 0: // not the size of a request
		_, _ = io.WriteString(conn, server.reply(string(head[:])))
	case server.Sessions == "hanging":
		hang(conn)
	case server.Mode != "":
		c.serveSession(func() zkServer { return c.zooKeeper(name, index) }, head, conn)
	}
}

// zooKeeper returns the current state of a server.
func (c *fakeCluster) zooKeeper(name string, index int) zkServer {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.ZooKeeper[name][index]
}

// Operations and error codes of ZooKeeper's protocol.
const (
	opExists   = 3
	opGetData  = 4
	opSync     = 9
	opPing     = 11
	opChildren = 12
	opAuth     = 100
	opClose    = -11
	codeNoNode = -101
)

// serveSession answers reads. It closes the connection on anything else, and when the server stops
// serving.
func (c *fakeCluster) serveSession(current func() zkServer, head [4]byte, conn net.Conn) {
	hello := make([]byte, binary.BigEndian.Uint32(head[:]))
	if _, err := io.ReadFull(conn, hello); err != nil || len(hello) < 24 {
		return
	}
	if current().Sessions == "slow" {
		<-time.After(3 * time.Second)
	}
	var j jute
	j.int32(0).int32(int32(binary.BigEndian.Uint32(hello[12:]))).int64(1).bytes(make([]byte, 16))
	j = append(j, 0)
	watched := map[string]string{} // data and version of the znodes with a watch
	for {
		if _, err := conn.Write(append(c.watchEvents(watched), j.frame()...)); err != nil {
			return
		}
		if _, err := io.ReadFull(conn, head[:]); err != nil {
			return
		}
		frame := make([]byte, binary.BigEndian.Uint32(head[:]))
		if _, err := io.ReadFull(conn, frame); err != nil {
			return
		}
		server := current()
		if server.Mode == "" {
			return
		}
		xid := int32(binary.BigEndian.Uint32(frame))
		op := int32(binary.BigEndian.Uint32(frame[4:]))
		body, code, ok := c.read(op, frame[8:])
		if !ok {
			return
		}
		if op == opGetData && frame[len(frame)-1] == 1 {
			c.watch(frame[8:], watched)
		}
		if server.Error != 0 && op != opPing && op != opClose {
			body = nil
			code = server.Error
		}
		j = nil
		j.int32(xid).int64(1).int32(code)
		j = append(j, body...)
	}
}

// watch remembers the requested znode.
func (c *fakeCluster) watch(request []byte, watched map[string]string) {
	name := string(request[4 : 4+binary.BigEndian.Uint32(request)])
	c.mu.Lock()
	defer c.mu.Unlock()
	if data, exists := c.tree()[name]; exists {
		watched[name] = fmt.Sprint(c.version(name), data)
	}
}

// watchEvents returns the events of watched znodes that have changed, and removes their watches.
func (c *fakeCluster) watchEvents(watched map[string]string) (events []byte) {
	const dataChanged = 3
	const connected = 3
	c.mu.Lock()
	defer c.mu.Unlock()
	znodes := c.tree()
	for name, before := range watched {
		if data, exists := znodes[name]; exists && fmt.Sprint(c.version(name), data) == before {
			continue
		}
		delete(watched, name)
		var event jute
		event.int32(-1).int64(-1).int32(0).int32(dataChanged).int32(connected).bytes([]byte(name))
		events = append(events, event.frame()...)
	}
	return events
}

// read answers a request.
func (c *fakeCluster) read(op int32, request []byte) (body jute, code int32, ok bool) {
	switch op {
	case opPing, opClose, opAuth:
		return nil, 0, true
	case opExists, opGetData, opChildren, opSync:
	default:
		return nil, 0, false
	}
	size := binary.BigEndian.Uint32(request)
	name := string(request[4 : 4+size])
	if op == opSync {
		return *body.bytes([]byte(name)), 0, true
	}
	c.mu.Lock()
	znodes := c.tree()
	version := c.version(name)
	c.mu.Unlock()
	children := map[string]bool{}
	for p := range znodes {
		for ; p != "/"; p = path.Dir(p) {
			if path.Dir(p) == name {
				children[path.Base(p)] = true
			}
		}
	}
	data, exists := znodes[name]
	if !exists && len(children) == 0 && name != "/" {
		return nil, codeNoNode, true
	}
	switch op {
	case opGetData:
		body.bytes([]byte(data))
	case opChildren:
		body.int32(int32(len(children)))
		for child := range children {
			body.bytes([]byte(child))
		}
	}
	return *body.stat(version, len(data), len(children)), 0, true
}

// version returns the version of a znode. Only those of partition states differ from 0. The caller holds
// the lock.
func (c *fakeCluster) version(name string) int32 {
	for topic, t := range c.topics() {
		for i, p := range t.Partitions {
			if name == c.Chroot+statePath(topic, i) {
				return p.Version
			}
		}
	}
	return 0
}

func statePath(topic string, partition int) string {
	return fmt.Sprintf("/brokers/topics/%s/partitions/%d/state", topic, partition)
}

// jute is a message in ZooKeeper's encoding.
type jute []byte

// frame returns the message with its size.
func (j *jute) frame() []byte {
	return append(binary.BigEndian.AppendUint32(nil, uint32(len(*j))), *j...)
}

func (j *jute) int32(n int32) *jute {
	*j = binary.BigEndian.AppendUint32(*j, uint32(n))
	return j
}

func (j *jute) int64(n int64) *jute {
	*j = binary.BigEndian.AppendUint64(*j, uint64(n))
	return j
}

func (j *jute) bytes(b []byte) *jute {
	j.int32(int32(len(b)))
	*j = append(*j, b...)
	return j
}

var znodeTime = started.Add(-24 * time.Hour).UnixMilli()

func (j *jute) stat(version int32, size, children int) *jute {
	j.int64(1).int64(1).int64(znodeTime).int64(znodeTime).int32(version).int32(0).int32(0).int64(0)
	return j.int32(int32(size)).int32(int32(children)).int64(1)
}

// tree returns the znodes that Kafka writes for the brokers and topics, changed by those of the
// case. The caller holds the lock.
func (c *fakeCluster) tree() map[string]string {
	znodes := map[string]string{"/cluster/id": `{"version":"1","id":"` + clusterID + `"}`}
	for id, b := range c.Brokers {
		if b.State == "" {
			znodes["/brokers/ids/"+strconv.Itoa(int(id))] = b.registration(c.brokerAddress(id))
		}
	}
	if id := c.controller(); id >= 0 {
		znodes["/controller"] = fmt.Sprintf(`{"version":1,"brokerid":%d,"timestamp":"1700000000000"}`, id)
	}
	for name, t := range c.topics() {
		assignment := map[string][]int32{}
		for i, p := range t.Partitions {
			assignment[strconv.Itoa(i)] = p.Replicas
			znodes[statePath(name, i)] = marshal(map[string]any{
				"controller_epoch": 1, "leader": p.leader(), "version": 1, "leader_epoch": 1, "isr": p.isr(),
			})
		}
		znodes["/brokers/topics/"+name] = marshal(map[string]any{"version": 1, "partitions": assignment})
		if t.Configs != nil {
			znodes["/config/topics/"+name] = marshal(map[string]any{"version": 1, "config": t.Configs})
		}
	}
	if c.Chroot != "" {
		moved := map[string]string{}
		for name, data := range znodes {
			moved[c.Chroot+name] = data
		}
		znodes = moved
	}
	for name, data := range c.Znodes {
		if data == nil {
			maps.DeleteFunc(znodes, func(p, _ string) bool { return p == name || strings.HasPrefix(p, name+"/") })
		} else {
			znodes[name] = c.addresses().Replace(*data)
		}
	}
	return znodes
}

// registration returns the data of the broker's znode.
func (b *broker) registration(addr string) string {
	host, port, _ := net.SplitHostPort(addr)
	number, _ := strconv.Atoi(port)
	r := map[string]any{
		"jmx_port":  -1,
		"timestamp": "1700000000000",
		"host":      host,
		"port":      number,
		"version":   2,
		"endpoints": []string{"PLAINTEXT://" + addr},
	}
	if b.release() != "0.9" {
		r["version"] = 4
		r["listener_security_protocol_map"] = map[string]string{"PLAINTEXT": "PLAINTEXT"}
	}
	return marshal(r)
}

func marshal(v any) string {
	data, err := json.Marshal(v)
	if err != nil {
		panic(err)
	}
	return string(data)
}
