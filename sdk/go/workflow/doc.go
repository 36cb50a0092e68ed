// Package workflow writes a pawl workflow as a Go function that survives crashes.
//
// A [Function], [Step], [Signal], [Update], [Event], [Human] or [Child] is a declaration: a plain
// value with names, types and options, which workers and clients can share. The Handle methods of
// the first two register code with a [pawl.Worker].
//
// A function has one thread of control. Each operation returns a [Future], and [Context.First],
// [FirstOf] and [All] wait for several. A worker replays the function from its history whenever it
// needs to, so the function must start the same operations with the same arguments each time. It
// must not start goroutines, read the clock, do I/O, or depend on the order of a map.
//
// The guide is docs/guides/code.md in the pawl repository.
package workflow
