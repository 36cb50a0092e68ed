module pawl.example/bench

go 1.19

require pawl.example/pawl v0.0.0

replace pawl.example/pawl => ../../../../sdk/go
