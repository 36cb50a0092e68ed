package pawl

import (
	"encoding/json"

	"pawl.example/pawl/api"
)

// The responses that arrive for every step or workflow. Each scan must agree with the field tags.

type pollResponse struct {
	Steps   []*assignment `json:"steps"`
	Revoked []string      `json:"revoked"`
	LeaseMs int64         `json:"leaseMs"`
}

func (r *pollResponse) isValid() bool {
	for _, step := range r.Steps {
		if step == nil || step.Fence == "" || step.Run == "" || step.Type == "" {
			return false
		}
	}
	return r.LeaseMs > 0
}

func (r *pollResponse) scan(s *scanner) {
	s.object(func(name []byte) {
		switch string(name) {
		case "steps":
			s.array(func() {
				step := new(assignment)
				s.object(func(name []byte) { step.scanMember(s, name) })
				r.Steps = append(r.Steps, step)
			})
		case "revoked":
			s.array(func() { r.Revoked = append(r.Revoked, s.string()) })
		case "leaseMs":
			r.LeaseMs = s.integer()
		default:
			s.raw()
		}
	})
}

func (a *assignment) scanMember(s *scanner, name []byte) {
	if string(name) == "input" {
		a.Input = append(json.RawMessage(nil), s.raw()...)
		return
	}
	if s.null() {
		return
	}
	switch string(name) {
	case "type":
		a.Type = s.string()
	case "namespace":
		a.Namespace = s.string()
	case "workflowId":
		a.WorkflowID = s.string()
	case "run":
		a.Run = s.string()
	case "attempt":
		a.Attempt = int(s.integer())
	case "idempotencyKey":
		a.IdempotencyKey = s.string()
	case "fence":
		a.Fence = s.string()
	case "deadline":
		if a.Deadline.UnmarshalJSON(s.raw()) != nil {
			s.fail()
		}
	case "traceparent":
		a.Traceparent = s.string()
	case "step":
		a.Number = int(s.integer())
	case "timeoutMs":
		timeout := s.integer()
		a.TimeoutMs = &timeout
	default:
		s.raw()
	}
}

type reportResult struct {
	Fence     string `json:"fence"`
	Code      string `json:"code"`
	Retryable bool   `json:"retryable"`
}

type reportsResponse struct {
	Results []reportResult `json:"results"`
}

// answers reports whether the response has a result for each report of the batch.
func (r *reportsResponse) answers(batch []*task) bool {
	for i, t := range batch {
		if i >= len(r.Results) || r.Results[i].Fence != t.Fence || r.Results[i].Code == "" {
			return false
		}
	}
	return true
}

func (r *reportsResponse) scan(s *scanner) {
	s.object(func(name []byte) {
		if string(name) != "results" {
			s.raw()
			return
		}
		s.array(func() {
			var result reportResult
			s.object(func(name []byte) {
				switch string(name) {
				case "fence":
					result.Fence = s.string()
				case "code":
					result.Code = s.string()
				case "retryable":
					result.Retryable = string(s.raw()) == "true"
				default:
					s.raw()
				}
			})
			r.Results = append(r.Results, result)
		})
	})
}

// executeResponse has the members of [api.StartedWorkflow] that [Execute] needs.
type executeResponse struct {
	Output     json.RawMessage    `json:"output"`
	Run        string             `json:"run"`
	Status     api.WorkflowStatus `json:"status"`
	WorkflowID string             `json:"workflowId"`
}

func (r *executeResponse) scan(s *scanner) {
	s.object(func(name []byte) {
		switch string(name) {
		case "output":
			r.Output = append(json.RawMessage(nil), s.raw()...)
		case "run":
			r.Run = s.string()
		case "status":
			r.Status = api.WorkflowStatus(s.string())
		case "workflowId":
			r.WorkflowID = s.string()
		default:
			s.raw()
		}
	})
}
