package state

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"io/fs"

	"github.com/evenkeel/evenkeel/internal/util/memory"
)

// SamplesSuffix is appended to the path of the state file for the samples of alerting
// rules. They have a file of their own because they are many times larger and may be lost:
// rules with a range then see only samples since the restart.
const SamplesSuffix = ".samples"

// TakeSamples returns the samples of a cluster that were read at startup, nil if there
// are none, and releases them.
func (f *File) TakeSamples(name string) []byte {
	f.mu.Lock()
	defer f.mu.Unlock()
	samples := f.samples[name]
	delete(f.samples, name)
	return samples
}

// SetSamples stores the samples of all clusters. They are written with the state file.
func (f *File) SetSamples(all map[string][]byte) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.unsaved = all
}

func (f *File) writeSamples(all map[string][]byte) {
	err := writeFile(f.path, SamplesSuffix, func(w io.Writer) error {
		packed := gzip.NewWriter(w)
		// The limit also applies to the unpacked samples.
		unpacked := &limitedWriter{Writer: packed, path: f.path + SamplesSuffix}
		return cmp.Or(gob.NewEncoder(unpacked).Encode(all), packed.Close())
	})
	if err != nil {
		f.log.Error("Failed to write samples for alerting rules", "path", f.path+SamplesSuffix, "err", err)
	}
}

// readSamples reads the samples file. Errors are only logged, since evenkeel can run
// without it.
func (f *File) readSamples() {
	packed, err := readFile(f.path + SamplesSuffix)
	if errors.Is(err, fs.ErrNotExist) {
		return
	}
	if err == nil {
		f.samples, err = unpackSamples(packed)
	}
	if err != nil {
		f.log.Warn("Failed to read samples for alerting rules: starting without them", "path", f.path+SamplesSuffix, "err", err)
	}
}

func unpackSamples(packed []byte) (map[string][]byte, error) {
	r, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return nil, err
	}
	all := map[string][]byte{}
	if err := gob.NewDecoder(io.LimitReader(r, memory.MaxStateFile())).Decode(&all); err != nil {
		return nil, fmt.Errorf("decode samples: %w", err)
	}
	return all, nil
}
