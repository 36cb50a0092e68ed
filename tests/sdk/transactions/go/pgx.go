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

func depositInPgx(ctx context.Context, step pawl.Step[Deposit]) (receipt Receipt, err error) {
	err = pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
		receipt, err = pawl.OncePgx(ctx, tx, step, func() (Receipt, error) {
			return bookInPgx(tx, step.Input.Amount)
		})
		return err
	})
	return receipt, err
}

func carelessInPgx(ctx context.Context, step pawl.Step[Plan]) (any, error) {
	tx, err := pool.Begin(ctx)
	if err != nil {
		return nil, err
	}
	defer tx.Rollback(ctx)

	for _, amount := range step.Input.Amounts {
		work := func() (Receipt, error) { return bookInPgx(tx, amount) }
		if _, err := pawl.OncePgx(ctx, tx, step, work); err != nil && err != errNegative {
			return nil, err
		}
	}
	if step.Input.Mistake == "no commit" {
		return nil, nil
	}
	return nil, tx.Commit(ctx)
}

func fallibleInPgx(ctx context.Context, step pawl.Step[string]) (any, error) {
	return nil, pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
		var rows pgx.Rows
		work := func(cancel func()) (any, error) {
			_, _ = bookInPgx(tx, 2)
			switch step.Input {
			case "database":
				return tx.Exec(ctx, "insert into entries values ($1, $2)", "large", 1001)
			case "open rows":
				rows, _ = tx.Query(ctx, "select 1")
			}
			return nil, interrupt(step.Input, cancel)
		}

		_, _ = bookInPgx(tx, 1)
		survive(func(ctx context.Context, cancel func()) {
			_, _ = pawl.OncePgx(ctx, tx, step, func() (any, error) { return work(cancel) })
		})
		if rows != nil {
			rows.Close()
			return nil
		}
		_, err := bookInPgx(tx, 3)
		return err
	})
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
