// Command bench is the Go worker and client of scripts/bench sdk. Without arguments it is the
// worker. Usage of the client: bench CONCURRENCY WARM_UP_SECONDS SECONDS PAYLOAD_BYTES
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"pawl.example/pawl"
	"pawl.example/pawl/api"
)

type payload struct {
	Data string `json:"data"`
}

func number(index int) int {
	value, _ := strconv.Atoi(os.Args[index])
	return value
}

func work() error {
	worker := pawl.NewWorker(pawl.WorkerOptions{Concurrency: 256})
	for _, name := range []string{"bench.a", "bench.b", "bench.c"} {
		pawl.Handle(worker, name, func(_ context.Context, step pawl.Step[payload]) (payload, error) {
			return step.Input, nil
		})
	}
	return worker.Run(context.Background())
}

func main() {
	if len(os.Args) == 1 {
		log.Fatal(work())
	}
	client, err := pawl.NewClient(pawl.ClientOptions{})
	if err != nil {
		log.Fatal(err)
	}
	input := payload{strings.Repeat("x", number(4))}
	var workflows atomic.Int64
	for i := 0; i < number(1); i++ {
		go func() {
			for request := (api.StartRequest{Definition: "steps", Input: input}); ; workflows.Add(1) {
				output, err := pawl.Execute[payload](context.Background(), client, request)
				if err != nil || output != input {
					log.Fatalf("got %q, %v", output.Data, err)
				}
			}
		}()
	}
	time.Sleep(time.Duration(number(2)) * time.Second)
	before, start := workflows.Load(), time.Now()
	time.Sleep(time.Duration(number(3)) * time.Second)
	rate := float64(3*(workflows.Load()-before)) / time.Since(start).Seconds()
	fmt.Printf("{\"steps_per_s\":%.0f}\n", rate)
}
