package pawltest

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"pawl.example/pawl/api"
)

// In these texts, HERE marks a namespace that moves, and "shop" one that stays.
var definitions = []string{`
# document: {namespace: shop}
document:
  title: One, {two}
  tags: {namespace: shop}

  namespace: 'HERE' # it's here
do:
  - child:
      run:
        workflow:
          input:
            namespace: shop
          namespace: HERE
  - other: {run: {workflow: {namespace: elsewhere}}}
  - flow:
      run: { workflow: { input: {a: '${ .a } #1'}, # a comment
        namespace: HERE } }
  - data:
      set:
        workflow: {namespace: shop}
        document:
          namespace: shop
`, `{"do":[{"a":{"run":{"workflow":{"namespace":"HERE"}}}}],"document":{"namespace":"HERE"}}`,
	"\uFEFFdocument:\r\n  namespace: HERE\r\n", "---\ndocument: {dsl: '1.0.3', namespace: HERE}",
}

func TestMoveDefinition(t *testing.T) {
	for _, text := range definitions {
		got := moveDefinition(strings.ReplaceAll(text, "HERE", "shop"), "test-1")
		if want := strings.ReplaceAll(text, "HERE", "test-1"); got != want {
			t.Errorf("got %s\nwant %s", got, want)
		}
	}
}

func TestOnlyTheVariablesForTestsSelectARunningCluster(t *testing.T) {
	running := Namespace(t)
	url, token := running.URL, running.Token
	for want, variables := range map[string][]string{
		"PASS":                     {"PAWL_TEST_URL=" + url, "PAWL_TEST_TOKEN=" + token},
		"also set PAWL_TEST_TOKEN": {"PAWL_TEST_URL=" + url, "PAWL_TOKEN=" + token},
		"cannot run pawl dev":      {"PAWL_URL=" + url, "PAWL_TOKEN=" + token},
	} {
		command := exec.Command(os.Args[0], "-test.run=TestNamespacesAreSeparate")
		command.Env = variables // without PATH
		if output, _ := command.CombinedOutput(); !strings.Contains(string(output), want) {
			t.Errorf("got %s\nwant %s", output, want)
		}
	}
}

func TestNamespacesAreSeparate(t *testing.T) {
	const document = "document: {dsl: '1.0.3', namespace: shop, name: %s, version: '1.0.0', " +
		"metadata: {pawl: {defaults: standard}}}\ndo: [a: %s]"
	for _, variant := range []string{"first", "second"} {
		variant := variant
		t.Run(variant, func(t *testing.T) {
			t.Parallel()
			namespace := Namespace(t)
			namespace.Deploy(fmt.Appendf(nil, document, "child", "{set: {variant: "+variant+"}}"))
			namespace.Deploy(fmt.Appendf(nil, document, "parent",
				"{run: {workflow: {namespace: shop, name: child, version: '1.0.0'}}}"))
			request := api.StartRequest{Definition: "parent", WorkflowID: "same"}
			got, err := namespace.Client.Execute[map[string]string](context.Background(), request)
			if got["variant"] != variant {
				t.Errorf("got %v, %v", got, err)
			}
		})
	}
}
