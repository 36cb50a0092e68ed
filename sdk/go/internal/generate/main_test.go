package main

import (
	"bytes"
	"os"
	"testing"
)

func TestTypesAreCurrent(t *testing.T) {
	want, err := generate("../../../../docs/reference/openapi.json")
	if err != nil {
		t.Fatal(err)
	}
	if have, _ := os.ReadFile("../../api/types.go"); !bytes.Equal(have, want) {
		t.Fatal("api/types.go is outdated; run scripts/generate")
	}
}
