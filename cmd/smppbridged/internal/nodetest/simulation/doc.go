// Package simulation tests three whole nodes under seeded faults, in fake time. It has only
// tests; README.md says how to run and extend them.
package simulation
