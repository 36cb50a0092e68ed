package pawl

import (
	"context"
	"strings"
	"testing"
)

// obliging is a transaction in which every statement succeeds.
type obliging struct {
	transaction
	statements *strings.Builder
}

func (o obliging) exec(_ context.Context, query string, _ ...any) (int64, error) {
	o.statements.WriteString(query + "\n")
	return 1, nil
}

func (obliging) isSQLite(context.Context) (bool, error) { return true, nil }

func (obliging) commit(context.Context) error { return nil }

func (obliging) rollback(context.Context) {}

func TestOnceStoresNoResultOfWorkThatHasSeenItsCancellation(t *testing.T) {
	for _, looks := range []bool{false, true} {
		var step Step[int]
		ctx, cancel := context.WithCancel(t.Context())
		ctx = step.watchCancellation(ctx)
		tx := obliging{statements: new(strings.Builder)}

		begin := func() (any, transaction, error) { return nil, tx, nil }
		_, err := onceIn(ctx, begin, step, func(any) (bool, error) {
			cancel()
			return looks && ctx.Err() != nil, nil
		})
		isStored := strings.Contains(tx.statements.String(), sqliteStoreSQL)
		if isStored == looks || (err != nil) != looks {
			t.Errorf("looks: %v, stored: %v, error: %v", looks, isStored, err)
		}
	}
}
