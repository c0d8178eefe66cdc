package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
)

// showHistory prints the incidents of the story, and then the killed broker's in full.
func (w *evenkeel) showHistory(ctx context.Context) error {
	fmt.Printf("\nevenkeel has recorded the whole story. Look at %s/clusters/demo/history, or ask it:\n\n", w.url)
	if err := w.command(ctx, "history"); err != nil {
		return err
	}
	text, err := w.get(ctx, "/api/v1/clusters/demo/incidents?broker=0")
	if err != nil {
		return err
	}
	var list struct{ Incidents []struct{ ID string } }
	if err := json.Unmarshal(text, &list); err != nil {
		return fmt.Errorf("decode the incidents: %w", err)
	}
	if len(list.Incidents) == 0 {
		return errors.New("evenkeel has recorded no incident for the killed broker")
	}
	fmt.Println()
	return w.command(ctx, "history", list.Incidents[len(list.Incidents)-1].ID)
}
