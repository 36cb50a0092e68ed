// Command bench is the Go worker and client of scripts/bench sdk. Without arguments it is the
// worker. Usage of the client: bench CONCURRENCY WARM_UP_SECONDS SECONDS < DOCUMENTS
//
// As `bench code SLEEPERS`, it is the worker of scripts/bench code. With the arguments of
// jobs.py, it is the counterpart of that program.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"strconv"
	"sync/atomic"
	"time"

	"pawl.example/pawl"
	"pawl.example/pawl/api"
)

type payload struct {
	Data struct {
		ID       string `json:"id"`
		Stage    int    `json:"stage"`
		Customer int    `json:"customer"`
		Lines    []line `json:"lines"`
		Note     string `json:"note"`
	} `json:"data"`
}

type line struct {
	SKU      string `json:"sku"`
	Name     string `json:"name"`
	Quantity int    `json:"quantity"`
	Cents    int    `json:"cents"`
	Gift     bool   `json:"gift"`
}

func number(index int) int {
	value, _ := strconv.Atoi(os.Args[index])
	return value
}

func work() error {
	worker := pawl.NewWorker(pawl.WorkerOptions{Concurrency: 256})
	for _, name := range []string{"bench.a", "bench.b", "bench.c"} {
		pawl.Handle(worker, name, func(_ context.Context, step pawl.Step[payload]) (payload, error) {
			step.Input.Data.Stage++
			return step.Input, nil
		})
	}
	return worker.Run(context.Background())
}

// codecMicroseconds returns the time in which encoding/json alone writes and reads one document,
// in the fastest of 50 passes.
func codecMicroseconds(documents []payload) float64 {
	best := time.Hour
	for pass := 0; pass < 50; pass++ {
		start := time.Now()
		for _, document := range documents[:256] {
			if text, _ := json.Marshal(document); json.Unmarshal(text, new(payload)) != nil {
				log.Fatalf("cannot read %s", text)
			}
		}
		if elapsed := time.Since(start); elapsed < best {
			best = elapsed
		}
	}
	return best.Seconds() * 1e6 / 256
}

func main() {
	if len(os.Args) == 1 {
		log.Fatal(work())
	}
	if os.Args[1] == "code" {
		log.Fatal(serveFunctions(number(2)))
	}
	if os.Args[1] == "worker" {
		log.Fatal(serveLargeSteps())
	}
	if job, ok := jobs[os.Args[1]]; ok {
		serveLines(job)
		return
	}
	client, err := pawl.NewClient(pawl.ClientOptions{})
	if err != nil {
		log.Fatal(err)
	}
	var documents []payload
	if err := json.NewDecoder(os.Stdin).Decode(&documents); err != nil {
		log.Fatal(err)
	}
	codec := codecMicroseconds(documents)
	var workflows atomic.Int64
	for i := 0; i < number(1); i++ {
		go func() {
			for ; ; workflows.Add(1) {
				input := documents[int(workflows.Load())%len(documents)]
				request := api.StartRequest{Definition: "steps", Input: input}
				output, err := client.Execute[payload](context.Background(), request)
				if err != nil || output.Data.ID != input.Data.ID || output.Data.Stage != 3 {
					log.Fatalf("got %v, %v", output.Data, err)
				}
			}
		}()
	}
	time.Sleep(time.Duration(number(2)) * time.Second)
	fmt.Println() // the driver starts to count CPU time
	before, start := workflows.Load(), time.Now()
	time.Sleep(time.Duration(number(3)) * time.Second)
	rate := float64(3*(workflows.Load()-before)) / time.Since(start).Seconds()
	fmt.Printf("{\"steps_per_s\":%.0f,\"codec_us_per_document\":%.2f}\n", rate, codec)
}
