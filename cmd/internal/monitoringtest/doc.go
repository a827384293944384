// Package monitoringtest tests the monitoring setup that configs/MONITORING.md describes, using
// Prometheus, Alertmanager and real nodes. Run "make monitoring-test", which starts the tests
// in their own network, mount and PID namespaces. The tests are skipped without the flag -bin.
package monitoringtest
