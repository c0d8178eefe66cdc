//go:build cluster && verify && !linux

package acceptance

import "os"

func newDisk(s *faultTest) *os.File {
	s.t.Skip("needs Linux for tmpfs")
	return nil
}
