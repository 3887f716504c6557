// Package commitid numbers the commits of a server.
//
// Replicas skip a commit whose id they have applied before, so a repeated number loses a write. Uniqueness must
// therefore not rest on the data folder, which may be an older copy: each start begins at a random offset, and every
// number exceeds the highest that the database knows of this server. It starts no goroutines and holds no locks.
package commitid
