package store

// This file encodes the commands about nodes and the cluster.

func (m *NodeUp) walk(c *codec) {
	c.string(&m.Node, maxString)
	c.uint64(&m.Incarnation)
}

func (m *NodeDown) walk(c *codec) {
	c.string(&m.Node, maxString)
	c.uint64(&m.Incarnation)
}

func (m *BindOpen) walk(c *codec) {
	m.Bind.walk(c)
	c.uint32(&m.Limit)
}

func (m *BindClose) walk(c *codec) {
	c.string(&m.Node, maxString)
	c.uint64(&m.Incarnation)
	c.uint64(&m.Session)
}

func (m *Lead) walk(c *codec) {
	c.string(&m.Node, maxString)
	c.time(&m.DueAt)
}

func (m *PutPolicy) walk(c *codec) {
	c.uint64(&m.Base)
	c.octets(&m.Doc, maxDocument)
	c.string(&m.Author, maxString)
}

func (m *Purge) walk(c *codec) {
	c.time(&m.Before)
	c.uint32(&m.Limit)
}

func (m *Genesis) walk(c *codec) {
	c.string(&m.ClusterID, maxString)
	c.fixed(m.Lineage[:])
}

func (m *Raise) walk(c *codec) { c.uint64(&m.Version) }

func (m *Mark) walk(*codec) {}

func (m *Verify) walk(c *codec) {
	c.uint64(&m.Mark)
	c.uint64(&m.Hash)
}

func (m *Recover) walk(c *codec) {
	c.upTo(&m.Leap, maxLeap)
	c.time(&m.DueAt)
	c.fixed(m.Lineage[:])
}
