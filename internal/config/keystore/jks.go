package keystore

import (
	"bytes"
	"crypto"
	"crypto/sha1"
	"crypto/subtle"
	"crypto/x509/pkix"
	"encoding/binary"
	"errors"
	"maps"
	"slices"
	"unicode/utf16"

	"golang.org/x/crypto/cryptobyte"
)

// This file reads JKS itself, because keystore-go cannot take a password with characters beyond Latin-1.

var errDamagedJKS = errors.New("it is a damaged store in JKS format")

type jksReader struct {
	cryptobyte.String
	version uint32
	store   Store
	// keys contains the encrypted keys by alias.
	keys map[string][]byte
}

func parseJKS(data []byte, password string) (*Store, error) {
	const magicSize = 4
	r := &jksReader{String: data[magicSize:], keys: map[string][]byte{}}
	var entries uint32
	ok := r.ReadUint32(&r.version) && r.ReadUint32(&entries)
	for ; ok && entries > 0; entries-- {
		ok = r.readEntry()
	}
	if !ok || len(r.String) < sha1.Size {
		return nil, errDamagedJKS
	}
	signed := slices.Concat([]byte("Mighty Aphrodite"), data[:len(data)-len(r.String)])
	if password != "" && !bytes.HasPrefix(r.String, jksDigest(password, signed)) {
		return nil, ErrPassword
	}
	for _, alias := range slices.Sorted(maps.Keys(r.keys)) {
		r.store.keys = append(r.store.keys, func(password string) (crypto.PrivateKey, error) { return decryptJKS(r.keys[alias], password) })
	}
	return &r.store, nil
}

func (r *jksReader) readEntry() bool {
	const (
		trustedCertificate = 2
		dateSize           = 8
	)
	var kind, certificates uint32
	var alias cryptobyte.String
	if !r.ReadUint32(&kind) || !r.ReadUint16LengthPrefixed(&alias) || !r.Skip(dateSize) {
		return false
	}
	if kind == trustedCertificate {
		return r.readCertificate()
	}
	var key []byte
	ok := r.readBlock(&key) && r.ReadUint32(&certificates)
	for ; ok && certificates > 0; certificates-- {
		ok = r.readCertificate()
	}
	r.keys[string(alias)] = key
	return ok
}

func (r *jksReader) readCertificate() bool {
	var format cryptobyte.String
	if r.version > 1 && !r.ReadUint16LengthPrefixed(&format) {
		return false
	}
	var der []byte
	ok := r.readBlock(&der)
	r.store.addCertificate(der)
	return ok
}

func (r *jksReader) readBlock(block *[]byte) bool {
	var size uint32
	return r.ReadUint32(&size) && r.ReadBytes(block, int(size))
}

// decryptJKS decrypts a key, which is between a salt and a checksum. Each digest of a chain hides a part of it.
func decryptJKS(der []byte, password string) (crypto.PrivateKey, error) {
	var info struct {
		Algorithm pkix.AlgorithmIdentifier
		Data      []byte
	}
	if !unmarshal(der, &info) || len(info.Data) < 2*sha1.Size {
		return nil, errDamagedJKS
	}
	digest := info.Data[:sha1.Size]
	key := slices.Clone(info.Data[sha1.Size : len(info.Data)-sha1.Size])
	for part := range slices.Chunk(key, sha1.Size) {
		digest = jksDigest(password, digest)
		subtle.XORBytes(part, part, digest)
	}
	if !bytes.HasSuffix(info.Data, jksDigest(password, key)) {
		return nil, ErrPassword
	}
	return parseKey(key)
}

func jksDigest(password string, data []byte) []byte {
	characters := must(binary.Append(nil, binary.BigEndian, utf16.Encode([]rune(password))))
	digest := sha1.Sum(append(characters, data...))
	return digest[:]
}
