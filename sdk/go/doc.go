// Package pawl is a client and a worker for the pawl workflow engine. It uses the HTTP API of a
// gateway and depends only on the standard library.
//
// A [Client] starts, inspects and repairs workflows. A [Worker] executes their steps with the
// handlers that [Handle] registers. By default, both read PAWL_URL, PAWL_NAMESPACE, and PAWL_TOKEN
// or PAWL_TOKEN_FILE. Package [pawl.example/pawl/workflow] writes a workflow as a function.
//
// A number that is decoded into an interface value is a [encoding/json.Number], so 64-bit integers
// keep their value.
package pawl

// Version is the release of this SDK.
const Version = "0.9.0"
