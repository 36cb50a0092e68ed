package pawl

import (
	"encoding/json"
	"math"
	"reflect"
	"strings"
	"testing"
	"time"
)

func TestInvalidUTF8IsNotReplaced(t *testing.T) {
	type record struct {
		Name    string
		Ignored string `json:"-"`
		hidden  string
		Raw     json.RawMessage
	}
	for _, value := range []any{
		"\xff", map[string]int{"\xff": 1}, []any{&record{Name: "é"[:1]}}, json.RawMessage("\"\xff\""),
	} {
		if text, err := encode(value); err != errInvalidString {
			t.Errorf("%q: got %s, %v", value, text, err)
		}
	}
	valid := record{"\uFFFD \\ufffd", "\xff", "\xff", json.RawMessage(`"\ufffd"`)}
	if _, err := encode([]any{valid, nil, []byte{0xff}}); err != nil {
		t.Error(err)
	}
}

func TestNumbersInNestedInterfacesStayExact(t *testing.T) {
	type node struct {
		Next   *node
		Values map[string][1][]any
	}
	var got node
	err := decodePayload([]byte(`{"Next":{"Values":{"a":[[9007199254740993]]}}}`), &got)
	if err != nil || got.Next.Values["a"][0][0] != json.Number("9007199254740993") {
		t.Errorf("got %+v, %v", got.Next, err)
	}
}

func TestTheExactCaseWinsInHandwrittenTypes(t *testing.T) {
	type price struct {
		Cents int64 `json:"cents"`
	}
	for text, want := range map[string]int64{
		`{"cents":5,"Cents":5000}`:                               5,
		`{ "CENTS" : "\"}" , "c\u0065nts" : 5 , "centſ" : [7] }`: 5,
		`{"Cents":7}`:    7,
		`{"cents":null}`: 0,
		`{}`:             0,
	} {
		var got struct{ Lines map[string][]*struct{ price } }
		err := decodePayload([]byte(`{"lines":{"a":[`+text+`]}}`), &got)
		if err != nil || got.Lines["a"][0].Cents != want {
			t.Errorf("%s: got %+v, %v", text, got, err)
		}
	}
}

func TestANumberSurvivesOrIsRejected(t *testing.T) {
	for _, number := range []json.Number{"99999999999999.99", "18446744073709551617", "1e-400", "1e400"} {
		if text, err := encode([]any{number}); err == nil {
			t.Errorf("got %s", text)
		}
	}
	kept := []any{
		uint64(math.MaxUint64), int64(math.MinInt64), math.Pi, 1e20, 5e-324, `"99999999999999.99`,
		json.Number("19.900000000000000000"), json.Number("5.6843418860808015e-14"),
	}
	if _, err := encode(kept); err != nil {
		t.Error(err)
	}
}

func TestARequiredNilSliceIsSentEmpty(t *testing.T) {
	var value struct {
		A []int64          `pawl:"required,[]integer"`
		B map[string]int64 `pawl:"required,{}integer"`
		C []int64          `pawl:"required,?[]integer"`
		D []int64
	}
	text, err := encode(payloadOf(value))
	if err != nil || string(text) != `{"A":[],"B":{},"C":null,"D":null}` {
		t.Errorf("got %s, %v", text, err)
	}
}

func TestAShapeBelongsToOneHandle(t *testing.T) {
	generated := WithShape(Definition[any, []int]{"totals"}, "[]integer")
	if _, err := generated.output([]byte("[null]"), nil); err == nil {
		t.Error("null became a number")
	}
	if _, err := (Definition[any, []int]{"other"}).output([]byte("[null]"), nil); err != nil {
		t.Error(err)
	}
	if shape := shapeOf(StepType[any, []int]{"totals"}); shape != "" {
		t.Errorf("a step type has the shape %s", shape)
	}
}

func TestMalformedTextIsRejected(t *testing.T) {
	type record struct {
		Name  string `json:"name" pawl:"optional,string"`
		Items []record
		ByKey map[string]*record
	}
	const text = `{"NAME":"\"","name":null,"items":[{"n\u0061me":""},{}],"ByKey":{"k":null},"x":[1.5]}`
	for at := range text {
		for _, char := range strings.Split(`{ } [ ] " \ , : n `, " ") {
			for _, changed := range []string{text[:at] + char, text[:at] + char + text[at+1:]} {
				if err := decodePayload([]byte(changed), new(record)); err == nil && !json.Valid([]byte(changed)) {
					t.Errorf("%s was accepted", changed)
				}
			}
		}
	}
}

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

func TestOnlyTheOutermostMembersIdentifyAnAnswer(t *testing.T) {
	for body, want := range map[string]bool{
		`{"steps":[],"revoked":[],"leaseMs":1}`:                 true,
		`{"steps": [], "revoked": [], "leaseMs": 1}`:            true,
		`{"steps":[{"revoked":[]}],"leaseMs":1}`:                false,
		`{"steps":[],"revoked":null,"leaseMs":1}`:               false,
		`{"steps":[],"revoked": null,"leaseMs":1}`:              false,
		`{"steps":[],"revoked":[],"leaseMs":1,"other":{"a":[1}`: false,
	} {
		if got := decodeMembers([]byte(body), pollMembers, new(pollResponse)); got != want {
			t.Errorf("%s: got %v", body, got)
		}
	}
}

func TestAnEmbeddedMapGetsOnlyTheOtherMembers(t *testing.T) {
	type price struct {
		Cents int64 `json:"cents"`
	}
	type offer struct {
		Price  price            `json:",embed"`
		Others map[string]price `json:",embed"`
	}

	var got offer
	err := decodePayload([]byte(`{"cents":1,"tax":{"cents":5,"Cents":5000}}`), &got)
	if want := (offer{price{1}, map[string]price{"tax": {5}}}); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %v", got, err)
	}
	err = decodePayload([]byte(`{"cents":1,"Cents":1000}`), &got)
	if err == nil || !strings.Contains(err.Error(), `"Cents"`) {
		t.Errorf("got %+v, %v", got, err)
	}
}
