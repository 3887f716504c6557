// Package consistency compares the checksums that the replicas of a database have at one log index.
package consistency
