package zookeeper

import (
	"crypto/md5"
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"regexp"
	"strings"

	"github.com/go-zookeeper/zk"
	"golang.org/x/text/encoding/charmap"

	"github.com/evenkeel/evenkeel/internal/util/security"
)

const saslOp = 102

// challenge sends the first SASL token and returns the server's challenge.
func challenge(send exchange, token []byte) ([]byte, error) {
	response, err := sendToken(send, token)
	if err == nil && len(response) == 0 {
		err = fmt.Errorf("server does not support this SASL mechanism: check its JAAS configuration: %w", zk.ErrAuthFailed)
	}
	return response, err
}

// sendToken sends a SASL token and returns that of the server, if any. Servers deny credentials by closing
// the connection.
func sendToken(send exchange, token []byte) ([]byte, error) {
	response, err := send(saslOp, appendBytes(nil, token))
	if security.IsClosed(err) {
		return nil, fmt.Errorf("credentials denied, check zookeeper.sasl and the server's log: %w", zk.ErrAuthFailed)
	}
	if err != nil {
		return nil, err
	}
	return response[min(4, len(response)):], nil // after its length
}

// digestURI is the service that ZooKeeper's servers and clients name for DIGEST-MD5.
const digestURI = "zookeeper/zk-sasl-md5"

// digestMD5Login returns a login with SASL and the mechanism DIGEST-MD5 (RFC 2831).
func digestMD5Login(username, password string) *Login {
	return &Login{credentials: username + ":" + password, run: func(send exchange) error {
		question, err := challenge(send, nil)
		if err != nil {
			return err
		}
		response, proof := answerDigestMD5(string(question), username, password, rand.Text())
		final, err := sendToken(send, []byte(response))
		if err == nil && string(final) != "rspauth="+proof {
			return fmt.Errorf("%w: the server does not know the password", errBadReply)
		}
		return err
	}}
}

var directive = regexp.MustCompile(`(\w+)="([^"]*)"`)

// answerDigestMD5 returns the response to a challenge, and what the server must know to prove that it
// knows the password.
func answerDigestMD5(challenge, username, password, clientNonce string) (response, proof string) {
	var realm, nonce string
	for _, d := range directive.FindAllStringSubmatch(challenge, -1) {
		switch d[1] {
		case "realm":
			realm = d[2]
		case "nonce":
			nonce = d[2]
		}
	}
	account := md5.Sum([]byte(latin1(username) + ":" + latin1(realm) + ":" + latin1(password)))
	secret := hexMD5(string(account[:]) + ":" + nonce + ":" + clientNonce)
	sign := func(method string) string {
		return hexMD5(strings.Join([]string{secret, nonce, "00000001", clientNonce, "auth", hexMD5(method + ":" + digestURI)}, ":"))
	}
	quote := strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace
	response = fmt.Sprintf(`charset=utf-8,username="%s",realm="%s",nonce="%s",nc=00000001,cnonce="%s",digest-uri="%s",response=%s,qop=auth`,
		quote(username), realm, nonce, clientNonce, digestURI, sign("AUTHENTICATE"))
	return response, sign("")
}

func hexMD5(text string) string {
	sum := md5.Sum([]byte(text))
	return hex.EncodeToString(sum[:])
}

// latin1 returns text in ISO 8859-1 if possible, as the mechanism requires, and otherwise unchanged.
func latin1(text string) string {
	encoded, err := charmap.ISO8859_1.NewEncoder().String(text)
	if err != nil {
		return text
	}
	return encoded
}
