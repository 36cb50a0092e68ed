package pawl_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"
	"os/signal"
	"time"

	"pawl.example/pawl"
	"pawl.example/pawl/api"
)

// A worker serves steps until its context is done.
func Example() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	worker := pawl.NewWorker(pawl.WorkerOptions{})
	pawl.Handle(worker, "greet", func(_ context.Context, step pawl.Step[string]) (string, error) {
		return "hello " + step.Input, nil
	})
	if err := worker.Run(ctx); err != nil {
		log.Print(err)
	}
}

func ExampleClient_Start() {
	client, err := pawl.NewClient(pawl.ClientOptions{})
	if err != nil {
		log.Fatal(err)
	}
	request := api.StartRequest{Definition: "order", WorkflowID: "order-17"}
	workflow, err := client.Start(context.Background(), request)
	if err != nil {
		log.Fatal(err)
	}
	if workflow.Status == api.WorkflowStatusFaulted {
		log.Fatal("the order is invalid: ", workflow.Error.Detail)
	}
	fmt.Println("started the run", workflow.Run)
}

func ExampleExecute() {
	client, err := pawl.NewClient(pawl.ClientOptions{})
	if err != nil {
		log.Fatal(err)
	}
	request := api.StartRequest{Definition: "hello", Input: map[string]string{"name": "Ada"}}
	output, err := client.Execute[struct{ Said string }](context.Background(), request)
	if failure := new(pawl.Error); errors.As(err, &failure) {
		log.Fatalf("%s, with the outcome %s", failure.Code, failure.Outcome)
	}
	fmt.Println(output.Said, err)
}

func ExampleClient_Use() {
	connection := pawl.Connection{URL: "https://pawl.example", Token: "token"}
	client, _ := pawl.NewClient(pawl.ClientOptions{Connection: connection})
	client.Use(func(next pawl.Invoker) pawl.Invoker {
		return func(ctx context.Context, call *pawl.Call) error {
			if call.Method != http.MethodGet {
				return fmt.Errorf("%s is not allowed during maintenance", call.Operation)
			}
			call.Headers.Set("X-Team", "payments")
			return next(ctx, call)
		}
	})
	_, err := client.Workflow("order-17").GiveUp(context.Background(), api.GiveUpRequest{})
	fmt.Println(err)
	// Output: give-up is not allowed during maintenance
}

func ExampleWorker_Use() {
	worker := pawl.NewWorker(pawl.WorkerOptions{})
	worker.Use(func(next pawl.Handler) pawl.Handler {
		return func(ctx context.Context, step pawl.Step[json.RawMessage]) (json.RawMessage, error) {
			defer func(start time.Time) { log.Println(pawl.LogFields(ctx), time.Since(start)) }(time.Now())
			return next(ctx, step)
		}
	})
}

func ExampleWorker_State() {
	worker := pawl.NewWorker(pawl.WorkerOptions{})
	fmt.Println(worker.State())
	_ = worker.Run(context.Background())
	fmt.Println(worker.State(), worker.Err())
	// Output:
	// stopped
	// failed pawl: INVALID: the worker has no handler; call Handle first
}

func ExampleTokenFunc() {
	source := pawl.TokenFunc(func(context.Context) (string, error) {
		return "", errors.New("the vault is sealed")
	})
	connection := pawl.Connection{URL: "https://pawl.example", TokenSource: source}
	client, _ := pawl.NewClient(pawl.ClientOptions{Connection: connection})
	_, err := client.Workflow("order-17").Show(context.Background())
	fmt.Println(err)
	// Output: pawl: INVALID: cannot read Connection.TokenSource: the vault is sealed
}

func ExampleAsStepError() {
	failure := pawl.AsStepError(fmt.Errorf("cannot charge: %w", errors.New("no route")))
	fmt.Printf("%s\n%s\n", failure.Title, failure.Detail)
	// Output:
	// error
	// cannot charge: no route
	// Caused by: error: no route
}

func ExampleStepInfo_Record() {
	var step pawl.Step[string]
	reported := step.Record([]byte("3"))
	row := 0
	_, _ = step.Checkpoint(&row)
	step.Log("resuming")
	_ = step.Progress(row)
	_ = step.Save(context.Background(), row+1)
	fmt.Printf("%s", reported())
	// Output: {3 resuming
	//  4}
}
