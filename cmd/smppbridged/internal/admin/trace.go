package admin

import (
	"errors"
	"net/http"
	"path/filepath"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/wording"
	"smppbridge/smpp/smpptrace"
)

// startTrace starts a trace. If a trace is already running, the refusal has its status.
func (s *Server) startTrace(_ request, req adminapi.TraceRequest) (out smpptrace.Status, err error) {
	if _, known := s.Bridge.CountryCode(req.SystemID); !known && req.SystemID != "" && !req.AnySystemID {
		return out, wording.Refuse(http.StatusNotFound, "trace_account")
	}
	out, err = s.Tracer.Start(smpptrace.Filter{SystemID: req.SystemID, Number: req.Number}, smpptrace.Options{
		// Clamp req.Seconds so that the multiplication cannot overflow. Both bounds are outside
		// the range that Start accepts, so an invalid value stays invalid.
		Time:     time.Duration(min(max(req.Seconds, -1), 1e6)) * time.Second,
		Unmasked: req.Unmasked,
	})
	if errors.Is(err, smpptrace.ErrBusy) {
		err = classify(err)
		return out, adminapi.WithBody(err, adminapi.Error{Reason: adminapi.ReasonOf(err), Status: &out})
	}
	if err != nil && !errors.Is(err, smpptrace.ErrInvalid) {
		s.Log.Error("trace", "err", err)
	}
	return out, err
}

// traceStatus returns the status of the running or most recent trace.
func (s *Server) traceStatus(request, empty) (smpptrace.Status, error) {
	status, ok := s.Tracer.Status()
	if !ok {
		return status, smpptrace.ErrNoFile
	}
	return status, nil
}

// stopTrace stops the running trace, if any, and returns when the trace file is complete.
func (s *Server) stopTrace(r request, _ empty) (smpptrace.Status, error) {
	if name := r.Query("file"); name != "" {
		s.Tracer.StopFile(name)
	} else {
		s.Tracer.Stop()
	}
	return s.traceStatus(r, empty{})
}

func (s *Server) traceFile(r request) error {
	f, err := s.Tracer.Open(r.Query("file"))
	switch {
	case errors.Is(err, smpptrace.ErrBusy):
		return err
	case err != nil:
		return smpptrace.ErrNoFile
	}
	defer f.Close()
	name := filepath.Base(f.Name())
	if err := s.requireRoleFor(r, name); err != nil { // another trace may have ended since the permit
		return err
	}
	r.W.Header().Set("Content-Type", adminapi.GetTraceFile.Media)
	r.W.Header().Set("Content-Disposition", `attachment; filename="`+name+`"`)
	http.ServeContent(r.W, r.Request, "", time.Time{}, f)
	return nil
}

// permitTraceFile checks the role before the audit log records a download. It leaves other
// errors to traceFile.
func (s *Server) permitTraceFile(r request) error {
	f, err := s.Tracer.Open(r.Query("file"))
	if err != nil {
		return nil
	}
	defer f.Close()
	return s.requireRoleFor(r, filepath.Base(f.Name()))
}

// requireRoleFor lets only admins download an unmasked trace. The node does not remember whether
// older traces were masked, so they also need the admin role.
func (s *Server) requireRoleFor(r request, file string) error {
	if latest, _ := s.Tracer.Status(); latest.File != file || latest.Unmasked {
		return r.Caller().Require(adminapi.Admin)
	}
	return nil
}
