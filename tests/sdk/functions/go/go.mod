// This path lets the interpreter import the SDK's internal packages.
module pawl.example/pawl/conformance

go 1.27

require pawl.example/pawl v0.0.0

replace pawl.example/pawl => ../../../../sdk/go
