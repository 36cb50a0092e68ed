module pawl.example/names

go 1.27
