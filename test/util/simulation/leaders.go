package simulation

// Leaders returns the index of the ZooKeeper leader, and the ID of the active controller.
func (c *Cluster) Leaders() (zooKeeper int, controller int32) {
	if c.Controllers.Exists() {
		return c.ZooKeeper.leader, FirstController + int32(c.Controllers.leader)
	}
	return c.ZooKeeper.leader, c.controller
}

// ElectNext lets the next voter that runs become the leader, although the current one has not stopped.
func (q *Quorum) ElectNext() {
	for range q.Voters {
		q.leader = (q.leader + 1) % len(q.Voters)
		if q.Voters[q.leader].Runs() {
			break
		}
	}
	q.followLeader()
}
