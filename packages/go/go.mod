module ottla

go 1.22
