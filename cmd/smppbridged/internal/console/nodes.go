package console

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
	"smppbridge/cmd/smppbridged/internal/problems"
)

// A nodeTable is the data for the HTML template block "node-table".
type nodeTable struct {
	Rows       []nodeRow // nodes with the most serious problems come first
	Up, Total  int
	Detailed   bool // the rows have Program and Disk
	SpareVotes int  // how many more voters can fail while the cluster keeps its majority
}

type nodeRow struct {
	adminapi.Member
	State            state
	Word             string
	Sessions, Behind string
	Program, Disk    string
	rank             int
}

type nodesView struct {
	Verdict  verdict
	Table    nodeTable
	Problems problemList
}

func nodesPage(r *request) error {
	list := r.problems()
	table, err := r.nodeTable(list)
	if err != nil {
		return err
	}
	table.addDetails(r)
	answer := verdict{State: stateFine, Sentence: r.t("nodes.well", table.Total)}
	if table.Up < table.Total { // The problem is still pending.
		answer = verdict{State: stateLost, Sentence: r.t("nodes.title", table.Up, table.Total)}
	}
	view := nodesView{Table: table}
	view.Verdict, view.Problems = r.judge(list.under("/nodes"), answer)
	return r.render(page{Template: "nodes.html", Title: r.t("nav.nodes"), Refresh: statusInterval, View: view})
}

// addDetails asks each node for its version and its disk. A silent node leaves them empty.
func (t *nodeTable) addDetails(r *request) {
	answers, _ := adminapi.ListReadiness.Call(r.Context(), shared{r, statusInterval}, adminapi.Empty{}, nil) // The table is usable without them.
	t.Detailed = true
	for _, a := range answers {
		if i := slices.IndexFunc(t.Rows, func(row nodeRow) bool { return row.ID == a.Node }); i >= 0 && a.Version != "" {
			t.Rows[i].Program, t.Rows[i].Disk = a.Version, fmt.Sprintf("%.1f GB", float64(a.DiskFree)/1e9)
		}
	}
}

// nodeTable lists the cluster's members. It works without a majority, because it reads only
// this node's state.
func (r *request) nodeTable(list problemList) (nodeTable, error) {
	cluster, err := adminapi.GetCluster.Call(r.Context(), r, adminapi.Empty{}, nil)
	if err != nil {
		return nodeTable{}, err
	}
	applied, voters, votersUp := uint64(0), 0, 0
	for _, m := range cluster.Members {
		applied = max(applied, m.Applied)
		if m.Voter {
			voters++
		}
	}
	table, sessions := nodeTable{Total: len(cluster.Members)}, r.sessionsByNode()
	for _, m := range cluster.Members {
		own := list.about(adminapi.KindNode, m.ID)
		row := nodeRow{Member: m, State: stateLost, Sessions: "–", Behind: "–", rank: 3}
		var up bool
		if row.Word, up = r.nodeState(m, own); up {
			table.Up++
			row.State, row.rank, row.Behind = cmp.Or(state(own.Class()), stateFine), own.rank(), wording.FormatNumber(applied-m.Applied)
			if sessions != nil {
				row.Sessions = wording.FormatNumber(sessions[m.ID])
			}
			if m.Voter {
				votersUp++
			}
		}
		table.Rows = append(table.Rows, row)
	}
	table.SpareVotes = votersUp - (voters/2 + 1)
	slices.SortFunc(table.Rows, func(a, b nodeRow) int { return cmp.Or(b.rank-a.rank, cmp.Compare(a.ID, b.ID)) })
	return table, nil
}

func (r *request) nodeState(m adminapi.Member, own problemList) (word string, up bool) {
	switch silence := time.Duration(m.HeardMS) * time.Millisecond; {
	case silence < 0:
		return r.t("nodes.never"), false
	case silence > problems.SilentAfter:
		return r.t("nodes.silent", wording.FormatDateTime(r.now.Add(-silence))), false
	case m.Leader:
		word = r.t("nodes.leads")
	case m.Voter:
		word = r.t("nodes.up")
	default:
		word = r.t("nodes.catching_up")
	}
	if len(own.Rows) > 0 {
		word = r.t("nodes.with_problem", word)
	}
	return word, true
}

// sessionsByNode counts the SMPP sessions of each node. It returns nil if the session list is
// unavailable, for example during startup.
func (r *request) sessionsByNode() map[string]int {
	status, err := adminapi.GetStatus.Call(r.Context(), shared{r, statusInterval}, adminapi.Empty{}, nil)
	if err != nil {
		return nil
	}
	sessions := map[string]int{}
	for _, b := range status.Binds {
		sessions[b.Node]++
	}
	return sessions
}
