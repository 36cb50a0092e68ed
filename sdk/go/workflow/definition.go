package workflow

import (
	"fmt"
	"reflect"
	"sort"
	"time"

	"pawl.example/pawl/internal/function"
)

// A deployed version is immutable, so the definition of a declaration must never change.

type object = map[string]any

// compact removes the members with a zero value, and returns nil if none remains.
func compact(members object) object {
	for name, value := range members {
		if value == nil || reflect.ValueOf(value).IsZero() {
			delete(members, name)
		}
	}
	if len(members) == 0 {
		return nil
	}
	return members
}

func durationOf(duration time.Duration) object {
	return compact(object{"milliseconds": milliseconds(duration)})
}

// Definition returns the definition as JSON, for [pawl.Client.Deploy] or "pawl def deploy". A worker
// deploys it when it starts.
func (f Function[Input, Output]) Definition(namespace string) ([]byte, error) {
	return f.document(namespace, f.Version)
}

func (f Function[Input, Output]) document(namespace, version string) ([]byte, error) {
	if err := checkDeclaration[Input, Output]("function", f.Name); err != nil {
		return nil, err
	}
	if version == "" {
		return nil, fmt.Errorf(`the function %s needs a Version, such as "1.0.0"`, f.Name)
	}
	if f.Defaults != "" && f.Defaults != "safe" {
		return nil, fmt.Errorf(`the Defaults of %s must be "safe", not %q`, f.Name, f.Defaults)
	}

	calls := object{}
	for _, step := range f.Calls {
		d := step.describe()
		if err := d.check(); err != nil {
			return nil, err
		}
		if calls[d.name] != nil {
			return nil, fmt.Errorf("two Calls of %s are named %s; give one another Name", f.Name, d.name)
		}
		calls[d.name] = d.call()
	}

	var times, details object
	if s := f.Schedule; s != nil {
		if times = compact(object{"cron": s.Cron, "every": durationOf(s.Every)}); len(times) != 1 {
			return nil, fmt.Errorf("the Schedule of %s needs either Cron or Every", f.Name)
		}
		details = compact(object{
			"timeZone": s.TimeZone, "overlap": s.Overlap, "catchUp": durationOf(s.CatchUp),
			"input": s.Input,
		})
	}

	metadata := object{"defaults": "safe", "schedule": details}
	if l := f.RunLimit; l != nil {
		each := compact(object{"running": l.EachRunning, "runningFrom": l.EachRunningFrom})
		metadata["runLimit"] = compact(object{"running": l.Running, "key": l.Key, "each": each})
	}

	secrets := append([]string(nil), f.Secrets...)
	sort.Strings(secrets)
	settings := compact(object{
		"defaults": "safe", "cleanUpMs": milliseconds(f.CleanUp), "calls": compact(calls),
		"mayFail": f.MayFail,
	})
	return function.EncodeWhole(compact(object{
		"document": object{
			"dsl": "1.0.3", "namespace": namespace, "name": f.Name, "version": version,
			"metadata": object{"pawl": compact(metadata)},
		},
		"schedule": times,
		"use":      compact(object{"secrets": secrets}),
		"do":       []object{{"function": compact(object{"call": "pawl.code", "with": settings})}},
	}))
}

// call returns the step as a member of `calls`.
func (d stepDescription) call() object {
	settings := object{"atMostOnce": d.atMostOnce, "harmless": d.harmless, "commit": d.commit}
	if d.compensateUnknown {
		settings["compensateOn"] = []string{"completed", "unknown"}
	}
	if d.compensation != nil {
		other := d.compensation.describe()
		compensation := object{"call": other.stepType, "with": other.arguments}
		if other.arguments == nil {
			compensation["with"] = object{"input": "${ $input }", "output": "${ $output }"}
		}
		if other.retry != nil {
			compensation["retry"] = other.retry.policy()
		}
		settings["compensate"] = compensation
	}

	if d.repeatable {
		settings["atMostOnce"] = new(false) // compact would drop the value itself
	}
	metadata := compact(object{"pawl": compact(settings)})
	return compact(object{"call": d.stepType, "with": d.arguments, "metadata": metadata})
}

// policy returns the `retry` of a definition.
func (r Retry) policy() object {
	r = r.withDefaults()
	limit := object{"duration": durationOf(r.Total)}
	if r.Attempts > 0 {
		limit["attempt"] = object{"count": r.Attempts - 1}
	}

	policy := compact(object{
		"delay": durationOf(r.Delay), "limit": compact(limit),
		"backoff": object{"exponential": object{"factor": r.Factor, "maxDelay": durationOf(r.MaxDelay)}},
	})
	if r.Jitter > 0 {
		policy["jitter"] = object{"from": object{"milliseconds": 0}, "to": durationOf(r.Jitter)}
	}
	return policy
}
