package main

import (
	"context"
	"encoding/json"
	"errors"
	"math/rand"
	"os"
	"strings"
	"time"

	"pawl.example/pawl"
	"pawl.example/pawl/workflow"
)

// effect has a number, and a digest of all that the function has seen before, so a replay in any
// other order differs from the history.
type effect struct{ Number, Digest int }

type books struct {
	Kept  []int `json:"kept"`
	Noted []int `json:"noted"`
}

var (
	concurrent = workflow.Function[int64, books]{Name: "concurrent", Version: "1.0.0"}

	credit  = workflow.Step[workflow.Completed[effect, int], int]{Type: "credit"}
	debit   = workflow.Step[effect, int]{Type: "debit", Compensate: credit, CompensateUnknown: true}
	note    = workflow.Step[effect, int]{Type: "note"}
	gate    = workflow.Step[effect, int]{Type: "gate"}
	decline = workflow.Step[effect, int]{Type: "decline"}

	poke   = workflow.Update[int, int]{Type: "poke"}
	finish = workflow.Signal[workflow.None]{Type: "finish"}
)

// randomRun keeps a few random operations open, and takes them in the order in which they finish.
type randomRun struct {
	ctx    *workflow.Context
	random *rand.Rand
	last   effect
	books  books
	open   []workflow.AnyFuture
	// onSuccess has the bookkeeping of each step.
	onSuccess map[workflow.AnyFuture]func()
}

func (r *randomRun) step(step workflow.Step[effect, int], list *[]int) *workflow.Future[int] {
	r.last.Number++
	number, future := r.last.Number, step.Start(r.ctx, r.last)
	r.onSuccess[future] = func() {
		if result, _ := future.Get(); result != number {
			panic("a step has the result of another")
		}
		*list = append(*list, number)
	}
	return future
}

func (r *randomRun) operation() workflow.AnyFuture {
	delay := time.Duration(r.random.Intn(100)) * time.Millisecond
	switch r.random.Intn(6) {
	case 0, 1:
		return r.step(debit, &r.books.Kept)
	case 2:
		return r.step(debit, &r.books.Kept).WithTimeout(delay)
	case 3:
		return r.step(note, &r.books.Noted)
	case 4:
		return decline.Start(r.ctx, r.last)
	default:
		return r.ctx.After(delay)
	}
}

// phase runs random operations beside another one, and answers updates until all have finished.
func (r *randomRun) phase(other workflow.AnyFuture) error {
	r.open = []workflow.AnyFuture{other}
	for left := 12; left > 0 || len(r.open) > 0; {
		for ; left > 0 && len(r.open) < 5; left-- {
			r.open = append(r.open, r.operation())
		}

		poked := poke.Next(r.ctx)
		first, err := workflow.FirstOf(r.ctx, append(r.open, poked))
		if err != nil {
			return err
		}
		if r.last.Digest = (r.last.Digest*31 + first + 1) % 1_000_003; first == len(r.open) {
			request, _ := poked.Get()
			request.Reply(r.last.Digest)
			continue
		}

		if winner := r.open[first]; winner.Wait() == nil && r.onSuccess[winner] != nil {
			r.onSuccess[winner]()
		}
		r.open = append(r.open[:first], r.open[first+1:]...)
		if last := len(r.open) - 1; last > 0 && r.random.Intn(5) == 0 {
			r.open[last].Cancel()
		}
	}
	return nil
}

func runRandom(ctx *workflow.Context, seed int64) (books, error) {
	r := randomRun{
		ctx: ctx, random: rand.New(rand.NewSource(seed)), books: books{[]int{}, []int{}},
		onSuccess: map[workflow.AnyFuture]func(){},
	}
	err := r.phase(r.step(gate, &r.books.Noted))
	if err == nil {
		err = r.phase(finish.Next(ctx))
	}
	if err == nil && seed%2 == 1 {
		r.books.Kept, err = []int{}, ctx.Compensate()
	}
	return r.books, err
}

// record writes an effect into the ledger. A gate then waits for the file of its round.
func record(ledger *os.File, step pawl.StepInfo, number int) (int, error) {
	err := json.NewEncoder(ledger).Encode(object{
		"key": step.IdempotencyKey, "workflow": step.WorkflowID, "kind": step.Type, "number": number,
	})

	round, _, _ := strings.Cut(step.WorkflowID, "-")
	for ; step.Type == gate.Type; time.Sleep(20 * time.Millisecond) {
		if _, err := os.Stat(ledger.Name() + "." + round); !errors.Is(err, os.ErrNotExist) {
			break
		}
	}
	return number, err
}

func serveRandomFunction(path string, cacheSize int) error {
	ledger, err := os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	if cacheSize == 0 {
		cacheSize = -1
	}

	worker := pawl.NewWorker(pawl.WorkerOptions{CacheSize: cacheSize, Concurrency: 64})
	concurrent.Handle(worker, runRandom)
	for _, each := range []workflow.Step[effect, int]{debit, note, gate} {
		each.Handle(worker, func(_ context.Context, step pawl.Step[effect]) (int, error) {
			return record(ledger, step.StepInfo, step.Input.Number)
		})
	}
	credit.Handle(worker,
		func(_ context.Context, step pawl.Step[workflow.Completed[effect, int]]) (int, error) {
			return record(ledger, step.StepInfo, step.Input.Input.Number)
		})
	decline.Handle(worker, func(context.Context, pawl.Step[effect]) (int, error) {
		return 0, &pawl.StepError{Status: 402, Detail: "declined"}
	})
	return worker.Run(context.Background())
}
