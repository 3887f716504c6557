package auth

// MayAccess reports whether a database of this name exists and the user has access to it.
func (g *Grants) MayAccess(database string) bool {
	if g.Set == nil || database == "system" {
		return true
	}
	d := g.state.Find(database)
	return d != nil && g.Enter(d) == nil
}

// MaySeeActivity reports whether the user may see the transactions, traces and statistics of an account in a
// database. Either name is empty if it is unknown.
func (g *Grants) MaySeeActivity(database, account string) bool {
	switch {
	case g.Set == nil || g.Set.SeesAllTransactions():
		return true
	case account == g.Account():
		return database == "" || g.MayAccess(database)
	case account == "" || !g.MayAccess(database):
		return false
	}
	d := g.state.Find(database)
	return g.Set.Transactions("show_transaction", database, NameOf(account), d != nil && d.ID == g.Home)
}
