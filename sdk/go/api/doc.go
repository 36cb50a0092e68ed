// Package api has the request and response bodies that the methods of package pawl use. They are
// generated from the OpenAPI document. A null string is empty, and a null timestamp is nil.
package api

//go:generate go run ../internal/generate ../../../docs/reference/openapi.json types.go
