package function

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"pawl.example/pawl"
	"pawl.example/pawl/internal/bridge"
)

// Definition is a function with its code.
type Definition struct {
	Name, Version string
	Also          []string
	Source        string // the line that has registered it
	Document      func(namespace, version string) ([]byte, error)
	Body          func(e *Execution, input json.RawMessage) (output any, err error)
	FailOn        func(error) bool
}

// Registry has the functions of a worker. It implements [bridge.Functions].
type Registry struct {
	Definitions []*Definition
	Options     Options

	connection pawl.Connection
	served     map[string]servedVersion // by step type
}

type servedVersion struct {
	definition *Definition
	version    string
}

// RegistryOf returns the functions of a worker.
func RegistryOf(worker *pawl.Worker) *Registry {
	functions, untyped := bridge.Worker(worker)
	if *functions != nil {
		return (*functions).(*Registry)
	}

	given := untyped.(pawl.WorkerOptions)
	options := Options{CacheSize: given.CacheSize, StallTimeout: given.StallTimeout, Logf: given.Logf}
	if options.CacheSize == 0 {
		options.CacheSize = 2000
	}
	if options.StallTimeout <= 0 {
		options.StallTimeout = 10 * time.Second
	}
	return &Registry{
		Options: options, connection: given.Connection, served: map[string]servedVersion{},
	}
}

// Register adds a function to a worker. It panics if one of its versions is served already.
func Register(worker *pawl.Worker, definition *Definition) {
	r := RegistryOf(worker)
	for _, version := range append([]string{definition.Version}, definition.Also...) {
		stepType := TypeOf(definition.Name, version)
		if r.Serves(stepType) {
			panic(fmt.Sprintf("pawl: two functions serve %s", stepType))
		}
		r.served[stepType] = servedVersion{definition, version}
	}

	r.Definitions = append(r.Definitions, definition)
	functions, _ := bridge.Worker(worker)
	*functions = r
}

// TypeOf returns the step type of a version's turns, which has no build metadata.
func TypeOf(name, version string) string {
	version, _, _ = strings.Cut(version, "+")
	return name + ":" + version
}

// Serves reports whether a step type is that of a function's turns.
func (r *Registry) Serves(stepType string) bool { return r.served[stepType].definition != nil }

// Types implements [bridge.Functions].
func (r *Registry) Types() (types []string) {
	for stepType := range r.served {
		types = append(types, stepType)
	}
	return types
}

// Open implements [bridge.Functions].
func (r *Registry) Open() bridge.Host { return NewHost(r, r.Options) }

// deployed is a version in the cluster. Its zero value means that there is none.
type deployed struct {
	Version    string
	Definition json.RawMessage
}

func fetch(ctx context.Context, client *pawl.Client, name, suffix string) (found deployed, _ error) {
	err := client.Request(ctx, http.MethodGet, "definitions/"+url.PathEscape(name)+suffix, nil, &found)
	if failure, ok := errors.AsType[*pawl.Error](err); ok && failure.Code == "NOT_FOUND" {
		return found, nil
	}
	return found, err
}

// Deploy implements [bridge.Functions]. It needs the permission `deploy` only for a new version.
func (r *Registry) Deploy(ctx context.Context, namespace string) error {
	client, err := pawl.NewClient(pawl.ClientOptions{Connection: r.connection})
	if err != nil {
		return err
	}
	defer client.Close()

	for _, each := range r.Definitions {
		if err := deploy(ctx, client, each, namespace); err != nil {
			return err
		}
	}
	return r.checkLatest(ctx, client)
}

func deploy(ctx context.Context, client *pawl.Client, d *Definition, namespace string) error {
	text, err := d.Document(namespace, d.Version)
	if err != nil {
		return err
	}
	existing, err := fetch(ctx, client, d.Name, "/versions/"+url.QueryEscape(d.Version))
	if err != nil || isSameData(existing.Definition, text) {
		return err
	}

	_, err = client.Deploy(ctx, text)
	if failure, ok := errors.AsType[*pawl.Error](err); ok && isUnsafeFunction(existing.Definition) {
		failure.Message += fmt.Sprintf("; %s is deployed without safe defaults, so list it in Also of "+
			"the new version", d.Version)
	}
	return err
}

// isUnsafeFunction recognises a function that an older SDK has deployed without safe defaults.
func isUnsafeFunction(definition json.RawMessage) bool {
	var stored struct {
		Do []struct {
			Function struct {
				Call string
				With struct{ Defaults string }
			}
		}
	}
	if json.Unmarshal(definition, &stored) != nil || len(stored.Do) == 0 {
		return false
	}
	task := stored.Do[0].Function
	return task.Call == "pawl.code" && task.With.Defaults != "safe"
}

// checkLatest warns if a start by name gets a version that this worker does not serve.
func (r *Registry) checkLatest(ctx context.Context, client *pawl.Client) error {
	for _, each := range r.Definitions {
		if strings.Contains(TypeOf("", each.Version), "-") {
			continue // A prerelease never becomes the latest version.
		}

		latest, err := fetch(ctx, client, each.Name, "")
		if err != nil {
			return err
		}
		if latest.Version != "" && !r.Serves(TypeOf(each.Name, latest.Version)) {
			r.Options.Logf("pawl: new starts of %s use version %s, which this worker does not serve; "+
				"after a rollback, run `pawl def withdraw %[1]s@%[2]s`; to release a withdrawn version "+
				"again, run `pawl def restore %[1]s@%[3]s`", each.Name, latest.Version, each.Version)
		}
	}
	return nil
}
