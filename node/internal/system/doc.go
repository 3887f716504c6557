// Package system runs this server's replica of the system database: it bootstraps or joins the cluster, takes part in
// the catalog's Raft group or follows its feed, and submits commands to its leader.
//
// Goroutines: the feed and the registration of this server. Database.mu guards the bootstrap pledge and the switch
// from the feed to the group.
package system
