package pawl

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"
	"time"
)

func agree[Response any, Pointer interface {
	*Response
	scannable
}](t *testing.T, body string, isScanned bool) {
	t.Helper()
	var want, got Response
	if err := json.Unmarshal([]byte(body), &want); err != nil {
		t.Fatal(err)
	}
	if scan([]byte(body), Pointer(new(Response))) != isScanned {
		t.Errorf("scan(%s) returned %v", body, !isScanned)
	}
	if err := decodeBody([]byte(body), Pointer(&got)); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("%s: got %+v, %v; want %+v", body, got, err, want)
	}
	for length := range body[:len(strings.TrimSpace(body))] {
		if decodeBody([]byte(body[:length]), Pointer(new(Response))) == nil {
			t.Errorf("the truncated body %s was accepted", body[:length])
		}
	}
}

func TestTheScannerAgreesWithEncodingJSON(t *testing.T) {
	timeout := int64(1) << 60
	step := &assignment{Number: 3, Operation: 4, Rules: 2, Now: 5, TimeoutMs: &timeout, StepInfo: StepInfo{
		Attempt: 2, Deadline: time.Unix(1e9, 5e6).UTC(),
	}}
	// A string field that StepInfo gains fails this test until the scanner reads it.
	for info, i := reflect.ValueOf(&step.StepInfo).Elem(), 0; i < info.NumField(); i++ {
		if info.Field(i).Kind() == reflect.String {
			info.Field(i).SetString(info.Type().Field(i).Name + []string{"é", `\"}<`}[i%2])
		}
	}
	inputs := []string{`null`, `-1e9`, `""`, `"\\"`, `"\\\"],"`, `[]`, `{"a":[{"}":"\""}],"b":{}}`}
	for _, input := range inputs {
		step.Input = json.RawMessage(input)
		response := pollResponse{[]*assignment{step, step}, []string{"1", "2"}, 10}
		compact, _ := json.Marshal(response)
		agree[pollResponse](t, string(compact)+"\n", true)
		indented, _ := json.MarshalIndent(response, "", " ")
		agree[pollResponse](t, string(indented), false)
		agree[executeResponse](t, `{"new":[1],"run":"r","status":"s","workflowId":"\u0041",`+
			`"output":`+input+`}`, true)
	}
	agree[pollResponse](t, `{"steps":[{"timeoutMs":null,"deadline":null,"new":{}}]}`, true)
	agree[pollResponse](t, `{"steps":[{"fence":"1"},{"fence": "2"}],"leaseMs":1}`, false)
	agree[reportsResponse](t, `{"results":[{},{"code":"BUSY","retryable":true},`+
		`{"retryable":false}],"index":7}`, true)
	agree[reportsResponse](t, `{"results":[{"retryable": true}]}`, false)
}
