package round

import (
	"errors"
	"testing"

	"github.com/IBM/sarama"
)

func TestMoreSevere(t *testing.T) {
	retriable := error(sarama.ErrOffsetNotAvailable)
	broken := errors.New("broken")
	for _, tt := range []struct{ first, next, want error }{
		{nil, retriable, retriable}, {retriable, broken, broken}, {broken, retriable, broken}, {nil, nil, nil},
	} {
		if got := MoreSevere(tt.first, tt.next); !errors.Is(got, tt.want) {
			t.Errorf("%v, then %v: got %v", tt.first, tt.next, got)
		}
	}
}
