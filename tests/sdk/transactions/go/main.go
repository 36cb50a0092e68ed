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
	return pawl.Once(ctx, db, step, func(tx *sql.Tx) (Receipt, error) {
		return book(tx, step.Input.Amount)
	})
}

func careless(ctx context.Context, step pawl.Step[string]) (Receipt, error) {
	work := func(tx *sql.Tx) (Receipt, error) {
		receipt, err := book(tx, 1)
		if step.Input == "ignored failure" {
			_, _ = book(tx, 1001)
		}
		return receipt, err
	}

	if step.Input == "two calls" {
		_, _ = pawl.Once(ctx, db, step, work)
	}
	return pawl.Once(ctx, db, step, work)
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
	_, _ = db.Exec("insert into entries values ('before', 1)")
	survive(func(ctx context.Context, cancel func()) {
		_, _ = pawl.Once(ctx, db, step, func(tx *sql.Tx) (Receipt, error) {
			if _, _ = book(tx, 2); step.Input == "database" {
				return book(tx, 1001)
			}
			return Receipt{}, interrupt(step.Input, cancel)
		})
	})
	_, err := db.Exec("insert into entries values ('after', 3)")
	return nil, err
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
		pawl.Handle(worker, "gorm", depositInGorm)
	}
	log.Fatal(worker.Run(context.Background()))
}
