package workflow_test

import (
	"errors"
	"fmt"
	"math"
	"runtime"
	"strings"
	"testing"
	"time"

	"pawl.example/pawl"
	"pawl.example/pawl/workflow"
	"pawl.example/pawl/workflow/workflowtest"
)

const incident = "INCIDENT_OPEN"

func TestAnotherGoroutineCannotUseTheContext(t *testing.T) {
	line := below(3)
	run := begin(t, func(ctx *workflow.Context) (any, error) {
		done := make(chan error)
		go func() { done <- work.Start(ctx, "a").WithTimeout(time.Hour).Wait() }()
		if <-done != nil {
			return work.Start(ctx, "fallback").Get()
		}
		return nil, nil
	})
	run.fails(incident, line, "outside its function's goroutine")
	run.called()
	awaitFunctions(t, 0)
}

func TestAGoroutineThatUsesTheContextBetweenTurnsIsLoggedImmediately(t *testing.T) {
	leaked := make(chan *workflow.Context, 1)
	run := begin(t, func(ctx *workflow.Context) (any, error) {
		select {
		case leaked <- ctx:
		default:
		}
		return left.Next(ctx).Get()
	})

	_ = work.Start(<-leaked, "a")
	equal(t, "1", strings.Count(run.log.String(), "outside its function's goroutine"))
}

func TestTheSandboxWarnsOnceOfTheSystemsDate(t *testing.T) {
	today := time.Now()
	line := below(3)
	run := begin(t, func(ctx *workflow.Context) (any, error) {
		_ = work.Start(ctx, ctx.Now().Format("Jan 2, 2006")).Wait()
		return work.Start(ctx, today.Format("Jan 2, 2006")).Get()
	})

	log := run.log.String()
	equal(t, "1 true", strings.Count(log, "the system's date"), strings.Contains(log, line))
}

func TestAnotherRunCannotUseTheContext(t *testing.T) {
	var shared *workflow.Context
	run := begin(t, func(ctx *workflow.Context) (any, error) {
		if ctx.WorkflowID() == "main" {
			shared = ctx
			return left.Next(ctx).Get()
		}
		if work.Start(shared, "a").Wait() != nil {
			return work.Start(ctx, "fallback").Get()
		}
		return nil, nil
	})
	_, err := workflowtest.Start(run.box, subject, "other", workflow.None{}).Result()
	contains(t, err, incident, "outside its function's goroutine")
	run.called()
}

func TestTwoRunningFunctionsCannotShareAContext(t *testing.T) {
	var other trial
	run := begin(t, func(shared *workflow.Context) (any, error) {
		other = begin(t, func(*workflow.Context) (any, error) {
			work.Start(shared, "other")
			return nil, nil
		})
		return work.Start(shared, "own").Get()
	})

	for _, each := range []trial{run, other} {
		each.fails(incident, "outside its function's goroutine")
		each.called()
	}
}

func TestTheContextOfAFinishedRunStaysUnusable(t *testing.T) {
	var stale *workflow.Context
	begin(t, func(ctx *workflow.Context) (any, error) { stale = ctx; return 1, nil }).returns("1")
	awaitFunctions(t, 0)

	begin(t, func(*workflow.Context) (any, error) {
		return work.Start(stale, "a").Get()
	}).fails(incident, "outside its function's goroutine")
}

func TestAPanicRunsNoDeferredStepAndCanBeRepaired(t *testing.T) {
	var counts map[string]int
	line := below(4)
	run := begin(t, func(ctx *workflow.Context) (any, error) {
		defer ctx.Shield(func() error { return work.Start(ctx, "unlock").Wait() })
		locked, _ := work.Start(ctx, "lock").Get()
		counts[locked]++
		return work.Start(ctx, "b").Get()
	})
	run.fails(incident, line, "panic: assignment to entry in nil map")
	run.called("lock")

	counts = map[string]int{}
	run.Retry()
	run.returns("b")
	run.called("lock", "b", "unlock")
}

func TestAnEvictionCannotBeRecoveredAndRunsNoDeferredStep(t *testing.T) {
	run := begin(t, func(ctx *workflow.Context) (any, error) {
		for i := 0; i < 2; i++ {
			func() {
				defer func() {
					_ = recover()
					ctx.Logf("leaving %d", i)
					for work.Start(ctx, fmt.Sprint("deferred ", i)).Wait() != nil {
					}
				}()
				_ = left.Next(ctx).Wait()
			}()
		}
		return "done", nil
	})
	awaitFunctions(t, 0)
	run.called()
	equal(t, "", run.log)

	run.Run.Signal(left, 0)
	run.Run.Signal(left, 0)
	run.returns("done")
	run.called("deferred 0", "deferred 1")
	awaitFunctions(t, 0)
}

func TestABlockedFunctionGetsAnIncident(t *testing.T) {
	release, line := make(chan bool), below(3)
	options := pawl.WorkerOptions{StallTimeout: 100 * time.Millisecond}
	box := workflowtest.New(t, newWorker(options, subject, func(ctx *workflow.Context) (any, error) {
		<-release
		return work.Start(ctx, "late").Get()
	}))

	run := trial{Run: workflowtest.Start(box, subject, "main", workflow.None{}), t: t, box: box}
	eventually(t, "an attempt that has reached the line", func() bool {
		_, err := run.Result()
		contains(t, err, incident, "computed or blocked")
		run.Retry()
		return strings.Contains(err.Error(), line)
	})
	close(release)
	awaitFunctions(t, 0)
	run.called()
}

// observer takes the errors that a sandbox reports at the end of its test.
type observer struct {
	testing.TB
	errors *lines
}

func (o observer) Errorf(format string, args ...any) { o.errors.Logf(format, args...) }

