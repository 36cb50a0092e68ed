// The service of test_transactions.py, with database/sql, or with pgx as `go-bank pgx`.
package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"
	"runtime"
	"strings"
	"time"

	_ "github.com/lib/pq"
	_ "github.com/mattn/go-sqlite3"

	"pawl.example/pawl"
)

type Deposit struct{ Amount int }

type Receipt struct {
	Entry string `json:"entry"`
}

type Plan struct {
	Mistake string
	Amounts []int
}

var (
	db          *sql.DB
	errNegative = errors.New("the amount is negative")
)

func reach(point string) {
	for fmt.Println("reached", point); ; time.Sleep(10 * time.Millisecond) {
		if _, err := os.Stat(os.Getenv("GATES") + "/" + point); err != nil {
			return
		}
	}
}

func aroundHandler(next pawl.Handler) pawl.Handler {
	return func(_ context.Context, step pawl.Step[json.RawMessage]) (json.RawMessage, error) {
		reach("begun")
		output, err := next(context.Background(), step) // A revoked attempt still commits.
		if err == nil {
			reach("committed")
		}
		return output, err
	}
}

func book(tx *sql.Tx, amount int) (Receipt, error) {
	entry := fmt.Sprint(time.Now().UnixNano())
	_, err := tx.Exec("insert into entries values ($1, $2)", entry, amount)
	if reach("written"); err == nil && amount < 0 {
		err = errNegative
	}
	return Receipt{entry}, err
}

func deposit(ctx context.Context, step pawl.Step[Deposit]) (Receipt, error) {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return Receipt{}, err
	}
	defer tx.Rollback()

	receipt, err := pawl.Once(ctx, tx, step, func() (Receipt, error) {
		return book(tx, step.Input.Amount)
	})
	if err != nil {
		return Receipt{}, err
	}
	return receipt, tx.Commit()
}

func careless(ctx context.Context, step pawl.Step[Plan]) (any, error) {
	tx, err := db.Begin()
	if err != nil {
		return nil, err
	}
	defer tx.Rollback()

	for _, amount := range step.Input.Amounts {
		_, err := pawl.Once(ctx, tx, step, func() (Receipt, error) { return book(tx, amount) })
		if err != nil && err != errNegative {
			return nil, err
		}
	}
	if step.Input.Mistake == "no commit" {
		return nil, nil
	}
	return nil, tx.Commit()
}

// interrupt ends the work of Once in the named way.
func interrupt(failure string, cancel func()) error {
	switch failure {
	case "panic":
		panic("declined")
	case "goexit":
		runtime.Goexit()
	case "cancel":
		cancel()
		return nil
	}
	return errNegative
}

// survive returns however f ends.
func survive(f func(ctx context.Context, cancel func())) {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()

	done := make(chan struct{})
	go func() {
		defer close(done)
		defer func() { _ = recover() }()
		f(ctx, cancel)
	}()
	<-done
}

func fallible(_ context.Context, step pawl.Step[string]) (any, error) {
	tx, err := db.Begin()
	if err != nil {
		return nil, err
	}
	defer tx.Rollback()

	_, _ = book(tx, 1)
	survive(func(ctx context.Context, cancel func()) {
		_, _ = pawl.Once(ctx, tx, step, func() (Receipt, error) {
			if _, _ = book(tx, 2); step.Input == "database" {
				return book(tx, 1001)
			}
			return Receipt{}, interrupt(step.Input, cancel)
		})
	})
	_, _ = book(tx, 3)
	return nil, tx.Commit()
}

func main() {
	var err error
	if address := os.Getenv("DATABASE"); strings.HasPrefix(address, "/") {
		db, err = sql.Open("sqlite3", address+"?_busy_timeout=600000")
	} else {
		db, err = sql.Open("postgres", address+"?sslmode=disable")
	}
	if err != nil {
		log.Fatal(err)
	}

	worker := pawl.NewWorker(pawl.WorkerOptions{})
	worker.Use(aroundHandler)
	if len(os.Args) > 1 {
		handleWithPgx(worker)
	} else {
		pawl.Handle(worker, "deposit", deposit)
		pawl.Handle(worker, "careless", careless)
		pawl.Handle(worker, "fallible", fallible)
	}
	log.Fatal(worker.Run(context.Background()))
}
