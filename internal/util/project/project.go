// Package project says where evenkeel is published.
package project

// Repository is the address of the source code. Links only use it where the address of the running instance is unknown.
// After changing it, run make update.
const Repository = "https://github.com/evenkeel/evenkeel"

// Files is the address below which the files of the repository can be read.
const Files = Repository + "/blob/main/"
