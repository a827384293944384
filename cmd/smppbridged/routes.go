package main

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"time"

	"smppbridge/bridge/quality"
	"smppbridge/cmd/internal/adminapi"
)

// subjectRoutes is the name of a request between nodes. The request asks the leader for the
// state of the SMS routes, and has no body. The response is adminapi.Routes as JSON.
const subjectRoutes = "routes"

// routesWithin is the timeout for the leader's response.
const routesWithin = 3 * time.Second

var (
	errNotSending = errors.New("this node is not the leader")
	errNoLeader   = errors.New("the cluster has no leader, so no messages are being sent")
)

// answerRoutes handles a subjectRoutes request from any node.
func (n *node) answerRoutes(context.Context, string, []byte) ([]byte, error) {
	routes, ok := n.bridge.Routes()
	if !ok {
		return nil, errNotSending
	}
	return json.Marshal(adminapi.Routes{Leader: n.opts.NodeID, Routes: routes})
}

// routes serves /v1/routes. It gets the state of the SMS routes from the leader.
func (n *node) routes(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithTimeout(r.Context(), routesWithin)
	defer cancel()
	leader := n.cluster.LeaderID()
	if leader == "" {
		writeError(w, http.StatusServiceUnavailable, errNoLeader)
		return
	}
	answer, err := n.cluster.Ask(ctx, leader, subjectRoutes, nil)
	if err != nil {
		writeError(w, http.StatusServiceUnavailable, err)
		return
	}
	var doc adminapi.Routes
	if err := json.Unmarshal(answer, &doc); err != nil {
		writeError(w, http.StatusBadGateway, err)
		return
	}
	if doc.Quality, err = quality.Decisions(n.store); err != nil {
		writeError(w, http.StatusInternalServerError, err)
		return
	}
	writeJSON(w, http.StatusOK, doc)
}

func qualityOptions(n *node) quality.Options {
	o := quality.Options{Updates: n.opts.QualityUpdates}
	if n.journal != nil {
		o.Journal = n.journal
	}
	return o
}