func TestTheSandboxExposesARangeOverAMap(t *testing.T) {
	for name, visit := range map[string]func(*workflow.Context, int){
		"work":  func(ctx *workflow.Context, key int) { work.Start(ctx, fmt.Sprint("pay ", key)) },
		"sleep": func(ctx *workflow.Context, key int) { _ = ctx.Sleep(time.Duration(key) * time.Hour) },
		"ask": func(ctx *workflow.Context, key int) {
			workflow.Human[bool]{Name: "ask"}.Start(ctx, workflow.Task{
				Title: "?", Users: []string{fmt.Sprint("user", key)},
			})
		},
	} {
		found, visit := new(lines), visit
		t.Run(name, func(t *testing.T) {
			begin(observer{t, found}, func(ctx *workflow.Context) (any, error) {
				for key := range map[int]bool{1: true, 2: true, 3: true, 4: true} {
					visit(ctx, key)
				}
				return left.Next(ctx).Get()
			})
		})
		contains(t, found, "misuse_test.go:", "now does "+name, "range over a map", "ctx.Now")
	}
}

func TestMistakesOpenAnIncidentBeforeAnyStep(t *testing.T) {
	type hidden struct{ amount int }
	for message, mistake := range map[string]func(*workflow.Context){
		"has no exported field": func(ctx *workflow.Context) {
			workflow.Step[[]hidden, int]{Type: "work"}.Start(ctx, []hidden{{amount: 1}})
		},
		"cannot be serialised": func(ctx *workflow.Context) {
			workflow.Step[float64, int]{Type: "work"}.Start(ctx, math.NaN())
		},
		"add it to the function's Calls": func(ctx *workflow.Context) {
			workflow.Step[int, int]{Type: "http", Arguments: map[string]any{}}.Start(ctx, 0)
		},
		"is Harmless": func(ctx *workflow.Context) {
			workflow.Step[int, int]{Type: "work", Harmless: true, AtMostOnce: true}.Start(ctx, 0)
		},
		"only Retry and Arguments": func(ctx *workflow.Context) {
			other := workflow.Step[workflow.Completed[int, int], int]{Type: "undo", Harmless: true}
			workflow.Step[int, int]{Type: "work", Compensate: other}.Start(ctx, 0)
		},
		"a Factor below 1": func(ctx *workflow.Context) {
			workflow.Step[int, int]{Type: "work", Retry: &workflow.Retry{Factor: 0.5}}.Start(ctx, 0)
		},
		"the limit is 64": func(ctx *workflow.Context) {
			for i := 0; i <= 64; i++ {
				workflow.Signal[int]{Type: fmt.Sprint("s", i)}.Next(ctx)
			}
			_ = ctx.Sleep(0)
		},
		"must only read": func(ctx *workflow.Context) {
			ctx.Expose(func() any { return ctx.Sleep(0) })
		},
		"then used the context": func(ctx *workflow.Context) {
			defer func() { _, _ = recover(), ctx.Compensate() }()
			panic("oops")
		},
		"cannot be named":       func(ctx *workflow.Context) { workflow.Signal[int]{}.Next(ctx) },
		"needs a correlation":   func(ctx *workflow.Context) { workflow.Event[int]{Type: "e"}.Next(ctx, nil) },
		"no future to wait for": func(ctx *workflow.Context) { _, _ = ctx.First(nil) },
		"must return the error": func(ctx *workflow.Context) { _ = ctx.ContinueWith(nil) },
		"exited its goroutine":  func(*workflow.Context) { runtime.Goexit() },
	} {
		mistake := mistake
		run := begin(t, func(ctx *workflow.Context) (any, error) {
			work.Start(ctx, "a")
			mistake(ctx)
			return nil, nil
		})
		run.fails(incident, "misuse_test.go:", message)
		run.called()
	}
}

func TestAContinuationWithAnotherTypeNamesItsLine(t *testing.T) {
	counter := workflow.Function[int, int]{Name: "counter", Version: "1.0.0"}
	worker := pawl.NewWorker(pawl.WorkerOptions{StallTimeout: time.Hour})
	line := below(2)
	counter.Handle(worker, func(ctx *workflow.Context, _ int) (int, error) {
		return 0, ctx.ContinueWith("two")
	})

	_, err := workflowtest.Start(workflowtest.New(t, worker), counter, "main", 1).Result()
	contains(t, err, incident, line, "the next input")
}

func TestAResultOfAnotherTypeIsNoFailureOfTheStep(t *testing.T) {
	begin(t, func(ctx *workflow.Context) (any, error) {
		_, err := workflow.Step[string, int]{Type: "work"}.Start(ctx, "a").Get()
		return err != nil, nil
	}).fails(incident, "the result of work does not match its type")
}

func TestAnIgnoredCancelStartsNoStep(t *testing.T) {
	run := begin(t, func(ctx *workflow.Context) (any, error) {
		_ = hold.Start(ctx, "a").Wait()
		for {
			_ = ctx.Sleep(time.Hour)
			_ = work.Start(ctx, "charge").Wait()
			ctx.Commit()
		}
	})
	run.Cancel()
	run.fails("is cancelled")
	run.called("a", "undo")
	contains(t, run.log, "work was skipped")
}

func TestOnlyChosenErrorsFailTheRun(t *testing.T) {
	errEmpty := errors.New("the cart is empty")
	body := func(*workflow.Context) (any, error) { return nil, fmt.Errorf("order: %w", errEmpty) }
	begin(t, body).fails(incident, "the cart is empty", "FailOn")

	failing := subject
	failing.FailOn = func(err error) bool { return errors.Is(err, errEmpty) }
	beginAs(t, failing, body).fails("is faulted: order: the cart is empty")
}
