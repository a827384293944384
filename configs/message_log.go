package configs

import "path/filepath"

// MessageLog configures the file with one JSON line for each message that reaches a final state.
type MessageLog struct {
	Enabled  bool    `yaml:"enabled"`   // write one JSON line for each message that completes while this node is the leader; default true
	File     string  `yaml:"file"`      // absolute path; empty = messages.log in $LOGS_DIRECTORY (set by systemd), or else in data_dir/log
	Sample   float64 `yaml:"sample"`    // fraction of delivered messages that are logged, 0 to 1; all other messages are always logged; default 1
	MaxRate  int     `yaml:"max_rate"`  // maximum number of lines per second for delivered messages; 0 = unlimited; default 3000
	MaxSize  int     `yaml:"max_size"`  // size in MiB at which the file is rotated; default 100
	MaxFiles int     `yaml:"max_files"` // maximum number of files, including the current file; default 5
}

func (m *MessageLog) check(c *checker) {
	if !m.Enabled {
		return
	}
	if m.File != "" && !filepath.IsAbs(m.File) {
		c.addf("message_log.file", "%s is not an absolute path", quote(m.File))
	}
	if !(m.Sample >= 0 && m.Sample <= 1) { // The negated condition also catches NaN.
		c.addf("message_log.sample", "%v is out of range; allowed: 0 to 1", m.Sample)
	}
	c.between("message_log.max_rate", m.MaxRate, 0, 1_000_000)
	c.between("message_log.max_size", m.MaxSize, 1, 100_000)
	c.between("message_log.max_files", m.MaxFiles, 2, 1000)
}
