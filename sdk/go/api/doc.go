// Package api has the request and response bodies that the methods of package pawl use. They are
// generated from the OpenAPI document. A null string is empty, and a null timestamp is nil.
//
// The structs gain fields with the HTTP API, so name the fields in their literals.
package api

//go:generate go run ../internal/generate ../../../docs/reference/openapi.json types.go
