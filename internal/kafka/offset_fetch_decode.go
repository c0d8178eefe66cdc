package kafka

import (
	"encoding/binary"
	"errors"
	"math"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// batchRequest is OffsetFetch in batchVersion, which has the largest response of a poll. kmsg would allocate a struct
// and a string for each commit, so this file decodes it. BenchmarkDecodeCommits measures what that saves.
type batchRequest struct{ kmsg.OffsetFetchRequest }

// ResponseKind returns an empty response.
func (r *batchRequest) ResponseKind() kmsg.Response {
	return &batchResponse{OffsetFetchResponse: kmsg.OffsetFetchResponse{Version: r.Version}}
}

type batchResponse struct {
	kmsg.OffsetFetchResponse // only has the version and the throttle time

	groups []fetchedGroup
}

type fetchedGroup struct {
	name   string
	topics []cluster.GroupOffsets
	code   int16
}

// ReadFrom decodes a response.
func (r *batchResponse) ReadFrom(body []byte) error {
	d := &decoder{data: body}
	r.ThrottleMillis = d.int32()
	for n := d.length(); n > 0 && d.err == nil; n-- {
		g := fetchedGroup{name: string(d.take(d.length()))}
		for n := d.length(); n > 0 && d.err == nil; n-- {
			g.topics = append(g.topics, decodeCommits(d))
		}
		g.code = d.int16()
		d.skipTags()
		r.groups = append(r.groups, g)
	}
	d.skipTags()
	return d.err
}

// decodeCommits decodes a topic.
func decodeCommits(d *decoder) cluster.GroupOffsets {
	const minCommitSize = 20
	t := cluster.GroupOffsets{Topic: string(d.take(d.length()))}
	n := d.length()
	t.Commits = make([]cluster.Commit, 0, min(n, len(d.data)/minCommitSize))
	for ; n > 0 && d.err == nil; n-- {
		partition := d.int32()
		offset := d.int64()
		d.int32()          // the leader epoch
		d.take(d.length()) // the consumer's own text
		addCommit(&t, partition, offset, d.int16())
		d.skipTags()
	}
	d.skipTags()
	return t
}

// decoder reads the fields of a response in a flexible version. After an error, the values mean nothing.
type decoder struct {
	data []byte
	err  error
}

var errTruncated = errors.New("response is shorter than its fields")

var zeros [8]byte

func (d *decoder) take(n int) []byte {
	if n > len(d.data) {
		*d = decoder{err: errTruncated}
		return zeros[:]
	}
	field := d.data[:n]
	d.data = d.data[n:]
	return field
}

func (d *decoder) int16() int16 { return int16(binary.BigEndian.Uint16(d.take(2))) }
func (d *decoder) int32() int32 { return int32(binary.BigEndian.Uint32(d.take(4))) }
func (d *decoder) int64() int64 { return int64(binary.BigEndian.Uint64(d.take(8))) }

func (d *decoder) uvarint() int {
	value, n := binary.Uvarint(d.data)
	if n <= 0 || value > math.MaxInt32 {
		*d = decoder{err: errTruncated}
		return 0
	}
	d.data = d.data[n:]
	return int(value)
}

// length reads the length of a string or an array, which is 0 for null.
func (d *decoder) length() int { return max(d.uvarint()-1, 0) }

func (d *decoder) skipTags() {
	for n := d.uvarint(); n > 0 && d.err == nil; n-- {
		// Each field has a number, a size and its bytes.
		d.uvarint()
		d.take(d.uvarint())
	}
}
