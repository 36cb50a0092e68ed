module example.com/combinations

go 1.27

require pawl.example/pawl v0.0.0

replace pawl.example/pawl => ../../../../sdk/go
