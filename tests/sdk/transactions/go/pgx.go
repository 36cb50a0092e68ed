package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"pawl.example/pawl"
)

var pool *pgxpool.Pool

func bookInPgx(tx pgx.Tx, amount int) (Receipt, error) {
	entry := fmt.Sprint(time.Now().UnixNano())
	_, err := tx.Exec(context.Background(), "insert into entries values ($1, $2)", entry, amount)
	if reach("written"); err == nil && amount < 0 {
		err = errNegative
	}
	return Receipt{entry}, err
}

func depositInPgx(ctx context.Context, step pawl.Step[Deposit]) (Receipt, error) {
	return pawl.OncePgx(ctx, pool, step, func(tx pgx.Tx) (Receipt, error) {
		return bookInPgx(tx, step.Input.Amount)
	})
}

func carelessInPgx(ctx context.Context, step pawl.Step[string]) (Receipt, error) {
	work := func(tx pgx.Tx) (Receipt, error) {
		receipt, err := bookInPgx(tx, 1)
		if step.Input == "ignored failure" {
			_, _ = bookInPgx(tx, 1001)
		}
		return receipt, err
	}

	switch step.Input {
	case "two calls":
		_, _ = pawl.OncePgx(ctx, pool, step, work)
	case "open transaction":
		return Receipt{}, pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
			_, err := pawl.OncePgx(ctx, tx, step, work)
			return err
		})
	}
	return pawl.OncePgx(ctx, pool, step, work)
}

func fallibleInPgx(ctx context.Context, step pawl.Step[string]) (any, error) {
	_, _ = pool.Exec(ctx, "insert into entries values ('before', 1)")
	survive(func(ctx context.Context, cancel func()) {
		_, _ = pawl.OncePgx(ctx, pool, step, func(tx pgx.Tx) (Receipt, error) {
			_, _ = bookInPgx(tx, 2)
			switch step.Input {
			case "database":
				return bookInPgx(tx, 1001)
			case "open rows":
				_, _ = tx.Query(ctx, "select 1")
			}
			return Receipt{}, interrupt(step.Input, cancel)
		})
	})
	_, err := pool.Exec(ctx, "insert into entries values ('after', 3)")
	return nil, err
}

func handleWithPgx(worker *pawl.Worker) {
	var err error
	if pool, err = pgxpool.New(context.Background(), os.Getenv("DATABASE")); err != nil {
		log.Fatal(err)
	}

	pawl.Handle(worker, "deposit", depositInPgx)
	pawl.Handle(worker, "careless", carelessInPgx)
	pawl.Handle(worker, "fallible", fallibleInPgx)
}
