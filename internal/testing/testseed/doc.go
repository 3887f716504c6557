// Package testseed gives random tests their seed. It is fixed, so that `make test` is repeatable. The environment's SEED
// replaces it by a number, or with "random" by a new one for each test.
package testseed
