package diagnosis

import "slices"

// Kind names a sort of problem. It is the anchor of its section in Page.
type Kind string

// Page is the page of the manual that has the remedies.
const Page = "docs/troubleshooting.md"

const (
	diskHung        Kind = "disk-does-not-answer"
	diskFull        Kind = "disk-is-full"
	certExpired     Kind = "certificate-has-expired"
	clock           Kind = "clock-is-wrong"
	emptyFolder     Kind = "server-came-back-empty"
	duplicate       Kind = "server-runs-twice"
	distrust        Kind = "servers-do-not-trust-each-other"
	clusterAddress  Kind = "cluster-address-is-wrong"
	smallMTU        Kind = "path-mtu-is-too-small"
	cutOff          Kind = "cluster-port-is-blocked"
	down            Kind = "server-is-down"
	notReady        Kind = "server-is-not-ready"
	boltAddress     Kind = "bolt-address-does-not-answer"
	lossyLink       Kind = "link-loses-packets"
	primaryRestored Kind = "only-primary-was-restored"
	diverged        Kind = "replica-has-diverged"
	inconsistent    Kind = "replicas-differ"
	replicaFailed   Kind = "replica-is-not-online"
	noLeader        Kind = "database-has-no-leader"
	blocking        Kind = "transaction-blocks-others"
	longTransaction Kind = "transaction-runs-long"
	memory          Kind = "transaction-memory-is-short"
	archiveStuck    Kind = "archive-is-stuck"
	commitsAhead    Kind = "commit-time-is-in-the-future"
	archiveGaps     Kind = "archive-has-gaps"
	standbyBehind   Kind = "standby-is-behind"
	stale           Kind = "secondary-is-stale"
	survival        Kind = "survival-goal-is-missed"
	diskLow         Kind = "disk-is-nearly-full"
	certExpiring    Kind = "certificate-expires-soon"
	backupOld       Kind = "backup-is-old"
	idleServer      Kind = "server-hosts-nothing"
	versions        Kind = "versions-differ"
	noSecret        Kind = "no-cluster-secret"
	loggedError     Kind = "server-logged-an-error"
	incomplete      Kind = "diagnosis-is-incomplete"
)

// A cause says what a kind of problem explains.
type cause struct {
	kind       Kind
	onServer   []Kind // on one of its own servers
	onDatabase []Kind // of one of its databases, or of a database that one of its servers hosts
}

// causes lists all kinds. Each stands before those that it explains, and otherwise by urgency.
func causes() []cause {
	ofServer := []Kind{down, notReady, boltAddress, lossyLink, replicaFailed, stale, idleServer, loggedError, incomplete}
	ofDatabase := []Kind{noLeader, survival}
	isolated := slices.Concat(ofServer, []Kind{cutOff, archiveStuck})
	return []cause{
		{diskHung, isolated, ofDatabase},
		{diskFull, []Kind{notReady, replicaFailed, stale, loggedError}, ofDatabase},
		{certExpired, []Kind{distrust, cutOff, boltAddress, loggedError, incomplete}, nil},
		{clock, []Kind{archiveStuck, standbyBehind, loggedError}, []Kind{commitsAhead}},
		{emptyFolder, ofServer, ofDatabase},
		{duplicate, isolated, ofDatabase},
		{distrust, isolated, ofDatabase},
		{clusterAddress, isolated, ofDatabase},
		{smallMTU, isolated, ofDatabase},
		{cutOff, isolated, ofDatabase},
		{down, ofServer[1:], append([]Kind{notReady}, ofDatabase...)},
		{notReady, ofServer[2:], ofDatabase},
		{boltAddress, nil, nil},
		{lossyLink, []Kind{stale}, nil},
		{primaryRestored, []Kind{replicaFailed, loggedError}, ofDatabase},
		{diverged, []Kind{replicaFailed, stale, loggedError}, ofDatabase},
		{kind: inconsistent},
		{replicaFailed, []Kind{stale, loggedError}, ofDatabase},
		{noLeader, nil, []Kind{archiveStuck, standbyBehind, stale, survival, loggedError}},
		{blocking, []Kind{memory}, nil},
		{longTransaction, []Kind{memory}, nil},
		{memory, nil, nil},
		{archiveStuck, nil, []Kind{archiveGaps, backupOld, loggedError}},
		{kind: commitsAhead},
		{kind: archiveGaps}, {kind: standbyBehind}, {kind: stale}, {kind: survival}, {kind: diskLow},
		{kind: certExpiring}, {kind: backupOld}, {kind: idleServer}, {kind: versions}, {kind: noSecret},
		{kind: loggedError}, {kind: incomplete},
	}
}
