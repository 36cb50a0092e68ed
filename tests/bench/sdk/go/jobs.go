package main

import (
	"bufio"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"os"
	"strconv"
	"testing"

	"pawl.example/pawl"
	"pawl.example/pawl/workflow"
	"pawl.example/pawl/workflow/workflowtest"
)

// jobs are the Go counterpart of jobs.py.
var jobs = map[string]func(line []byte){"codec": runCodec, "sandbox": runSandbox}

func serveLargeSteps() error {
	advance := workflow.Step[payload, payload]{Type: "bench.advance"}
	repeat := workflow.Function[counted, payload]{Name: "function", Version: "1.0.0"}

	worker := pawl.NewWorker(pawl.WorkerOptions{})
	advance.Handle(worker, func(_ context.Context, step pawl.Step[payload]) (payload, error) {
		step.Input.Data.Stage++
		return step.Input, nil
	})
	repeat.Handle(worker, func(ctx *workflow.Context, start counted) (_ payload, err error) {
		document := start.payload
		for i := 0; i < start.Count && err == nil; i++ {
			document, err = advance.Start(ctx, document).Get()
		}
		return document, err
	})
	return worker.Run(context.Background())
}

func serveLines(job func(line []byte)) {
	lines := bufio.NewScanner(os.Stdin)
	for lines.Buffer(nil, 1<<20); lines.Scan(); {
		job(lines.Bytes())
		fmt.Println()
	}
}

func runCodec(line []byte) {
	for range 100 {
		var document payload
		if err := json.Unmarshal(line, &document); err != nil {
			log.Fatal(err)
		}
		if _, err := json.Marshal(document); err != nil {
			log.Fatal(err)
		}
	}
}

func runSandbox(line []byte) {
	steps, _ := strconv.Atoi(string(line))
	one := workflow.Step[int, int]{Type: "bench.one"}
	count := workflow.Function[int, int]{Name: "count", Version: "1.0.0"}

	worker := pawl.NewWorker(pawl.WorkerOptions{})
	one.Handle(worker, func(context.Context, pawl.Step[int]) (int, error) { return 1, nil })
	count.Handle(worker, func(ctx *workflow.Context, steps int) (sum int, _ error) {
		for i := range steps {
			value, err := one.Start(ctx, i).Get()
			if err != nil {
				return 0, err
			}
			sum += value
		}
		return sum, nil
	})

	// Outside "go test", only a benchmark provides the testing.TB that a sandbox needs.
	testing.Init()
	_ = flag.Set("test.benchtime", "1x")
	result := testing.Benchmark(func(b *testing.B) {
		sum, err := workflowtest.Start(workflowtest.New(b, worker), count, "count", steps).Result()
		if err != nil || sum != steps {
			b.Fatal(sum, err)
		}
	})
	if result.N == 0 {
		log.Fatal("the test in the sandbox has failed")
	}
}
